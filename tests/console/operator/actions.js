import assert from 'node:assert/strict';
import { call } from '../browser.js';
import * as shop from './shop.js';

const { get, hasEvent, hasStatus, ok, until } = shop;

/** What every dialog with a reason gets. */
export const reason = 'Because of the test.';

const statusOf = async path => (await call('GET', path)).status;
const stateOf = async path => (await get(`/v1/entities/${path}`)).state;
const putDocument = id => ok('PUT', `/v1/entities/document/${id}`, { a: 1 });
const type = (label, text) => dialog => dialog.getByLabel(label).filter({ visible: true }).fill(text);
const each = (ids, make) => Promise.all(ids.map(id => make(id)));

/** Replaces a part of the input, and leaves the secret as it is shown. */
const editInput = (from, to) => async dialog => {
  const shown = await dialog.getByLabel('Input').inputValue();
  assert.match(shown, /"\*\*\*"/);
  await dialog.getByLabel('Input').fill(shown.replace(from, to));
};

/**
 * Every action by its name: how to arrange it, where its button is, what to type, what the console then says, and its effect. What
 * 'meanwhile' does happens while the dialog is open, and 'effect' gets its result.
 */
export const actions = {
  'lock-revoke': {
    arrange: () => shop.acquire('revoked'),
    address: '/locks/revoked',
    fill: type('Grace period', '600'),
    says: 'The lock was revoked.',
    effect: async () => {
      const { revocation } = (await get('/v1/locks/revoked')).holders[0];
      assert.equal(Math.round((Date.parse(revocation.deadline) - Date.parse(revocation.requestedAt)) / 1000), 600);
      assert.equal(revocation.reason, reason);
    },
  },
  'lock-break': {
    arrange: () => shop.acquire('broken'),
    address: '/locks/broken',
    says: 'The lock was broken.',
    effect: async () => assert.equal((await get('/v1/locks/broken')).state, 'free'),
  },
  'role-hand-over': {
    arrange: async () => {
      for (const id of ['a', 'b', 'c']) await shop.campaign('handed', id);
    },
    address: '/leaders/handed',
    fill: dialog => dialog.getByLabel('Next leader').selectOption('c'),
    says: 'The leader was asked to resign.',
    effect: async () => assert.equal((await shop.campaign('handed', 'a')).yieldRequested.successor, 'c'),
  },
  'role-end-term': {
    arrange: () => shop.campaign('ended', 'a'),
    address: '/leaders/ended',
    says: 'has ended.',
    effect: () => hasEvent('role', 'ended', 'leader-broken'),
  },
  'document-create': {
    address: '/entities?type=document',
    fill: async dialog => {
      await dialog.getByLabel('Id').fill('count');
      await dialog.getByLabel('JSON').fill('{"made": true}');
    },
    says: 'The document was created.',
    effect: async page => {
      assert.deepEqual(await stateOf('document/count'), { made: true });
      await page.locator('.details .json', { hasText: 'made' }).waitFor();
    },
  },
  'document-edit': {
    arrange: () => putDocument('edited'),
    address: '/entities/document/edited',
    fill: type('JSON', '{"b": 2}'),
    says: /The document was saved as version \d/,
    effect: async () => assert.deepEqual(await stateOf('document/edited'), { b: 2 }),
  },
  'document-merge': {
    arrange: () => putDocument('merged'),
    address: '/entities/document/merged',
    fill: type('JSON', '{"b": 2}'),
    says: /The document was saved as version \d/,
    effect: async () => assert.deepEqual(await stateOf('document/merged'), { a: 1, b: 2 }),
  },
  'document-delete': {
    arrange: () => putDocument('deleted'),
    address: '/entities/document/deleted',
    says: 'The document was deleted.',
    effect: async () => assert.equal(await statusOf('/v1/entities/document/deleted'), 404),
  },
  'entity-purge': {
    arrange: () => putDocument('purged'),
    address: '/entities/document/purged',
    says: 'The purge is complete.',
    effect: async () => assert.equal(await statusOf('/v1/entities/document/purged'), 404),
  },
  'entity-send': {
    arrange: () => shop.send('stock', 'pear', 'restock', { quantity: 108 }),
    address: '/entities/stock/pear',
    fill: async dialog => {
      await dialog.getByRole('combobox').selectOption('restock');
      await type('JSON', '{"quantity": 10}')(dialog);
    },
    says: /The command was carried out.*118/s,
    effect: async () => assert.equal((await stateOf('stock/pear')).available, 118),
  },
  'timer-retry': {
    arrange: () => shop.failedTimer('retried'),
    address: '/entities/alarm/retried',
    says: 'The timer was retried.',
    effect: () => hasEvent('entity/alarm', 'retried', 'timer-retried'),
  },
  'timer-cancel': {
    arrange: () => shop.failedTimer('cancelled'),
    address: '/entities/alarm/cancelled',
    says: 'The timer was cancelled.',
    effect: async () => assert.deepEqual((await get('/v1/entities/alarm/cancelled/timers')).items, []),
  },
  'saga-signal': {
    arrange: () => shop.waitingSaga('signalled'),
    address: '/sagas/approval/signalled',
    fill: type('Payload', '{"by": "Eve"}'),
    says: 'The signal was sent.',
    effect: async () => assert.deepEqual((await hasStatus('/v1/sagas/approval/signalled', 'completed')).result.approved, { by: 'Eve' }),
  },
  'saga-pause': {
    arrange: () => shop.waitingSaga('paused'),
    address: '/sagas/approval/paused',
    says: 'The saga is paused.',
    effect: () => hasStatus('/v1/sagas/approval/paused', 'paused'),
  },
  'saga-resume': {
    arrange: () => shop.pausedSaga('resumed'),
    address: '/sagas/approval/resumed',
    says: 'The saga continues.',
    effect: () => hasStatus('/v1/sagas/approval/resumed', 'running'),
  },
  'saga-cancel': {
    arrange: () => shop.waitingSaga('cancelled'),
    address: '/sagas/approval/cancelled',
    says: 'The saga is being undone.',
    effect: () => hasStatus('/v1/sagas/approval/cancelled', 'compensated'),
  },
  'saga-terminate': {
    arrange: () => shop.waitingSaga('terminated'),
    address: '/sagas/approval/terminated',
    says: 'The saga was terminated.',
    effect: () => hasStatus('/v1/sagas/approval/terminated', 'terminated'),
  },
  'saga-retry': {
    arrange: () => shop.stuckSaga('retried'),
    address: '/sagas/mailing/retried',
    fill: editInput('note of retried', 'edited'),
    says: 'The saga is retried.',
    effect: async () => {
      await hasStatus('/v1/sagas/mailing/retried', 'completed');
      assert.equal((await stateOf('mail-server/retried')).lastOrder, 'edited');
    },
  },
  'saga-mark-done': {
    arrange: () => shop.stuckSaga('marked'),
    address: '/sagas/mailing/marked',
    fill: type('Result', '{"by": "hand"}'),
    says: 'The step is marked as done.',
    effect: async () => assert.deepEqual((await hasStatus('/v1/sagas/mailing/marked', 'completed')).result.mail, { by: 'hand' }),
  },
  'saga-retry-now': {
    arrange: async () => {
      await shop.send('carrier', 'hurried', 'set-closed', { isClosed: true });
      await shop.startSaga('shipping', 'hurried', saga => saga.waitsFor === 'retry');
      await shop.send('carrier', 'hurried', 'set-closed', { isClosed: false });
    },
    address: '/sagas/shipping/hurried',
    says: 'The saga is retried.',
    effect: () => hasStatus('/v1/sagas/shipping/hurried', 'completed'),
  },
  'saga-compensate': {
    arrange: () => shop.startSaga('payment', 'doubted', saga => saga.status === 'stuck'),
    address: '/sagas/payment/doubted',
    says: 'The saga is being undone.',
    effect: () => hasStatus('/v1/sagas/payment/doubted', 'compensated'),
  },
  'saga-purge': {
    arrange: () => shop.endedSaga('erased'),
    address: '/sagas/approval/erased',
    says: 'The purge is complete.',
    effect: async () => assert.equal((await get('/v1/sagas/approval/erased')).purged, true),
  },
  'sagas-retry': {
    arrange: () => each(['many-1', 'many-2'], shop.stuckSaga),
    address: '/sagas?status=stuck&definition=mailing&prefix=many-',
    meanwhile: () => shop.stuckSaga('many-3'),
    says: /^Retried: 2\.$/,
    effect: async () => {
      await each(['many-1', 'many-2'], id => hasStatus(`/v1/sagas/mailing/${id}`, 'completed'));
      assert.equal((await get('/v1/sagas/mailing/many-3')).status, 'stuck');
    },
  },
  'sagas-purge': {
    arrange: () => each(['tagged-1', 'tagged-2'], id => shop.endedSaga(id, ['leaver'])),
    address: '/sagas?tag=leaver',
    meanwhile: () => shop.endedSaga('tagged-3', ['leaver']),
    says: /^Purged: 2\./,
    effect: async () => {
      const sagas = await each(['tagged-1', 'tagged-2', 'tagged-3'], id => get(`/v1/sagas/approval/${id}`));
      assert.deepEqual(sagas.map(saga => Boolean(saga.purged)), [true, true, false]);
    },
  },
  'job-retry': {
    arrange: () => shop.bill('retried', 'unknown', 'failed'),
    address: '/jobs/bill/retried',
    fill: editInput('unknown', 'ada'),
    says: 'The job runs as soon as its limits allow.',

    // It succeeds only with the secret that it had.
    effect: () => hasStatus('/v1/jobs/bill/retried', 'succeeded'),
  },
  'job-run-now': {
    arrange: () => shop.laterBill('hurried'),
    address: '/jobs/bill/hurried',
    says: 'The job runs as soon as its limits allow.',
    effect: async () => assert.ok(Date.parse((await hasStatus('/v1/jobs/bill/hurried', 'succeeded')).dueAt) < Date.now() + 60_000),
  },
  'job-cancel': {
    arrange: () => shop.laterBill('cancelled'),
    address: '/jobs/bill/cancelled',
    says: 'The job is cancelled.',
    effect: async page => {
      await hasStatus('/v1/jobs/bill/cancelled', 'cancelled');
      await page.locator('.details .error', { hasText: reason }).waitFor();
    },
  },
  'jobs-retry': {
    arrange: () => each(['failed-1', 'failed-2'], id => shop.bill(id, 'unknown', 'failed')),
    address: '/jobs?status=failed&prefix=failed-',
    meanwhile: () => shop.bill('failed-3', 'unknown', 'failed'),
    says: /^Retried: 2\.$/,
    effect: () => until('/v1/events/history?kind=saga/bill&prefix=failed-&type=saga-retried', ({ items }) => items.length === 2),
  },
  'jobs-run-now': {
    arrange: () => each(['offline-1', 'offline-2'], id => shop.bill(id, 'offline', 'retrying')),
    address: '/jobs?status=retrying&prefix=offline-',
    says: /^Retried: 2\.$/,
    effect: () => each(['offline-1', 'offline-2'], id => until(`/v1/jobs/bill/${id}`, job => job.failedAttempts.length === 2)),
  },
  'jobs-cancel': {
    arrange: () => each(['later-1', 'later-2'], shop.laterBill),
    address: '/jobs?status=scheduled&prefix=later-',
    meanwhile: () => shop.laterBill('later-3'),
    says: /^Cancelled: 2\.$/,
    effect: async () => {
      const { cancelled, scheduled } = (await get('/v1/jobs/count?prefix=later-')).byStatus;
      assert.deepEqual([cancelled, scheduled], [2, 1]);
    },
  },
  'job-class-pause': {
    address: '/jobs?name=contact-file',
    says: 'The class is paused.',
    effect: () => until('/v1/job-classes', ({ items }) => items.some(jobs => jobs.pause?.reason === reason)),
  },
  'job-class-resume': {
    prepare: () => ok('POST', '/v1/job-classes/contact-file/actions/pause', {}),
    address: '/jobs?name=contact-file',
    says: 'The class is resumed.',
    effect: () => until('/v1/job-classes', ({ items }) => items.every(jobs => !jobs.pause)),
  },
  'schedule-run': {
    arrange: () => shop.schedule('nightly'),
    address: '/schedules/nightly',
    says: 'The run was requested.',
    effect: () => until('/v1/entities/counter/nightly', counter => counter.state?.value === 1),
  },
  'schedule-pause': {
    arrange: () => shop.schedule('paused'),
    address: '/schedules/paused',
    says: 'The schedule is paused.',
    effect: () => hasStatus('/v1/schedules/paused', 'paused'),
  },
  'schedule-resume': {
    arrange: () => shop.schedule('resumed').then(() => ok('POST', '/v1/schedules/resumed/actions/pause', {})),
    address: '/schedules/resumed',
    says: 'The schedule continues.',
    effect: () => hasStatus('/v1/schedules/resumed', 'active'),
  },
  'subscription-pause': {
    arrange: () => shop.subscribe('paused'),
    address: '/events/paused',
    says: 'The subscription is paused.',
    effect: () => hasStatus('/v1/subscriptions/paused', 'paused'),
  },
  'subscription-resume': {
    arrange: () => shop.subscribe('resumed').then(() => ok('POST', '/v1/subscriptions/resumed/actions/pause', {})),
    address: '/events/resumed',
    says: 'The subscription continues.',
    effect: () => hasStatus('/v1/subscriptions/resumed', 'active'),
  },
  'event-retry': {
    arrange: () => shop.deadLetters('one', 2),
    address: '/events/one',
    row: 'one-2',
    says: 'The event is retried.',
    effect: () => until('/v1/subscriptions/one', ({ failed }) => failed.map(event => event.key).join() === 'one-1'),
  },
  'event-skip': {
    arrange: () => shop.deadLetters('skipped', 2),
    address: '/events/skipped',
    row: 'skipped-1',
    says: 'The event was skipped.',
    effect: () => until('/v1/subscriptions/skipped', ({ failed }) => failed.map(event => event.key).join() === 'skipped-2'),
  },
  'events-retry': {
    arrange: () => shop.deadLetters('all', 2),
    address: '/events/all',
    requests: 2,
    says: 'Retried: 2 of 2.',
    effect: () => until('/v1/subscriptions/all', ({ failed }) => failed.length === 0),
  },
  'outbox-retry': {
    arrange: () => shop.failedMessage('mx-retried'),
    address: '/outboxes',
    row: 'mx-retried',
    says: 'The message is retried.',
    meanwhile: async () => shop.messageTo(await get('/v1/outboxes'), 'mx-retried').attempts,
    effect: (_, attempts) => until('/v1/outboxes', outboxes => shop.messageTo(outboxes, 'mx-retried')?.attempts > attempts),
  },
  'outbox-drop': {
    arrange: () => shop.failedMessage('mx-dropped'),
    address: '/outboxes',
    row: 'mx-dropped',
    says: 'The message was dropped.',
    effect: () => until('/v1/outboxes', outboxes => !shop.messageTo(outboxes, 'mx-dropped')),
  },
};
