import { request } from '../lib/api.js';
import { html } from '../lib/ui.js';

/** @import { Answer } from '../lib/api.js' */

/**
 * Returns a function that sends a command only if a record is as the user has seen it. After a conflict, its problem describes the record
 * as it is now. The user has then seen that, and can confirm again without typing anything again.
 * @template {{ version: number }} T
 * @param {string} path The record.
 * @param {T} record
 * @param {(current: T, seen: T) => unknown} describe
 * @returns {(send: (precondition: Record<string, string>) => Promise<Answer>) => Promise<Answer>}
 */
export function guard(path, record, describe) {
  let seen = record;
  return async send => {
    const answer = await send({ 'If-Match': `"${seen.version}"` });
    if (answer.status !== 412) return answer;
    const { data: current, problem } = await request('GET', path, { seconds: 30 });
    if (problem) return { ...answer, problem };

    const more = html`<div>${describe(current, seen)}</div><p>Confirm again if you still want this.</p>`;
    seen = current;
    return { ...answer, problem: { title: 'It has changed in the meantime, so nothing was done.', more } };
  };
}
