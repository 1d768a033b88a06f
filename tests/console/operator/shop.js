import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { call } from '../browser.js';
import { eventually } from '../eventually.js';

// Records in the states in which an operator meets them.

/** Calls the API, which must accept that, and returns the body. */
export async function ok(method, path, body) {
  const answer = await call(method, path, body);
  assert.ok(answer.status < 300, `${method} ${path}: ${answer.status} ${JSON.stringify(answer.body)}`);
  return answer.body;
}

export const get = path => ok('GET', path);

/** Waits until what the API returns meets a condition, and returns it. */
export async function until(path, condition) {
  let body;
  await eventually(`${path} meets ${condition}`, async () => condition(body = (await call('GET', path)).body));
  return body;
}

export const hasStatus = (path, status) => until(path, body => body.status === status);

export const hasEvent = (kind, key, type) => until(
  `/v1/events/history?${new URLSearchParams({ kind, key, type })}`, body => body.items.length > 0);

/** The paths at which the service below works. At all others, a webhook gets 500, and the reply to a charge is lost. */
export const repaired = new Set();

export const service = createServer((request, response) => {
  if (repaired.has(request.url)) response.writeHead(204).end();
  else if (request.url === '/charges') request.socket.destroy();
  else response.writeHead(500).end();
});
await once(service.listen(0, '127.0.0.1'), 'listening');
const serviceUrl = `http://127.0.0.1:${service.address().port}`;

const add = amount => ({ entity: 'counter', id: '{{id}}', command: 'add', body: { amount } });
const book = { name: 'book', do: add(1), undo: add(-1) };
const bookCarrier = { entity: 'carrier', id: '{{id}}', command: 'book-carrier', body: { order: '{{id}}' } };
const mail = { entity: 'mail-server', id: '{{id}}', command: 'send-mail', body: { order: '{{input.note}}' } };
const rarely = { attempts: 2, delaySeconds: 3600, retriedCodes: ['carrier-closed'] };
const definitions = {
  approval: [book, { name: 'approved', signal: { by: 'string' }, timeoutSeconds: 3600 }],
  mailing: [{ name: 'book', class: 'pivot', do: add(1) }, { name: 'mail', class: 'retriable', do: mail }],
  shipping: [{ name: 'ship', class: 'pivot', do: bookCarrier, retry: rarely }],
  payment: [book, { name: 'charge', class: 'pivot', do: { url: `${serviceUrl}/charges` }, retry: { attempts: 1 } }],
};

export async function defineSagas() {
  for (const [name, steps] of Object.entries(definitions)) {
    await ok('PUT', `/v1/saga-definitions/${name}/versions/1`, { input: { note: 'string', card: 'secret' }, steps });
  }
}

export const send = (type, id, command, body = {}) => ok('POST', `/v1/entities/${type}/${id}/commands/${command}`, body);

export async function startSaga(definition, id, condition, tags = []) {
  await ok('PUT', `/v1/sagas/${definition}/${id}`, { input: { note: `note of ${id}`, card: '4242' }, tags });
  await until(`/v1/sagas/${definition}/${id}`, condition);
}

export const waitingSaga = (id, tags) => startSaga('approval', id, saga => saga.waitsFor === 'signal', tags);

export async function pausedSaga(id) {
  await waitingSaga(id);
  await ok('POST', `/v1/sagas/approval/${id}/actions/pause`, { reason: 'Wait.' });
}

export async function endedSaga(id, tags) {
  await waitingSaga(id, tags);
  await ok('POST', `/v1/sagas/approval/${id}/signals/approved`, { payload: { by: 'Eve' } });
  await hasStatus(`/v1/sagas/approval/${id}`, 'completed');
}

/** The cause is gone afterwards, so a retry succeeds. */
export async function stuckSaga(id) {
  await send('mail-server', id, 'set-locked', { isLocked: true });
  await startSaga('mailing', id, saga => saga.status === 'stuck');
  await send('mail-server', id, 'set-locked', { isLocked: false });
}

export async function bill(id, customer, status, more = {}) {
  await ok('PUT', `/v1/jobs/bill/${id}`, { input: { customer, card: '4242' }, ...more });
  await hasStatus(`/v1/jobs/bill/${id}`, status);
}

export const laterBill = id => bill(id, 'ada', 'scheduled', { delaySeconds: 86400 });

export const acquire = (name, owner = 'importer') => ok('POST', `/v1/locks/${name}/leases`, { owner, ttlSeconds: 600 });

export const campaign = (role, id) => ok('PUT', `/v1/roles/${role}/candidates/${id}`, { ttlSeconds: 600 });

export const schedule = name => ok('PUT', `/v1/schedules/${name}`, {
  cron: '0 12 29 2 *',
  timeZone: 'Asia/Tokyo',
  to: { command: { type: 'counter', id: name, name: 'add', body: { amount: 1 } } },
});

export const subscribe = name => ok('PUT', `/v1/subscriptions/${name}`, {
  events: { kind: 'entity/document', prefix: name },
  to: { webhook: { url: `${serviceUrl}/${name}` } },
  attempts: 1,
});

/** A subscription with dead letters for the documents NAME-1, NAME-2, and so on. Its webhook works afterwards. */
export async function deadLetters(name, count) {
  await subscribe(name);
  for (let i = 1; i <= count; i++) await ok('PUT', `/v1/entities/document/${name}-${i}`, { letter: i });
  await until(`/v1/subscriptions/${name}`, ({ failed }) => failed.filter(event => !event.retryAt).length === count);
  repaired.add(`/${name}`);
}

export async function failedTimer(id) {
  await send('alarm', id, 'arm');
  await until(`/v1/entities/alarm/${id}/timers`, ({ items }) => items[0]?.failure);
}

export const messageTo = ({ items }, server) => items.flatMap(outbox => outbox.messages).find(one => one.target.endsWith(server));

export async function failedMessage(server) {
  await send('mail-server', server, 'set-locked', { isLocked: true });
  await ok('POST', `/test/mails/${server}`);
  await until('/v1/outboxes', outboxes => messageTo(outboxes, server));
}
