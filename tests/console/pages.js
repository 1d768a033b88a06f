import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import test from 'node:test';
import { call, go, open, output, respond, sees } from './browser.js';
import { check } from './check.js';
import { copies, vendor } from './vendor.js';

/** Each address with what it shows. */
const pages = {
  '/': ['main h1', '4 problems need attention'],
  '/locks': ['td', 'deploy:checkout'],
  '/locks/deploy:checkout': ['.queue li', 'ci-4191'],
  '/leaders': ['td', 'mailer-a'],
  '/leaders/mailer': ['.details:has(.timelines) .queue li', 'mailer-b'],
  '/leaders/groups/ingest': ['.members li', 'ingest-2'],
  '/sagas?status=stuck': ['td', 'stuck'],
  '/sagas/ship-parcel/o-5': ['.steps td', 'no-address'],
  '/sagas/ship-parcel/o-10': ['.steps td', 'retrying'],
  '/sagas/place-order/o-1': ['.steps td', 'done'],
  '/sagas/trip/t-1': ['.steps td', 'waiting for its signal'],
  '/entities': ['td', 'settings'],
  '/entities/document/settings': ['.json', 'freeFrom'],
  '/entities/counter/visits': ['.json', '41'],
  '/schedules': ['td', 'count-leap-days'],
  '/schedules/count-leap-days': ['.details li', '29 Feb'],
  '/events?type=saga-stuck': ['td', 'saga-stuck'],
  '/events/page-on-call': ['.failed-events li', 'The paging service has rejected the API key.'],
  '/cluster': ['td', 'active'],
};

for (const [window, options] of Object.entries({ 'a large window': {}, 'a phone, in the dark theme': { theme: 'dark', width: 390, height: 844 } })) {
  test(`Every page is readable and accessible in ${window}`, async t => {
    const page = await open(t, '/', options);
    for (const [address, [selector, text]] of Object.entries(pages)) {
      await go(page, address);
      await sees(page, selector, text);
      await check(page);
    }
  });
}

/** Opens a lock that has been held for some seconds at 12:00:12.5. */
function openHeldLock(t, seconds, width, owner = 'reporter-1') {
  const now = Date.parse('2026-01-01T12:00:12.500Z');
  const before = async page => {
    // page.clock would stop the time of all later pages too.
    await page.addInitScript(at => { Date.now = () => at; }, now);
    await page.route('**/v1/locks/report*', async route => {
      const response = await route.fetch();
      const json = await response.json();
      Object.assign(json.holders[0], { owner, fencingToken: 1, acquiredAt: new Date(now - seconds * 1000) });
      return route.fulfill({ response, json });
    });
  };
  return open(t, '/locks/report:daily', { before, width, height: 844, ownTab: true });
}

test('A timeline needs no scrollbar on a phone, although a time is close to its edge', async t => {
  const page = await openHeldLock(t, 72, 390);
  await sees(page, '.axis b', ':59:30');
  const table = page.locator('.details .scroll');
  assert.equal(await table.evaluate(one => one.scrollWidth - one.clientWidth), 0);
  assert.equal(await table.evaluate(one => getComputedStyle(one).overflowY), 'hidden');
});

test('The narrowest timeline still shows a time', async t => {
  const page = await openHeldLock(t, 550, 320, 'a-holder-with-a-long-name');
  await page.locator('.timelines').waitFor();
  assert.ok(await page.locator('.axis b').first().isVisible());
});

test('A wide table does not widen the page', async t => {
  await call('POST', '/v1/entities/stock/rowan/commands/restock', { quantity: 1 });
  await call('POST', '/v1/entities/stock/rowan/commands/hold', { orderId: 'o'.repeat(62), quantity: 1 });
  const page = await open(t, '/entities/stock/rowan', { width: 320, height: 844 });
  await sees(page, '.timers td', 'ooo');
  await check(page);
});

test('The cluster page leads to the dashboard of Orleans where it is served', async t => {
  const before = page => page.route('**/orleans/', route => route.fulfill({ contentType: 'text/html', body: '<h1>Orleans</h1>' }));
  const page = await open(t, '/cluster', { before });
  await page.getByRole('link', { name: 'Orleans dashboard' }).click();
  await sees(page, 'h1', 'Orleans');
});

const member = (id, slots) => ({ id, role: 'member', slots, slotCount: 512, lockSlots: slots, lockSlotCount: 512, healthy: true });

test('The cluster page shows the slots and the moves of a plan', async t => {
  const spare = { ...member('c3', ''), role: 'spare', slotCount: 0, lockSlotCount: 0 };
  const move = { from: 'a1', to: 'b2', slots: '448-510', lockSlots: '7', stage: 'copying' };
  const before = page => respond(page, 'store', 200, {
    databases: [member('a1', '0-510,700'), member('b2', '511-699,701-1023'), spare], epoch: 0, holdSeconds: 0,
    plan: { action: 'drain', database: 'a1', moved: 64, total: 576, startedAt: new Date(), move },
  });
  const page = await open(t, '/cluster', { before });
  await sees(page, '.store-plan', 'Draining a1: 64 of 576 slots have moved.');
  await sees(page, '.store-plan', 'Copying slots 448-510 and the locks of slots 7, from a1 to b2.');
  await sees(page, 'td', '512 0-510, 700');
  assert.equal(await page.locator('.slot-map .moving').count(), 4);
  await check(page);
});

test('The cluster page shows the last backup, sizes, a database that is down, and what the server has found', async t => {
  const page = await open(t, '/cluster');
  await sees(page, '.store', 'No backup is recorded.');
  const sizes = { records: { rows: 1200, bytes: 1536 }, receipts: { rows: 0, bytes: 0 }, events: { rows: 7, bytes: 3 * 2 ** 30 } };
  await respond(page, 'store', 200, {
    databases: [{ ...member('a1', '0-511'), sizes }, { ...member('b2', '512-1023'), healthy: false, fault: 'It did <b>not</b> answer.' }],
    backupAt: new Date(Date.now() - 30 * 3600 * 1000),
  });
  const finding = { code: 'database-down', severity: 'problem', cause: 'The database <b>b2 is down', advice: 'Start it.', count: 1 };
  await respond(page, 'findings', 200, { items: [{ ...finding, subject: { kind: 'store' } }] });
  await sees(page, '.store', 'Last backup 30 h ago.');
  await sees(page, '.store-sizes', 'a1 has about 1,200 records (1.5 KiB), 0 receipts (0 B) and 7 events (3 GiB).');
  await sees(page, 'td', 'down It did <b>not</b> answer.');
  await sees(page, '.store .problems li', /The database <b>b2 is down.*Start it/s);
  await sees(page, '.state', 'disrupted');
  await check(page);
});

test('The libraries are those of npm', () => {
  for (const [file, copy] of Object.entries(copies)) assert.equal(readFileSync(new URL(file, vendor), 'utf8'), copy, `Run 'node vendor.js' to update ${file}.`);
});

test('The dialogs are accessible', async t => {
  const page = await open(t, '/sagas/ship-parcel/o-3');
  for (const name of ['Retry…', 'Terminate…']) {
    await page.getByRole('button', { name }).click();
    await page.getByRole('dialog').waitFor();
    await check(page);
    await page.keyboard.press('Escape');
  }

  for (const key of ['?', 'Control+k']) {
    await page.keyboard.press(key);
    await page.getByRole('dialog').waitFor();
    await check(page);
    await page.keyboard.press('Escape');
  }
});

test('Empty pages say what would be there', async t => {
  const empty = { items: [] };
  const none = { running: 0, waiting: 0, compensating: 0, stuck: 0, completed: 0, compensated: 0, terminated: 0 };
  const overview = {
    at: new Date(), silos: { active: 1 }, locks: { held: 0, contended: 0, waiting: 0 }, roles: { led: 0, vacant: 0 }, sagas: none,
    sagaProblems: [], vacantRoles: [], vacantGroups: [], contendedLocks: [], subscriptionProblems: [],
  };
  const before = async page => {
    await respond(page, '{locks,roles,groups,sagas,entities/*,subscriptions,findings,events/history}{,?*}', 200, empty);
    await respond(page, 'overview', 200, overview);
  };
  const texts = {
    '/': 'Nothing needs attention',
    '/locks': 'Acquire a lock for 30 seconds',
    '/locks?prefix=x': 'No match',
    '/leaders': 'A role begins with its first candidate',
    '/sagas': 'No saga has been started yet',
    '/sagas?status=stuck': 'No saga is stuck',
    '/entities': 'No entities of type document',
    '/events': 'New events appear here',
  };
  const page = await open(t, '/', { before });
  for (const [address, text] of Object.entries(texts)) {
    await go(page, address);
    await sees(page, 'main', text);
  }

  await check(page);
});

test('Names that do not exist are not found', async t => {
  const page = await open(t, '/sagas/ship-parcel/none');
  await sees(page, '.problem', 'Not found');
  await go(page, '/entities/none/none');
  await sees(page, '.problem', 'Unknown entity type');
  await go(page, '/constructor');
  await sees(page, 'main', 'Page not found');
});

/** Saves what the window shows, sharp enough for screens with twice the usual resolution. */
async function takePicture(page, name, height) {
  const session = await page.context().newCDPSession(page);
  await session.send('Emulation.setDeviceMetricsOverride', { width: 1280, height, deviceScaleFactor: 2, mobile: false });
  const { data } = await session.send('Page.captureScreenshot', { format: 'webp', quality: 80 });
  writeFileSync(`${output}/${name}.webp`, data, 'base64');
}

test('The pictures for the README are taken', async t => {
  const before = page => page.route('**/v1/cluster', async route => {
    const response = await route.fetch();

    // The name of a test cluster is too long for a picture.
    return route.fulfill({ response, json: { ...await response.json(), clusterId: 'shop' } });
  });
  const overview = await open(t, '/', { before, ownTab: true });
  await sees(overview, 'main h1', 'need attention');

  for (const id of ['a', 'b']) await call('DELETE', `/v1/roles/mailer/candidates/mailer-${id}`);
  await sees(overview, '.recent li', 'mailer-c');
  await takePicture(overview, 'overview', 600);
  const saga = await open(t, '/sagas/ship-parcel/o-5?status=stuck', { before, theme: 'dark', ownTab: true });
  await sees(saga, '.steps td', 'no-address');
  await takePicture(saga, 'saga', 620);
  const shapes = await open(t, '/sagas/trip/t-1?definition=trip', { before, ownTab: true });
  await sees(shapes, '.steps td', 'waiting for its signal');
  await takePicture(shapes, 'shapes', 700);
});
