import { request } from '../lib/api.js';
import { query } from '../lib/route.js';
import { formatCount } from '../lib/words.js';

/** @import { Confirmation, Tools } from './action-dialog.js' */
/** @import { Answer } from '../lib/api.js' */

/**
 * Counts what a filter matches now, and returns the confirmation of an action on exactly those records. The action goes page by page.
 * After a failure, the next confirmation continues with the page that has failed.
 * @template T
 * @param {object} bulk
 * @param {string} bulk.list Such as '/v1/jobs'.
 * @param {string} bulk.verb
 * @param {Record<string, string | undefined>} bulk.filter
 * @param {(count: number) => Omit<Confirmation, 'run' | 'done'>} bulk.ask
 * @param {(values: any) => object} bulk.body
 * @param {(pages: T[]) => { text: string, handled: number }} bulk.report Says what the server did, and for how many records it answered.
 * @returns {Promise<import('./action.js').Prepared>}
 */
export async function confirmBulk({ list, verb, filter, ask, body, report }) {
  const { data: counted, problem } = await request('GET', `${list}/count${query(filter)}`, { seconds: 60 });
  if (problem) return { problem };
  if (counted.count === 0) return { problem: { title: 'Nothing matches the filter any more.' } };

  /** @type {T[]} */
  const pages = [];
  /** @type {string | undefined} */
  let cursor;

  // The server does not count again what a page without an answer has changed.
  let isExact = true;

  /** @type {(values: any, tools: Tools) => Promise<Partial<Answer>>} */
  const run = async (values, { execute, closed, progress }) => {
    do {
      const answer = await execute('POST', `${list}/actions/${verb}${query({ ...filter, asOf: counted.asOf, cursor })}`, body(values));
      if (answer.status === 0 || answer.status >= 500) isExact = false;
      if (answer.problem) return { problem: pages.length === 0 ? answer.problem : withProgress(answer.problem) };
      pages.push(answer.data);
      cursor = answer.data.nextCursor;
      progress(`${report(pages).text} Close the dialog to stop.`);
    } while (cursor && !closed.aborted);
    return {};
  };

  /** @param {import('../lib/api.js').Problem} failure */
  const withProgress = failure => ({ ...failure, more: `Before the page that has failed: ${report(pages).text}` });

  const done = () => {
    const { text, handled } = report(pages);
    const missing = counted.count - handled;
    if (cursor) return `Stopped. ${text}`;
    if (missing <= 0) return text;
    const why = isExact ? 'Left alone because they have changed since the count' : 'Changed by the attempt that has failed, or by others';
    return `${text} ${why}: ${formatCount(missing)}.`;
  };
  return { ...ask(counted.count), run, done, result: () => null };
}

/**
 * @template T
 * @param {T[]} pages
 * @param {(page: T) => number} count
 */
export const total = (pages, count) => pages.reduce((sum, page) => sum + count(page), 0);
