import assert from 'node:assert/strict';
import test from 'node:test';
import { guardedUrl, output, sees, url } from '../browser.js';
import { begin, signInWith, visit } from './session.js';
import * as shop from './shop.js';
import { filesWith } from './sources.js';

const { ok } = shop;
const purge = path => ok('POST', `${path}/purge`, { reason: 'Asked for.' });

/** Every page of details: how to make a record that shows a text, where it is, and how to remove it. */
const pages = {
  'pages/entity.js': {
    create: id => ok('PUT', `/v1/entities/document/${id}`, { name: 'Ada Lovelace' }),
    address: '/entities/document',
    shows: 'Ada Lovelace',
    remove: id => purge(`/v1/entities/document/${id}`),
  },
  'pages/job.js': {
    create: id => shop.bill(id, 'Ada Lovelace', 'succeeded'),
    address: '/jobs/bill',
    shows: 'Ada Lovelace',
    remove: id => purge(`/v1/sagas/bill/${id}`),
  },
  'pages/lock.js': {
    create: id => shop.acquire(id, 'Ada'),
    address: '/locks',
    shows: 'Held by Ada',
    remove: (id, lease) => ok('DELETE', `/v1/locks/${id}/leases/${lease.leaseId}`),
  },
  'pages/partition-group.js': {
    create: id => ok('PUT', `/v1/groups/${id}/members/Ada`, { ttlSeconds: 600, partitions: 2 }),
    address: '/leaders/groups',
    shows: 'Ada',
    remove: id => ok('DELETE', `/v1/groups/${id}/members/Ada`),
  },
  'pages/role.js': {
    create: id => shop.campaign(id, 'Ada'),
    address: '/leaders',
    shows: 'Led by Ada',
    remove: id => ok('DELETE', `/v1/roles/${id}/candidates/Ada`),
  },
  'pages/saga.js': {
    create: id => shop.endedSaga(id),
    address: '/sagas/approval',
    shows: 'note of',
    remove: id => purge(`/v1/sagas/approval/${id}`),
  },
  'pages/schedule.js': {
    create: shop.schedule,
    address: '/schedules',
    shows: 'Next runs',
    remove: id => ok('DELETE', `/v1/schedules/${id}`),
  },
  'pages/subscription.js': {
    create: shop.subscribe,
    address: '/events',
    shows: 'Events go to',
    remove: id => ok('DELETE', `/v1/subscriptions/${id}`),
  },
};

/** Opens every page in a tab of its own. */
async function openAll(t, id) {
  const tabs = [];
  for (const [file, { create, address, shows, remove }] of Object.entries(pages)) {
    const created = await create(id);
    const page = await visit(t, `${address}/${id}`, { width: 800, height: 600 });
    const shown = page.locator('.details', { hasText: shows });
    await shown.waitFor();
    tabs.push({ file, page, shown, remove: () => remove(id, created) });
  }

  return tabs;
}

test('Every page of details is in the table of this test', () => {
  assert.deepEqual(filesWith(/<\$\{NoDetails\}/), Object.keys(pages));
});

test('What is deleted leaves every page, with its actions', async t => {
  const tabs = await openAll(t, 'gone');

  for (const { remove } of tabs) await remove();

  for (const { file, page, shown } of tabs) {
    await shown.waitFor({ state: 'detached' });
    assert.equal(await page.locator('.details [data-action]').count(), 0, file);
  }
});

test('Without its database every page says that it is old, and without its token it shows nothing', async t => {
  const token = await signInWith(t, ['*:write:*']);
  const tabs = await openAll(t, 'kept');
  const cluster = await visit(t, '/cluster');

  // The other tabs use up the connections to the first silo while its requests hang.
  const overview = await visit(t, '/', { server: url });
  await sees(overview, 'main h1', 'attention');
  await sees(cluster, '.fault', 'up');

  await fetch(`${guardedUrl}/test/database/stop`, { method: 'POST' });
  try {
    await sees(overview, 'main', 'is down');
    await sees(cluster, '.fault', /down|unknown/);
    for (const { page } of tabs) {
      await sees(page, '.outage', 'This page shows the state at');
      await page.locator('.light.disrupted').waitFor();
    }

    await overview.screenshot({ path: `${output}/database-down.png` });
  } finally {
    await fetch(`${guardedUrl}/test/database/start`, { method: 'POST' });
  }

  for (const { page } of tabs) await page.locator('.outage').waitFor({ state: 'detached' });
  await begin(tabs[0].page, 'document-edit');
  await ok('DELETE', `/v1/tokens/${token}`);

  for (const { file, page } of tabs) {
    await sees(page, 'h1', 'You are not signed in.');
    await page.getByRole('dialog').waitFor({ state: 'detached' });
    assert.doesNotMatch(await page.locator('body').innerText(), /Ada|kept/, file);
  }
});
