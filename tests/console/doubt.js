import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import test from 'node:test';
import { call, guardedUrl, open, output, ownerToken, sees } from './browser.js';
import { check } from './check.js';
import { ask, openAs } from './sign-in.js';

/** A payment service that loses its first reply, and then answers 409. Returns its address, and the keys that it gets. */
async function startProvider(t) {
  const keys = [];
  const server = createServer((request, response) => {
    keys.push(request.headers['idempotency-key']);
    if (keys.length === 1) request.socket.destroy();
    else response.writeHead(409).end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  return { address: `http://127.0.0.1:${server.address().port}`, keys };
}

test('A payment in doubt shows its request, its key and its origin, and is marked as done', { skip: !guardedUrl }, async t => {
  const { address, keys } = await startProvider(t);
  const count = amount => ({ entity: 'counter', id: 'invoices', command: 'add', body: { amount } });
  const charge = { url: `${address}/invoices/{{input.invoice}}/charges?api_key=sk_live_51`, body: { card: '{{input.card}}' } };
  await call('PUT', '/v1/saga-definitions/collect/versions/1', {
    input: { invoice: 'string', card: 'secret' },
    steps: [
      { name: 'number', do: count(1), undo: count(-1) },
      { name: 'charge', class: 'pivot', do: charge, timeoutSeconds: 60, retry: { attempts: 3, delaySeconds: 0.01 } },
      { name: 'send-receipt', class: 'retriable', do: count(0) },
    ],
  });
  const input = { invoice: 'i-2041', card: '4242424242424242' };
  await ask(ownerToken, 'PUT', '/v1/sagas/collect/i-2041', { input, tags: ['customer:c-17', '<b>pro'] });

  const page = await open(t, '/sagas/collect/i-2041?definition=collect');
  await sees(page, '.details .sentence', 'stuck, in doubt');
  await sees(page, '.list td', 'stuck, in doubt');
  await sees(page, '.calls.in-doubt code', `POST ${address}/invoices/i-2041/charges?api_key=***`);
  await sees(page, '.calls.in-doubt code', keys[0]);
  await sees(page, '.error', 'declare "refusedStatuses": [409]');
  await sees(page, '.origin', 'by owner');
  await sees(page, '.tags a', '<b>pro');
  await sees(page, '.steps td', 'stuck');
  assert.doesNotMatch(await page.content(), /4242424242424242|sk_live/);
  await check(page);
  await page.screenshot({ path: `${output}/doubt.png` });

  const phone = await open(t, '/sagas/collect/i-2041', { theme: 'dark', width: 390, height: 844 });
  await sees(phone, '.calls code', keys[0]);
  await check(phone);

  const { page: reader } = await openAs(t, ['sagas:read:*'], '/sagas/collect/i-2041');
  await sees(reader, '.calls', "The key is hidden. It needs the right 'sagas:operate:collect/i-2041'.");

  await page.bringToFront();
  await page.getByRole('button', { name: 'Mark as done…' }).click();
  await page.getByRole('dialog').getByLabel('Reason').fill('The provider has the charge.');
  await page.getByRole('button', { name: 'Mark as done', exact: true }).click();
  await sees(page, '.details .sentence', 'completed');
  assert.equal(await page.locator('.calls').count(), 0);
});

test('A saga shows the steps without which it went on, and a signal ends the attempts of a step', async t => {
  await call('POST', '/v1/entities/carrier/night-post/commands/set-closed', { isClosed: true });
  const book = { entity: 'carrier', id: 'night-post', command: 'book-carrier', body: { order: '{{id}}' } };
  const retry = { attempts: 4, delaySeconds: 86400, retriedCodes: ['carrier-closed'] };
  await call('PUT', '/v1/saga-definitions/persist/versions/1', {
    input: {},
    steps: [
      { name: 'ask', class: 'pivot', do: book, continueOn: ['carrier-closed'] },
      { name: 'insist', class: 'retriable', do: book, retry, until: { name: 'collected', signal: { by: 'string' } } },
      { name: 'rating', signal: {}, timeoutSeconds: 3600, optional: true },
    ],
  });
  await call('PUT', '/v1/sagas/persist/p-1', { input: {} });
  const page = await open(t, '/sagas/persist/p-1');
  await sees(page, '.steps tr', /ask.*continues on carrier-closed.*not done.*carrier-closed.*goes on without this step/s);
  await sees(page, '.steps tr', /insist.*until collected.*retrying/s);
  await sees(page, '.details .sentence', /retrying.*Next attempt at.*unless the signal collected arrives/s);

  await page.getByRole('button', { name: 'Signal…' }).click();
  await page.getByLabel('Payload as JSON').fill('{"by":"Ada"}');
  await page.getByRole('button', { name: 'Send', exact: true }).click();

  await sees(page, '.steps tr', /insist.*not done.*The signal 'collected' has arrived.*Signal collected/s);
  await sees(page, '.steps tr', /rating.*optional.*waiting for its signal/s);
  await check(page);
  await page.screenshot({ path: `${output}/went-on.png` });
});
