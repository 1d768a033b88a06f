import { useScopes } from '../lib/rights.js';
import { link } from '../lib/route.js';
import { html } from '../lib/ui.js';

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
 * Links to what the caller may see instead of a whole list.
 * @param {{ path: string }} props
 */
export function Granted({ path }) {
  const { needs, one, many } = places[path.split('/')[2]];
  const scopes = useScopes(needs);
  const addressOf = (/** @type {string} */ scope) => scope.endsWith('*') ? many(scope.slice(0, -1)) : one(scope);
  return scopes.length > 0 && html`<p class="more granted">You have rights for${scopes.map(scope => html`
    ${' '}<a key=${scope} class="link" href=${addressOf(scope)}>${scope}</a>`)}</p>`;
}
