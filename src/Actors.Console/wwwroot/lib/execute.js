import { request } from './api.js';
import { refresh } from './data.js';
import { writeJson } from './json.js';

/** @import { Answer } from './api.js' */

const unknown = {
  title: 'It is unknown whether this was carried out.',
  detail: 'Confirm again to find out: it is carried out only once. If you close this dialog, check the record before you do it again.',
};

/** @param {Answer} answer */
function isUnknown({ status, problem }) {
  const isRefusedForLoad = status === 503 && problem?.code && problem.code !== 'outcome-unknown';
  return status === 0 || (status >= 500 && !isRefusedForLoad);
}

/** Sends the commands of one dialog. Pages get `execute` only from a confirmed dialog. */
export function createExecutor() {
  /**
   * The idempotency keys of the commands whose outcome is unknown.
   * @type {Map<string | undefined, string>}
   */
  const keys = new Map();

  /**
   * A command that is repeated after an unknown outcome gets the same idempotency key, so it is carried out once.
   * @param {string} method
   * @param {string} path
   * @param {unknown} [body]
   * @param {Record<string, string>} [headers]
   * @returns {Promise<Answer & { isUnknown?: boolean }>}
   */
  async function execute(method, path, body, headers = {}) {
    const command = writeJson([method, path, body, headers]);
    const key = keys.get(command) ?? `console-${crypto.getRandomValues(new BigUint64Array(2)).join('-')}`;
    const type = body === undefined ? undefined : { 'Content-Type': 'application/json' };
    const answer = await request(method, path, { headers: { 'Idempotency-Key': key, ...type, ...headers }, body, seconds: 40 });
    refresh('/v1/');
    if (isUnknown(answer)) keys.set(command, key);

    // A refusal for the caller or for the load says nothing about an earlier attempt.
    const isSettled = answer.status > 0 && answer.status < 500 && ![401, 408, 429].includes(answer.status);
    if (isSettled) keys.delete(command);
    return keys.has(command) ? { ...answer, isUnknown: true, problem: { ...answer.problem, ...unknown } } : answer;
  }

  return { execute, hasUnknownOutcome: () => keys.size > 0 };
}

/** @typedef {ReturnType<typeof createExecutor>['execute']} Execute */
