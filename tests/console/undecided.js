import assert from 'node:assert/strict';
import test from 'node:test';
import { open, output, respond, sees } from './browser.js';
import { check } from './check.js';

const at = '2026-01-01T00:00:00Z';
const charge = { step: 'charge', item: 2, undo: false, inDoubt: true, kind: 'http', method: 'POST', url: 'https://pay.example/charges' };

/** Opens a saga that is stuck in a loop before its pivot, with a call in doubt. */
const openStuck = (t, code, more = {}) => open(t, '/sagas/undecided/1', {
  before: async page => {
    await respond(page, 'sagas/undecided/1', 200, {
      definition: 'undecided', id: '1', status: 'stuck', step: 'charge', direction: 'forward', version: 7, startedAt: at, updatedAt: at,
      error: { code, detail: 'It is stuck.' }, items: { total: 3, done: 2, undone: 0, current: 2 }, inDoubt: true, calls: [charge],
      ...more,
    });
    await respond(page, 'sagas/undecided/1/history', 200, { items: [] });
    await respond(page, 'sagas/undecided/1/actions/*', 202, {});
  },
});

/** Confirms an action, and returns the body of its request. */
async function act(page, name, fill = async () => {}) {
  await page.getByRole('button', { name: `${name}…` }).click();
  const dialog = page.getByRole('dialog');
  await dialog.getByLabel('Reason').fill('Checked.');
  await fill(dialog);
  const request = page.waitForRequest(/\/actions\//);
  await dialog.getByRole('button', { name, exact: true }).click();
  const body = (await request).postDataJSON();
  await dialog.waitFor({ state: 'detached' });
  return body;
}

test('A retry ends a doubt only if that is ticked, and marking names the step and the item', async t => {
  const page = await openStuck(t, 'request-changed');
  await sees(page, '.advice', 'Restore its address, key and body');

  assert.deepEqual(await act(page, 'Retry'), { reason: 'Checked.' });
  const confirmed = await act(page, 'Retry', async dialog => {
    await dialog.getByLabel('This call was not executed').check();
    await check(page);
    await page.screenshot({ path: `${output}/not-executed.png` });
  });
  assert.deepEqual(confirmed, { reason: 'Checked.', notExecuted: 'charge' });
  assert.deepEqual(await act(page, 'Mark as done'), { reason: 'Checked.', step: 'charge', item: 2 });
});

test('The expired doubts of one step are confirmed together', async t => {
  const before = async page => {
    await respond(page, 'sagas/count*', 200, { count: 40, byStatus: { stuck: 40 } });
    await respond(page, 'sagas/actions/retry*', 200, { changed: 40, notChanged: 0 });
  };
  const page = await open(t, '/sagas?status=stuck&definition=undecided&step=charge&code=doubt-expired', { before });
  await page.getByRole('button', { name: 'Retry all 40…' }).click();
  await page.getByLabel('None of these calls was executed').check();
  const request = page.waitForRequest(/\/actions\//);

  await page.getByRole('button', { name: 'Retry all', exact: true }).click();

  assert.deepEqual((await request).postDataJSON(), { notExecuted: 'charge' });
});

test('A restored saga shows its trace and its grain, and can go on or compensate', async t => {
  const traceId = '4bf92f3577b34da6a3ce929d0e0e4736';
  const calls = [{ ...charge, kind: 'method', targetType: 'ICardGrain', grainKey: 'c-17', idempotencyKey: '5e1f' }];
  const page = await openStuck(t, 'restored', { traceId, calls });
  await sees(page, '.origin code', traceId);
  await sees(page, '.calls li', /The grain ICardGrain with the key c-17.*5e1f/s);
  await page.screenshot({ path: `${output}/grain.png` });
  await sees(page, '.advice', 'in the time that was lost');

  assert.deepEqual(await act(page, 'Retry'), { reason: 'Checked.', afterRestore: true });
  assert.deepEqual(await act(page, 'Compensate'), { reason: 'Checked.' });
});
