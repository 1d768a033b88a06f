import assert from 'node:assert/strict';
import test from 'node:test';
import { call, go, open, output, respond, sees, url } from './browser.js';
import { check } from './check.js';

const problem = (status, title) => ({ status, title, detail: 'Because of the test.', code: 'test', traceId: 'trace-1' });

test('A refused list shows why, and recovers', async t => {
  const page = await open(t, '/locks', { before: page => respond(page, 'locks?*', 403, problem(403, 'Access denied.')) });
  await sees(page, '.problem', 'Access denied.');
  await sees(page, '.problem', 'trace-1');
  await page.unrouteAll();
  await sees(page, 'td', 'deploy:checkout');
  assert.equal(await page.locator('.problem').count(), 0);
});

test('A proxy that wants users to sign in is understood', async t => {
  const page = await open(t, '/locks', { before: page => respond(page, '**', 401) });
  await sees(page, 'h1', 'You are not signed in.');
  await sees(page, 'button', 'Reload');
});

test('Data stays visible while the server is overloaded', async t => {
  const page = await open(t, '/locks');
  await sees(page, 'td', 'deploy:checkout');
  await respond(page, 'locks?*', 503, problem(503, 'The service is overloaded.'));
  await sees(page, '.outage', 'The service is overloaded.');
  await sees(page, 'td', 'deploy:checkout');
});

test('An overview whose answer is late does not say that nothing needs attention', async t => {
  const page = await open(t, '/', { before: page => respond(page, 'findings', 200, { items: [] }) });
  await sees(page, 'main h1', 'Nothing needs attention');
  await page.route('**/v1/findings', () => {});
  await sees(page, 'main h1', 'The current state is unknown');
});

test('Loading is shown if it takes long', async t => {
  const page = await open(t, '/locks', { before: page => page.route('**/v1/locks?*', () => {}) });
  await sees(page, 'main', 'Loading…');
});

test('Without a connection the page says from when it is, and comes back', async t => {
  const page = await open(t, '/locks');
  await sees(page, 'td', 'deploy:checkout');
  await page.context().setOffline(true);
  await sees(page, '.outage', /shows the state at.*The server does not respond/s);
  await sees(page, 'td', 'deploy:checkout');
  await page.context().setOffline(false);
  await page.locator('.outage').waitFor({ state: 'detached' });
  await sees(page, '.state', 'live');
});

test('An action whose response is lost can be repeated, and is carried out once', async t => {
  const page = await open(t, '/entities/counter/visits');
  const { body: before } = await call('GET', '/v1/entities/counter/visits');
  const keys = [];
  await page.route('**/commands/add', async route => {
    keys.push(route.request().headers()['idempotency-key']);
    const response = await route.fetch();
    return keys.length === 1 ? route.abort() : route.fulfill({ response });
  });
  await page.getByRole('button', { name: 'Send a command…' }).click();
  await page.locator('dialog select').selectOption('add');
  await page.locator('dialog textarea:enabled').fill('{"amount":1}');
  await page.getByRole('button', { name: 'Send', exact: true }).click();
  await sees(page, '.problem', 'carried out only once');
  await page.getByRole('button', { name: 'Send', exact: true }).click();
  await sees(page, 'dialog .json', String(before.state.value + 1));
  assert.equal(keys[0], keys[1]);
  assert.equal((await call('GET', '/v1/entities/counter/visits')).body.state.value, before.state.value + 1);
});

test('A silo is killed while somebody looks', async t => {
  const page = await open(t, '/cluster');
  const silos = page.getByRole('table').first().locator('tbody tr');
  await silos.nth(2).waitFor();
  await fetch(`${url}/test/kill-silo`, { method: 'POST' });
  await silos.nth(2).waitFor({ state: 'detached' });
  assert.equal(await silos.count(), 2);
  await sees(page, '.lost-silos tr', /lost.*node-7/s);
  await check(page);
  await page.screenshot({ path: `${output}/lost-silo.png` });
  await go(page, '/');
  await sees(page, '.problems li', /The silo .* was lost.*node-7/s);
  await page.screenshot({ path: `${output}/lost-silo-overview.png` });
  for (const [address, text] of [['/', 'need attention'], ['/locks', 'deploy:checkout'], ['/sagas?status=stuck', 'book-carrier']]) {
    await go(page, address);
    await sees(page, 'main', text);
  }
});
