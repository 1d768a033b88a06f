import { useAllData, useData } from '../lib/data.js';
import { pagesFor } from '../lib/pages.js';
import { scopesOf, useRights } from '../lib/rights.js';
import { encode, link, query } from '../lib/route.js';
import { capitalize, countOf } from '../lib/words.js';

/** @typedef {{ kind: string, name: string, detail: string, href: string }} Result */
/** @typedef {{ path: string, read: (item: any) => Result }} Source */

const limit = 6;

/** @type {(kind: string, name: string, detail: string, href: string) => Result} */
const result = (kind, name, detail, href) => ({ kind, name, detail, href });

/** @type {Record<string, Source['read']>} */
const readers = {
  sagas: ({ definition, id, status }) => result('Saga', `${definition} / ${id}`, status, link('sagas', [definition, id])),
  jobs: ({ name, id, status }) => result('Job', `${name} / ${id}`, status, link('jobs', [name, id])),
  locks: ({ name, holders }) => result('Lock', name, holders[0]?.owner ?? 'free', link('locks', [name])),
  roles: ({ role, leader }) => result('Role', role, leader ?? 'no leader', link('leaders', [role])),
  groups: ({ group, members }) => result('Group', group, countOf(members.length, 'member'), link('leaders', ['groups', group])),
  schedules: ({ name, status }) => result('Schedule', name, status, link('schedules', [name])),
  subscriptions: ({ name, status }) => result('Subscription', name, status, link('events', [name])),
  entities: ({ type, id, version }) => result('Entity', `${type} / ${id}`, `version ${version}`, link('entities', [type, id])),
};

/**
 * Returns the beginnings of the names that both begin with the text and may be listed.
 * @param {string[]} scopes The names of rights, such as 'report:*'.
 * @param {string} text
 */
function prefixesWithin(scopes, text) {
  const allowed = scopes.filter(scope => scope.endsWith('*')).map(scope => scope.slice(0, -1));
  return allowed.some(prefix => text.startsWith(prefix)) ? [text] : allowed.filter(prefix => prefix.startsWith(text));
}

/**
 * Returns the requests of a search, within the caller's rights.
 * @param {string} text
 * @param {string[]} rights
 * @param {string[]} types Of entities.
 * @returns {Source[]}
 */
function sourcesOf(text, rights, types) {
  /** @type {(list: string, filter: object, under?: string) => Source} */
  const source = (list, filter, under = '') => ({ path: `/v1/${list}${under}${query({ ...filter, limit })}`, read: readers[list] });

  /** @type {(scopes: string[], type: string) => string[]} */
  const idPrefixes = (scopes, type) => prefixesWithin(scopes, `${type}/${text}`).map(prefix => prefix.slice(type.length + 1));

  const sagaScopes = scopesOf(rights, 'sagas:see:*');
  const definitions = [...new Set(sagaScopes.filter(scope => scope.includes('/')).map(scope => scope.split('/')[0]))];
  const sagaFilters = sagaScopes.includes('*')
    ? [{ name: undefined, prefix: text }]
    : definitions.flatMap(name => idPrefixes(sagaScopes, name).map(prefix => ({ name, prefix })));
  const tagged = sagaScopes.includes('*') ? [undefined] : definitions.filter(name => sagaScopes.includes(`${name}/*`));
  const entityScopes = scopesOf(rights, 'entities:read:*');
  return [
    ...sagaFilters.map(({ name, prefix }) => source('sagas', { definition: name, prefix })),
    ...tagged.map(name => source('jobs', { name, tag: text })),
    ...sagaFilters.map(filter => source('jobs', filter)),
    ...['locks', 'roles', 'groups', 'schedules', 'subscriptions']
      .flatMap(list => prefixesWithin(scopesOf(rights, `${list}:see:*`), text).map(prefix => source(list, { prefix }))),
    ...types.flatMap(type => idPrefixes(entityScopes, type)
      .map(prefix => source('entities', { prefix, view: 'summary' }, `/${encode(type)}`))),
  ];
}

/**
 * Returns what has a name that begins with the text, the jobs with that tag, and then the pages that match.
 * @param {string} text
 */
export function useResults(text) {
  const rights = useRights();
  const caller = useData('/v1/caller', 60);
  const catalog = useData('/v1/entity-types', 60);
  const types = (catalog.data?.items ?? []).map((/** @type {{ type: string }} */ one) => one.type);
  const sources = text && rights ? sourcesOf(text, rights, types) : [];
  const views = useAllData(sources.map(source => source.path), 60);

  /** @type {Result[]} */
  const found = views.flatMap((view, i) => view.data?.items.map(sources[i].read) ?? []);
  const pages = pagesFor(rights).filter(page => page.includes(text.toLowerCase()));
  const results = [...found, ...pages.map(page => result('Page', capitalize(page), '', link(page)))];
  const asked = text ? [caller, catalog, ...views] : [];
  return {
    results: [...new Map(results.map(one => [one.href, one])).values()],
    isWaiting: asked.some(view => view.state === 'loading'),
    failure: asked.find(view => view.state === 'unavailable')?.problem,
  };
}
