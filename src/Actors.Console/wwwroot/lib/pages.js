import { covers } from './rights.js';

/**
 * The pages of the navigation. A page is listed for a caller who has one of its rights, at least for some names.
 * @type {Record<string, string[]>}
 */
const needs = {
  overview: ['cluster:see:*'],
  locks: ['locks:see:*'],
  leaders: ['roles:see:*', 'groups:see:*'],
  sagas: ['sagas:see:*'],
  jobs: ['sagas:see:*'],
  entities: ['entities:see:*'],
  schedules: ['schedules:see:*'],
  events: ['*:read:*', 'subscriptions:see:*'],
  cluster: ['cluster:see:*'],
};

/**
 * Returns the pages that are of use to a caller.
 * @param {string[]} [rights] Undefined while they are unknown.
 */
export function pagesFor(rights) {
  if (!rights) return Object.keys(needs);
  const has = (/** @type {string} */ needed) => rights.some(right => covers(right, needed, true));
  const pages = Object.keys(needs).filter(page => needs[page].some(has));

  // Others get there from the overview, when a message has failed.
  return has('outboxes:see:*') && !pages.includes('overview') ? [...pages, 'outboxes'] : pages;
}
