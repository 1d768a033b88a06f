import { useData } from '../lib/data.js';
import { scopesOf, useRights, useScopes } from '../lib/rights.js';
import { link } from '../lib/route.js';
import { html } from '../lib/ui.js';
import { Problem } from './feedback.js';

/** @typedef {(names: string) => string} ToAddress */
/** @typedef {{ needs: string, one: ToAddress, many: ToAddress }} Place Leads to a record, and to those whose names begin with a text. */

/**
 * @param {string} needs
 * @param {string} page
 * @param {string[]} under
 * @returns {Place}
 */
const named = (needs, page, ...under) => ({
  needs,
  one: name => link(page, [...under, name]),
  many: prefix => link(page, [], { prefix }),
});

/**
 * @param {string} needs
 * @param {string} page
 * @param {string} parameter The filter for the part before the slash.
 * @returns {Place}
 */
const typed = (needs, page, parameter) => ({
  needs,
  one: names => link(page, names.split('/')),
  many: names => link(page, [], { [parameter]: names.split('/')[0], prefix: names.split('/')[1] }),
});

/** @type {Record<string, Place>} By the first part of the list's address in the API. */
const places = {
  locks: named('locks:see:*', 'locks'),
  roles: named('roles:see:*', 'leaders'),
  groups: named('groups:see:*', 'leaders', 'groups'),
  schedules: named('schedules:see:*', 'schedules'),
  subscriptions: named('subscriptions:see:*', 'events'),
  sagas: typed('sagas:see:*', 'sagas', 'definition'),
  jobs: typed('sagas:see:*', 'jobs', 'name'),
  entities: typed('entities:see:*', 'entities', 'type'),
};

/**
 * Shown instead of a list that the caller may not see as a whole: links to the parts that it may see.
 * @param {{ path: string, problem: import('../lib/api.js').Problem }} props
 */
export function Granted({ path, problem }) {
  const list = path.split('/')[2];
  const scopes = useScopes(places[list].needs);

  // The right for a class of jobs looks like that for a saga.
  const classes = useData(list === 'sagas' && scopes.length > 0 ? '/v1/job-classes' : null, 60).data?.items ?? [];
  const isOfJobs = (/** @type {string} */ scope) => classes.some((/** @type {{ name: string }} */ one) => scope.startsWith(`${one.name}/`));
  const addressOf = (/** @type {string} */ scope) => {
    const { one, many } = places[isOfJobs(scope) ? 'jobs' : list];
    return scope.endsWith('*') ? many(scope.slice(0, -1)) : one(scope);
  };
  if (scopes.length === 0 || scopes.includes('*')) return html`<${Problem} problem=${problem} />`;
  return html`<${Links} links=${scopes.map(scope => [scope, addressOf(scope)])} /><p class="more soft">${problem.detail}</p>`;
}

/** The kinds of events, by the area of the right that reads them. */
const eventKinds = {
  locks: 'lock',
  roles: 'role',
  groups: 'partition-group',
  schedules: 'schedule',
  subscriptions: 'subscription',
  entities: 'entity',
  sagas: 'saga',
};

/** Links to the events that the caller may read. Those of a single record are on its page. */
export function GrantedEvents() {
  const rights = useRights() ?? [];
  const links = Object.entries(eventKinds).flatMap(([area, kind]) => scopesOf(rights, `${area}:read:*`).map(scope => {
    if (!scope.endsWith('*')) return [`${kind} ${scope}`, places[area].one(scope)];
    const names = scope.slice(0, -1);
    const [type, prefix] = names.split('/');
    const filter = names.includes('/') ? { kind: `${kind}/${type}`, prefix } : { kind, prefix: names };
    return [`${kind} ${scope}`, link('events', [], filter)];
  }));
  return links.length > 0 && html`<${Links} links=${links} />`;
}

/** @param {{ links: string[][] }} props Each has a text and an address. */
const Links = ({ links }) => html`<p class="more granted">You have rights for${links.map(([text, address]) => html`
  ${' '}<a key=${text} class="link" href=${address}>${text}</a>`)}</p>`;
