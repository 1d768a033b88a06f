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

test('Failed outbox messages and a silent outbox are shown, also on a phone', async t => {
  const page = await open(t, '/outboxes', { before: page => respond(page, 'outboxes', 200, { items }) });
  await sees(page, '.details .problem', 'The outbox does not answer.');
  await sees(page, '.details td', '<i>It differs.');
  await check(page);
  await page.screenshot({ path: `${output}/outbox.png` });
  await page.setViewportSize({ width: 390, height: 844 });
  await check(page);
});
