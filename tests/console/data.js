import { call } from './browser.js';
import { eventually } from './eventually.js';

// The life of a small shop: locks with queues, leaders, orders, and parcels of which some need attention.

let isOver = false;

const acquire = (name, owner, more = {}, headers = {}) => call('POST', `/v1/locks/${name}/leases`, { owner, ttlSeconds: 600, ...more }, headers);

/** Stays in the queue of a lock until the end. */
async function wait(name, owner, more) {
  const headers = { 'Idempotency-Key': `${name}-${owner}`, Prefer: 'wait=5' };
  while (!isOver) {
    const { status } = await acquire(name, owner, more, headers);
    if (status !== 409) return;
  }
}

const ship = (order, input = {}) => call('PUT', `/v1/sagas/ship-parcel/${order}`, {
  input: { order, address: 'Station Road 1, Chur', carrier: 'blue-van', ...input },
});

const setLocked = isLocked => call('POST', '/v1/entities/mail-server/smtp/commands/set-locked', { isLocked });

const add = (id, amount) => ({ entity: 'counter', id, command: 'add', body: { amount } });
const book = name => ({ name, do: add(name, 1), undo: add(name, -1) });
const trip = {
  input: { total: 'number' },
  deadlineSeconds: 7200,
  steps: [
    { name: 'book', parallel: [book('flight'), book('hotel')] },
    {
      name: 'expensive',
      when: { value: '{{input.total}}', greaterThan: 1000 },
      then: [{ name: 'approval', signal: { by: 'string' }, timeoutSeconds: 3600 }],
      otherwise: [book('voucher')],
    },

    // If the carrier is closed, the saga retries this step much later.
    {
      name: 'send-tickets',
      class: 'pivot',
      do: { entity: 'carrier', id: 'courier', command: 'book-carrier', body: { order: '{{id}}' } },
      retry: { attempts: 2, delaySeconds: 3600, retriedCodes: ['carrier-closed'] },
    },
  ],
};

async function waitForStuck(count) {
  await eventually(`${count} sagas are stuck`, async () => (await call('GET', '/v1/sagas/count?status=stuck')).body.count >= count);
}

export async function create() {
  const leapDay = { type: 'counter', id: 'leap-days', name: 'add', body: { amount: 1 } };
  await call('PUT', '/v1/schedules/count-leap-days', { cron: '0 12 29 2 *', to: { command: leapDay } });
  for (const sku of ['apple', 'basil', 'cherry']) await call('POST', `/v1/entities/stock/${sku}/commands/restock`, { quantity: 400 });
  await call('POST', '/v1/entities/carrier/alpine-post/commands/set-closed', { isClosed: true });
  await call('PUT', '/v1/entities/document/settings', { currency: 'CHF', shipping: { freeFrom: 60, carriers: ['blue-van', 'alpine-post'] } });
  await call('POST', '/v1/entities/counter/visits/commands/add', { amount: 41 });
  for (let i = 1; i <= 20; i++) {
    const card = i % 7 === 0 ? '4000000000000002' : '4242424242424242';
    await call('PUT', `/v1/sagas/place-order/o-${i}`, { input: { orderId: `o-${i}`, sku: 'apple', quantity: 2, total: 9.5, card } });
  }

  // The cause is removed later, so these can be retried.
  await setLocked(true);
  for (const order of ['o-3', 'o-8', 'o-12']) await ship(order);
  await waitForStuck(3);
  await setLocked(false);
  await Promise.all([
    ...['o-5', 'o-9'].map(order => ship(order, { carrier: 'frost-freight', address: '' })),
    ...['o-10', 'o-11'].map(order => ship(order, { carrier: 'alpine-post' })),
    ...['o-1', 'o-2', 'o-4'].map(order => ship(order)),
  ]);

  await call('PUT', '/v1/saga-definitions/trip/versions/1', trip);
  await call('PUT', '/v1/sagas/trip/t-1', { input: { total: 2400 } });

  await acquire('deploy:checkout', 'ci-4190', { metadata: { host: 'runner-2', commit: '9f31c04' } });
  for (const owner of ['ci-4191', 'ci-4192', 'ana@laptop']) wait('deploy:checkout', owner);
  await acquire('report:daily', 'reporter-1');
  wait('report:daily', 'reporter-2');
  for (let i = 1; i <= 4; i++) await acquire('gpu-pool', `trainer-${i}`, { mode: 'semaphore', permits: 4 });
  wait('gpu-pool', 'trainer-5', { mode: 'semaphore', permits: 4 });
  const { body: old } = await acquire('invoice-run', 'billing-1');
  await call('DELETE', `/v1/locks/invoice-run/leases/${old.leaseId}`);
  await acquire('invoice-run', 'billing-2');

  for (const role of ['mailer', 'scheduler']) {
    for (const id of ['a', 'b', 'c']) await call('PUT', `/v1/roles/${role}/candidates/${role}-${id}`, { ttlSeconds: 600, metadata: { host: `node-${id}` } });
  }

  await call('PUT', '/v1/roles/billing-close/candidates/billing-1', { ttlSeconds: 600 });
  await call('DELETE', '/v1/roles/billing-close/candidates/billing-1');
  for (const id of ['ingest-1', 'ingest-2']) await call('PUT', `/v1/groups/ingest/members/${id}`, { ttlSeconds: 600, partitions: 12 });
  await waitForStuck(5);
  await eventually('an event has failed', async () => (await call('GET', '/v1/subscriptions/page-on-call')).body.failed.length > 0);
}

/** Ends the waiting requests. */
export const end = () => { isOver = true; };
