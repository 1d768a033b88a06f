import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import test from 'node:test';
import { call, go, open, sees } from './browser.js';

test('A stuck saga is found and retried from the overview, with the keyboard alone', async t => {
  const page = await open(t, '/');
  await sees(page, '.problems li', 'is stuck at notify-customer');
  const focused = () => page.evaluate(() => document.activeElement.matches('a, button') ? document.activeElement.textContent : '');
  const tabTo = async text => {
    for (let i = 0; i < 40 && !(await focused()).includes(text); i++) await page.keyboard.press('Tab');
    assert.ok((await focused()).includes(text), `The keyboard does not reach '${text}'.`);
  };
  await tabTo('is stuck at notify-customer');
  await page.keyboard.press('Enter');
  await sees(page, '.details .error', 'The mail server has locked the shop\'s account. Unlock it, then retry.');
  const id = await page.locator('.details h1').textContent();
  await tabTo('Retry…');
  await page.keyboard.press('Enter');
  await page.keyboard.type('The account was unlocked.');
  await page.keyboard.press('Enter');
  await sees(page, '.notification', 'The saga is retried.');
  await sees(page, '.details .sentence', 'completed');
  const { body } = await call('GET', `/v1/sagas/ship-parcel/${id}/history`);
  assert.ok(body.items.some(entry => entry.op === 'retry' && entry.detail === 'The account was unlocked.'), JSON.stringify(body));
});

test('Sagas with the same problem are retried together', async t => {
  const page = await open(t, '/');
  await page.getByText('is stuck at notify-customer').click();
  await page.getByRole('link', { name: 'Close', exact: true }).click();
  await page.getByRole('button', { name: /^Retry all \d…$/ }).click();
  await page.getByRole('button', { name: 'Retry all', exact: true }).click();
  await sees(page, 'dialog .outcome', 'Retried: 2.');
  await sees(page, 'main', 'No match');
  await go(page, '/');
  await sees(page, 'main h1', '3 problems need attention');
});

test('A saga shows its groups and branches, and is signalled and retried before its time', async t => {
  const setClosed = isClosed => call('POST', '/v1/entities/carrier/courier/commands/set-closed', { isClosed });
  await setClosed(true);
  await call('PUT', '/v1/sagas/trip/t-2', { input: { total: 1800 } });
  const page = await open(t, '/sagas/trip/t-2');
  await sees(page, '.steps .parallel.last th', 'in parallel: book');
  await sees(page, '.steps .branch td', 'skipped');
  await sees(page, '.details .sentence', /awaits a signal.*Deadline/s);
  await sees(page, '.list td', 'awaits a signal');
  await page.getByRole('button', { name: 'Signal…' }).click();
  await page.getByLabel('Payload as JSON').fill('{"by": "Eve"}');
  await page.getByRole('button', { name: 'Send', exact: true }).click();
  await page.getByRole('button', { name: 'Retry now…' }).click();
  await setClosed(false);
  await page.getByRole('button', { name: 'Retry', exact: true }).click();
  await sees(page, '.details .sentence', 'completed');
  await sees(page, '.steps tr', /approval.*waited\s+(?!0 ms)\d/s);
});

test('A loop is one row that shows its stuck item, which is marked as done', async t => {
  const add = amount => ({ entity: 'counter', id: 'loop', command: 'add', body: { amount } });
  await call('PUT', '/v1/saga-definitions/tally/versions/1', {
    input: { amounts: 'array' },
    steps: [
      { name: 'open', class: 'pivot', do: add(1) },
      { name: 'add', class: 'retriable', forEach: '{{input.amounts}}', do: add('{{item}}') },
    ],
  });
  await call('PUT', '/v1/sagas/tally/t-1', { input: { amounts: [1, 2, 'three', 4] } });
  const page = await open(t, '/sagas/tally/t-1');
  await sees(page, '.steps td', 'at item 2');
  await sees(page, '.steps td', '3 of 4 items done');
  assert.equal(await page.locator('.steps tbody tr').count(), 2);
  await page.getByRole('button', { name: 'Mark as done…' }).click();
  await sees(page, 'dialog', 'Mark item 2 of add as done');
  await page.getByLabel('Reason').fill('Added by hand.');
  await page.getByRole('button', { name: 'Mark as done', exact: true }).click();
  await sees(page, '.steps td', '4 of 4 items done');
});

test('The orders of a customer are found, newest first', async t => {
  for (const [id, customer] of [['q-1', 'Ada L'], ['q-2', 'Bob'], ['q-3', 'Ada L']]) {
    await call('POST', `/v1/entities/order/${id}/commands/open`, { saga: id, sku: 'apple', quantity: 1, total: 2, customer });
  }
  const page = await open(t, '/entities?type=order');
  await page.getByLabel('Where').fill('sku = apple');
  await sees(page, '.problem', '[Indexed(nameof(OrderState.Sku))]');
  await page.getByLabel('Where').fill('customer = "Ada L"');
  await page.getByRole('combobox').selectOption('placedAt desc');
  await page.waitForFunction(() => [...document.querySelectorAll('td .row')].map(row => row.textContent).join() === 'q-3,q-1');
});

test('Shortcuts move between pages, rows and details', async t => {
  const page = await open(t, '/');
  await sees(page, 'main h1', 'need attention');
  await page.keyboard.press('g');
  await page.keyboard.press('s');
  await sees(page, 'td', 'ship-parcel');
  await page.keyboard.press('j');
  await page.keyboard.press('Enter');
  const [first, second] = await page.locator('td .row').evaluateAll(rows => rows.map(row => row.firstChild.textContent));
  await page.locator('.details h1').getByText(first, { exact: true }).waitFor();
  await page.keyboard.press('j');
  await page.locator('.details h1').getByText(second, { exact: true }).waitFor();
  await page.keyboard.press('Escape');
  await page.locator('.details').waitFor({ state: 'detached' });
  await page.keyboard.press('Control+k');
  await page.keyboard.type('sett');
  await sees(page, '[role=option]', 'document / settings');
  await page.keyboard.press('Enter');
  await sees(page, '.json', 'freeFrom');
});

const names = {
  quotes: `"quoted" '; touch executed; ' $(touch executed) \`touch executed\``,
  markup: '<img src=x onerror=alert(1)>',
  symbols: 'a?b#c%41&d=e+f g',
  emoji: '🧺🍎 basket',
  hebrew: 'הזמנה 17 (דחוף)',
  dots: '...',
  parent: '..',
  route: 'count',
  long: 'x'.repeat(512),
};

test('Any name is shown, linked and copied as it is', async t => {
  const page = await open(t, '/entities');
  const opens = name => page.waitForFunction(expected => document.querySelector('.details h1')?.textContent === expected, name);
  for (const name of Object.values(names)) {
    const segment = name === '..' ? '%1B..' : encodeURIComponent(name);
    const { status, body } = await call('PUT', `/v1/entities/document/${segment}`, { [name]: name }, { 'If-None-Match': '*' });
    assert.equal(status, 201, JSON.stringify(body));
    const metadata = { [name.slice(0, 60)]: name.slice(0, 60) };
    await call('POST', `/v1/locks/${segment}/leases`, { owner: name.slice(0, 100), ttlSeconds: 600, metadata });
    await go(page, '/entities');
    await page.getByRole('link', { name, exact: true }).click();
    await opens(name);
    const address = page.url();
    await go(page, '/');
    await page.goto(address);
    await opens(name);
    assert.equal(await page.locator('.json .key').first().textContent(), name);
    assert.equal(await page.locator('.json .string').first().textContent(), JSON.stringify(name));

    // A copied command is safe to paste into a shell.
    await page.getByRole('button', { name: 'Copy as a curl command' }).click();
    await sees(page, '.notification', 'Copied.');
    const command = await page.evaluate(() => navigator.clipboard.readText());
    assert.equal(JSON.parse(execFileSync('bash', ['-c', command], { encoding: 'utf8' })).id, name);
    assert.ok(!existsSync('executed'));
    await go(page, '/locks');
    await page.getByRole('link', { name, exact: true }).click();
    await sees(page, '.queue strong', name.slice(0, 100));
  }
});

test('A state of 1 MB is shown in parts, and the page stays fast', async t => {
  const state = { text: 'x'.repeat(400_000), rows: Array.from({ length: 6000 }, (_, i) => ({ id: i, name: `customer ${i}`, tags: ['a', 'b'] })) };
  await call('PUT', '/v1/entities/document/large', state);
  const page = await open(t, '/entities/document/large');
  await sees(page, '.json', 'Show all 400,002 characters');
  await page.locator('.json summary').filter({ hasText: 'rows' }).click();
  await sees(page, '.json', 'customer 99');
  const elements = await page.evaluate(() => document.querySelectorAll('*').length);
  assert.ok(elements < 5000, `${elements} elements`);
});

test('Data appears at once, and changes within half a second', async t => {
  // Only the test moves the page's clock, so the speed of the machine does not count.
  const stopClock = () => {
    window.now = Date.now();
    Date.now = () => window.now;
    window.unanswered = 0;
    const send = window.fetch;
    window.fetch = async (address, options) => {
      if (/\/v1\/events(\?|$)/.test(address)) return send(address, options);
      window.unanswered++;
      try {
        const response = await send(address, options);
        const text = await response.text();
        return Object.assign(response, { text: async () => text });
      } finally {
        window.unanswered--;
      }
    };
  };
  const page = await open(t, '/locks/watched', { before: page => page.addInitScript(stopClock), ownTab: true });
  const seesInHalfASecond = async (selector, text) => {
    // A request from before the change would otherwise use up the half second, and the page would never ask again.
    await page.waitForFunction(() => window.unanswered === 0 && (window.now += 500));
    await sees(page, selector, text);
  };

  await sees(page, '.sentence', 'Free.');
  await call('POST', '/v1/locks/watched/leases', { owner: 'watcher', ttlSeconds: 600 });
  await seesInHalfASecond('.queue strong', 'watcher');
  await go(page, '/entities/counter/watched');
  await sees(page, '.problem', 'Not found');
  await call('POST', '/v1/entities/counter/watched/commands/add', { amount: 12345 });
  await seesInHalfASecond('.json', '12345');
});
