import { useCatalog } from '../lib/catalog.js';
import { useAllData, useData } from '../lib/data.js';
import { openDialog } from '../lib/keys.js';
import { encode, link, navigate, query } from '../lib/route.js';
import { html, useEffect, useRef, useState } from '../lib/ui.js';
import { Dialog } from './dialog.js';
import { Icon } from './icons.js';

const typingPause = 150;
const resultsMax = 6;
const pages = ['overview', 'locks', 'leaders', 'sagas', 'jobs', 'entities', 'schedules', 'events', 'cluster'];

export const Search = () => html`<${Dialog} name="search" label="Search"><${SearchBox} /><//>`;

function SearchBox() {
  const [text, setText] = useState('');
  const [prefix, setPrefix] = useState('');
  const [index, setIndex] = useState(0);
  const list = useRef();
  useEffect(() => {
    const timer = setTimeout(() => setPrefix(text.trim()), typingPause);
    return () => clearTimeout(timer);
  }, [text]);
  const results = useResults(prefix);
  const selected = Math.min(index, results.length - 1);
  useEffect(() => list.current?.children[selected]?.scrollIntoView({ block: 'nearest' }), [selected]);

  const open = result => {
    openDialog.set(null);
    navigate(result.href);
  };
  const press = event => {
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (step && results.length > 0) setIndex((selected + step + results.length) % results.length);
    else if (event.key === 'Enter' && results[selected]) open(results[selected]);
    else return;
    event.preventDefault();
  };
  const input = event => {
    setText(event.target.value);
    setIndex(0);
  };
  return html`
    <label><${Icon} name="search" /><input role="combobox" aria-expanded="true" aria-controls="results" aria-label="Search"
      aria-activedescendant=${results.length > 0 ? `result-${selected}` : undefined} placeholder="The beginning of a name or id, or the tag of a job"
      value=${text} onInput=${input} onKeyDown=${press} autofocus spellcheck="false" autocomplete="off" /></label>
    <ul id="results" role="listbox" aria-label="Results" ref=${list}>${results.map((result, i) => html`
      <li key=${result.href} id=${`result-${i}`} role="option" aria-selected=${String(i === selected)}
        onMouseMove=${() => setIndex(i)} onClick=${() => open(result)}>
        <small>${result.kind}</small><span>${result.name}</span><small>${result.detail}</small></li>`)}</ul>
    ${results.length === 0 && html`<p class="nothing">Nothing has a name that begins with “${prefix}”.</p>`}`;
}

/** Returns what has a name that begins with the prefix, then the pages that match. */
function useResults(prefix) {
  const { types } = useCatalog();
  const path = (root, more = {}) => prefix ? `${root}${query({ prefix, limit: resultsMax, ...more })}` : null;
  const items = view => view.data?.items ?? [];
  const locks = items(useData(path('/v1/locks'), 60));
  const roles = items(useData(path('/v1/roles'), 60));
  const groups = items(useData(path('/v1/groups'), 60));
  const entities = useAllData(prefix ? types.map(({ type }) => path(`/v1/entities/${encode(type)}`, { view: 'summary' })) : [], 60).flatMap(items);
  const sagas = items(useData(path('/v1/sagas'), 60));
  const jobs = items(useData(path('/v1/jobs'), 60));
  const tagged = items(useData(prefix ? `/v1/jobs${query({ tag: prefix, limit: resultsMax })}` : null, 60))
    .filter(job => !jobs.some(found => found.name === job.name && found.id === job.id));
  const matchingPages = pages.filter(page => page.includes(prefix.toLowerCase()));
  return [
    ...sagas.map(saga => result('Saga', `${saga.definition} / ${saga.id}`, saga.status, link('sagas', [saga.definition, saga.id]))),
    ...[...tagged, ...jobs].map(job => result('Job', `${job.name} / ${job.id}`, job.status, link('jobs', [job.name, job.id]))),
    ...locks.map(lock => result('Lock', lock.name, lock.holders[0]?.owner ?? 'free', link('locks', [lock.name]))),
    ...roles.map(role => result('Role', role.role, role.leader ?? 'no leader', link('leaders', [role.role]))),
    ...groups.map(group => result('Group', group.group, `${group.members.length} members`, link('leaders', ['groups', group.group]))),
    ...entities.map(({ type, id, version }) => result('Entity', `${type} / ${id}`, `version ${version}`, link('entities', [type, id]))),
    ...matchingPages.map(page => result('Page', title(page), '', link(page))),
  ];
}

const result = (kind, name, detail, href) => ({ kind, name, detail, href });

export const title = page => page[0].toUpperCase() + page.slice(1);
