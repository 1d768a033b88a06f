import { ActionDialog } from './components/action-dialog.js';
import { Outage, Problem } from './components/feedback.js';
import { useDatabaseDown, useFindings } from './components/findings.js';
import { Help } from './components/help.js';
import { Icon, IconButton } from './components/icons.js';
import { Notification } from './components/notification.js';
import { Search } from './components/search.js';
import { Session, SignIn } from './components/session.js';
import { login } from './lib/api.js';
import { useOverview } from './lib/catalog.js';
import { outage, useData } from './lib/data.js';
import { followEvents, isLive } from './lib/events.js';
import { openDialog } from './lib/keys.js';
import { useObservable } from './lib/observable.js';
import { pagesFor } from './lib/pages.js';
import { useRefusal, useRights } from './lib/rights.js';
import { link, navigate, route } from './lib/route.js';
import { switchTheme, theme } from './lib/theme.js';
import { turn } from './lib/turn.js';
import { html, render, useEffect, useErrorBoundary, useRef } from './lib/ui.js';
import { capitalize } from './lib/words.js';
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

/** Without a login, nothing that was read before stays on the screen. */
function App() {
  const wanted = useObservable(login);
  useEffect(() => {
    if (wanted) document.title = 'Sign in · Actors';
  }, [wanted]);
  return html`${wanted ? html`<${SignIn} login=${wanted} />` : html`<${Frame} />`}<${ActionDialog} /><${Notification} />`;
}

function Frame() {
  const { page, names } = useObservable(route);
  const listed = pagesFor(useRights());
  const overview = useOverview().data;
  const problems = useFindings().findings.filter(finding => finding.severity === 'problem').length;
  const databaseDown = useDatabaseDown();
  const alerts = {
    sagas: { count: overview?.sagas.stuck ?? 0, status: 'stuck' },
    jobs: { count: overview?.jobs?.failed ?? 0, status: 'failed' },
  };
  const main = useRef();
  const isFirst = useRef(true);
  const Page = Object.hasOwn(pages, page) && pages[page];

  useEffect(() => {
    document.title = `${problems > 0 ? `(${problems}) ` : ''}${[...names.toReversed(), capitalize(page), 'Actors'].join(' · ')}`;
  }, [page, names.join('/'), problems]);

  // A caller who may not see the overview begins on the first page that is of use.
  const start = page === 'overview' && !listed.includes(page) ? listed[0] : undefined;
  useEffect(() => {
    if (start) navigate(link(start), { replace: true });
  }, [start]);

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
      <ul>${listed.map(name => html`
        <${PageLink} key=${name} name=${name} isCurrent=${name === page} ...${alerts[name]} />`)}</ul>
      <${Connection} />
    </nav>
    <main ref=${main} tabindex="-1"><${Outage} finding=${databaseDown} /><div class=${`on-${page}`}>${Page
      ? html`<${Boundary}><${Page} /><//>`
      : html`<div class="empty"><h1>Page not found</h1><p><a href=${link('overview')}>Go to the overview</a></p></div>`}</div></main>
    <${Search} /><${Help} />`;
}

/** A page that cannot be drawn must not take the others with it. */
function Boundary({ children }) {
  const [error, reset] = useErrorBoundary(thrown => reportError(thrown));
  const address = useObservable(route);
  useEffect(() => {
    if (error) reset();
  }, [address]);
  return error ? html`<${Problem} problem=${{ title: 'The console cannot show this page.', detail: String(error) }} />` : children;
}

const compact = new Intl.NumberFormat('en', { notation: 'compact' });

const Logo = () => html`<svg viewBox="0 0 34 12" aria-hidden="true">
  <rect x="1" y="1" width="10" height="10" rx="1" /><rect x="14" y="2" width="8" height="8" rx=".6" /><rect x="25" y="2" width="8" height="8" rx=".6" />
</svg>`;

/** The links to sagas and jobs show how many need an operator, and lead to them. */
function PageLink({ name, isCurrent, count = 0, status = '' }) {
  const hasOnlySubscriptions = useRefusal('*:read:*', true) && name === 'events';
  return html`<li><a href=${link(name, [], count > 0 ? { status } : {})} aria-current=${isCurrent ? 'page' : undefined}>
    <${Icon} name=${name} /><span>${hasOnlySubscriptions ? 'Subscriptions' : capitalize(name)}</span>
    ${count > 0 && html`<em title=${`${capitalize(status)} ${name}`}>${compact.format(count)}<span class="hidden"> ${status}</span></em>`}
  </a></li>`;
}

/** Whether the page shows the current state. */
function Connection() {
  const isOutdated = Boolean(useObservable(outage));
  const isOpen = useObservable(isLive);
  const isStreaming = useObservable(turn) === 'stream';
  const name = useData(useRefusal('cluster:see:*') ? null : '/v1/cluster', 10).data?.clusterId;
  const isStoreDown = Boolean(useDatabaseDown());
  const otherTheme = useObservable(theme) === 'dark' ? 'Light theme' : 'Dark theme';
  let state = isOpen && isStreaming ? 'live' : 'connected';
  if (isOutdated || isStoreDown) state = 'disrupted';
  return html`<div class="connection">
    <${Session} />
    <p class="state"><span class=${`light ${state}`} /><span>${name}</span><small>${state}</small></p>
    <${IconButton} icon="theme" label=${otherTheme} onClick=${switchTheme} />
    <${IconButton} icon="help" label="Help" onClick=${() => openDialog.set('help')} />
  </div>`;
}

followEvents();
render(html`<${App} />`, document.body);
