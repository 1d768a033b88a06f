import { ActionDialog } from './components/action-dialog.js';
import { Notification } from './components/feedback.js';
import { Help } from './components/help.js';
import { Icon, IconButton } from './components/icons.js';
import { Search, title } from './components/search.js';
import { Session } from './components/session.js';
import { connection } from './lib/api.js';
import { useData } from './lib/data.js';
import { isLive, start } from './lib/events.js';
import { openDialog } from './lib/keys.js';
import { useObservable } from './lib/observable.js';
import { useRefusal } from './lib/rights.js';
import { link, route } from './lib/route.js';
import { switchTheme, theme } from './lib/theme.js';
import { Time } from './lib/time.js';
import { turn } from './lib/turn.js';
import { html, render, useEffect, useRef } from './lib/ui.js';
import { Cluster } from './pages/cluster.js';
import { Entities } from './pages/entities.js';
import { Events } from './pages/events.js';
import { Jobs } from './pages/jobs.js';
import { Leaders } from './pages/leaders.js';
import { Locks } from './pages/locks.js';
import { Outboxes } from './pages/outboxes.js';
import { Overview } from './pages/overview.js';
import { Sagas } from './pages/sagas.js';
import { Schedules } from './pages/schedules.js';

const pages = {
  overview: Overview,
  locks: Locks,
  leaders: Leaders,
  sagas: Sagas,
  jobs: Jobs,
  entities: Entities,
  schedules: Schedules,
  events: Events,
  cluster: Cluster,
  outboxes: Outboxes,
};

/** The pages of the navigation, each with the right that it needs, at least for some names. Without it, the page is left out. */
const needs = {
  overview: 'cluster:see:*',
  locks: 'locks:see:*',
  leaders: 'roles:see:*',
  sagas: 'sagas:see:*',
  jobs: 'sagas:see:*',
  entities: 'entities:read:*',
  schedules: 'schedules:see:*',
  events: '*:read:*',
  cluster: 'cluster:see:*',
};

function App() {
  const { page, names } = useObservable(route);
  const { isConnected } = useObservable(connection);
  const overview = useData('/v1/overview', 5).data;
  const alerts = {
    sagas: { count: overview?.sagas.stuck ?? 0, status: 'stuck' },
    jobs: { count: overview?.jobs?.failed ?? 0, status: 'failed' },
  };
  const stuck = alerts.sagas.count + alerts.jobs.count;
  const main = useRef();
  const isFirst = useRef(true);
  const Page = Object.hasOwn(pages, page) && pages[page];

  useEffect(() => {
    document.title = `${stuck > 0 ? `(${stuck}) ` : ''}${[...names.toReversed(), title(page), 'Actors'].join(' · ')}`;
  }, [page, names.join('/'), stuck]);

  // The focus moves to the new page, so that screen readers read it.
  useEffect(() => {
    if (!isFirst.current) main.current.focus({ preventScroll: true });
    isFirst.current = false;
    scrollTo(0, 0);
  }, [page]);

  return html`
    <button class="skip" type="button" onClick=${() => main.current.focus()}>Skip to the content</button>
    <nav class="navigation" aria-label="Pages">
      <a class="brand" href=${link('overview')}><${Logo} />Actors</a>
      <button class="search-button" type="button" onClick=${() => openDialog.set('search')}>
        <${Icon} name="search" /><span>Search</span><kbd>Ctrl K</kbd></button>
      <ul>${Object.keys(needs).map(name => html`
        <${PageLink} key=${name} name=${name} isCurrent=${name === page} ...${alerts[name]} />`)}</ul>
      <${Connection} />
    </nav>
    <main ref=${main} tabindex="-1" class=${`on-${page}${isConnected ? '' : ' outdated'}`}>${Page
      ? html`<${Page} />`
      : html`<div class="empty"><h1>Page not found</h1><p><a href=${link('overview')}>Go to the overview</a></p></div>`}</main>
    <${ActionDialog} /><${Search} /><${Help} /><${Notification} />`;
}

const Logo = () => html`<svg viewBox="0 0 34 12" aria-hidden="true">
  <rect x="1" y="1" width="10" height="10" rx="1" /><rect x="14" y="2" width="8" height="8" rx=".6" /><rect x="25" y="2" width="8" height="8" rx=".6" />
</svg>`;

/** The links to sagas and jobs show how many need an operator, and lead to them. */
const PageLink = ({ name, isCurrent, count = 0, status = '' }) => !useRefusal(needs[name], true) && html`<li>
  <a href=${link(name, [], count > 0 ? { status } : {})} aria-current=${isCurrent ? 'page' : undefined}>
    <${Icon} name=${name} /><span>${title(name)}</span>
    ${count > 0 && html`<em title=${`${title(status)} ${name}`}>${count}<span class="hidden"> ${status}</span></em>`}
  </a>
</li>`;

/** Whether the page shows the current state. */
function Connection() {
  const { isConnected, lastResponse } = useObservable(connection);
  const isOpen = useObservable(isLive);
  const isStreaming = useObservable(turn) === 'stream';
  const name = useData('/v1/cluster', 10).data?.clusterId;
  const otherTheme = useObservable(theme) === 'dark' ? 'Light theme' : 'Dark theme';
  const isCurrent = isOpen && isStreaming;
  const state = !isConnected ? 'disconnected' : isCurrent ? 'live' : 'connected';
  return html`<div class="connection">
    ${!isConnected && html`<p class="warning" role="alert">
      <strong>The server does not respond.</strong> This page shows the state at <${Time} at=${lastResponse} />.</p>`}
    <${Session} />
    <p class="state"><span class=${`light ${state}`} /><span>${name}</span><small>${state}</small></p>
    <${IconButton} icon="theme" label=${otherTheme} onClick=${switchTheme} />
    <${IconButton} icon="help" label="Help" onClick=${() => openDialog.set('help')} />
  </div>`;
}

start();
render(html`<${App} />`, document.body);
