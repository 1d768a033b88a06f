import assert from 'node:assert/strict';
import test from 'node:test';
import { open, output, respond, sees } from './browser.js';
import { check } from './check.js';

// OutboxOperatorTests has the server's side.
const reportedAt = new Date().toISOString();
const start = { id: 'm-1', target: 'saga/sign-up/<b>acme', name: '', attempts: 3, code: 'saga-input-differs', detail: '<i>It differs.' };
const signal = { id: 'm-2', target: 'saga/sign-up/initech', name: 'confirmed', attempts: 1, code: 'signal-refused' };
const items = [
  { name: 'Billing.BillingDb', answering: false, reportedAt, failed: 4, messages: [] },
  { name: 'Orders.OrdersDb', answering: true, reportedAt, failed: 2, messages: [start, signal] },
];

test('Failed outbox messages are on the overview, and are retried and dropped', async t => {
  const page = await open(t, '/', { before: page => respond(page, 'outboxes', 200, { items }) });
  const actions = [];
  await page.route('**/v1/outboxes/*/messages/**', route => {
    actions.push([new URL(route.request().url()).pathname, route.request().postDataJSON()]);
    return route.fulfill({ status: 204 });
  });
  await sees(page, 'main h1', '2 outboxes');
  await sees(page, '.problems li', 'The outbox Billing.BillingDb does not answer');
  await page.locator('.problems a', { hasText: 'The outbox Orders.OrdersDb has failed messages' }).click();
  await sees(page, '.details td', '<i>It differs.');
  await check(page);
  await page.screenshot({ path: `${output}/outbox.png` });

  await page.getByRole('button', { name: 'Retry…' }).first().click();
  await page.getByRole('button', { name: 'Retry', exact: true }).click();
  await sees(page, '.notification', 'The message is retried.');
  await page.getByRole('button', { name: 'Drop…' }).last().click();
  await page.getByLabel('Reason').fill('Too late.');
  await page.getByRole('button', { name: 'Drop', exact: true }).click();
  await sees(page, '.notification', 'The message was dropped.');

  const messages = '/v1/outboxes/Orders.OrdersDb/messages';
  assert.deepEqual(actions, [[`${messages}/m-1/actions/retry`, {}], [`${messages}/m-2/actions/drop`, { reason: 'Too late.' }]]);
  await page.setViewportSize({ width: 390, height: 844 });
  await check(page);
});

test('The overview says if the outboxes could not be checked', async t => {
  const problem = { status: 503, title: 'The service is unavailable.', detail: 'Because of the test.' };
  const page = await open(t, '/', { before: page => respond(page, 'outboxes', 503, problem) });
  await sees(page, '.problems li', /The outboxes of applications were not checked.*Because of the test/s);
});
