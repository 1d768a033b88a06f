import { request } from './api.js';
import { refresh } from './data.js';
import { writeJson } from './json.js';

/**
 * Requests whose outcome is unknown, with their idempotency keys.
 * @type {Map<string | undefined, string>}
 */
const unknownOutcomes = new Map();

const unknown = 'It is unknown whether this was carried out. You can safely repeat it: it is carried out only once.';

/**
 * Sends a command. If the response is lost and the user repeats the command, it gets the same idempotency key, so it is carried out once.
 * Pages get this function only from a confirmed dialog.
 * @param {string} method
 * @param {string} path
 * @param {unknown} [body]
 * @param {Record<string, string>} [headers]
 * @returns {Promise<import('./api.js').Answer>}
 */
export async function execute(method, path, body, headers = {}) {
  const command = writeJson([method, path, body, headers]);
  const key = unknownOutcomes.get(command) ?? `console-${crypto.getRandomValues(new BigUint64Array(2)).join('-')}`;
  const type = body === undefined ? undefined : { 'Content-Type': 'application/json' };
  const answer = await request(method, path, { headers: { 'Idempotency-Key': key, ...type, ...headers }, body, seconds: 40 });
  refresh('/v1/');

  // A refusal for the caller or for the load says nothing about an earlier attempt.
  const isSettled = answer.status > 0 && answer.status < 500 && ![401, 408, 429].includes(answer.status);
  if (isSettled) unknownOutcomes.delete(command);
  else unknownOutcomes.set(command, key);
  return answer.status === 0 ? { status: 0, problem: { title: 'The server does not respond.', detail: unknown } } : answer;
}
