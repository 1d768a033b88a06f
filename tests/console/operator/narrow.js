import test from 'node:test';
import { go, guardedUrl, output, respond, sees } from '../browser.js';
import { check } from '../check.js';
import { begin, confirmButton, phone, signInWith, visit } from './session.js';
import * as shop from './shop.js';

const usable = (page, action) => page.locator(`[data-action="${action}"]:enabled`).first().waitFor();

test('A token for subscriptions begins with them', async t => {
  await shop.subscribe('narrow');
  await signInWith(t, ['subscriptions:operate:*']);
  const page = await visit(t, '/', phone);

  await sees(page, 'nav li', 'Subscriptions');
  await page.getByRole('link', { name: 'narrow' }).click();

  await usable(page, 'subscription-pause');
});

test('A token for one entity type sends its commands, and reads which right a purge needs', async t => {
  await shop.send('stock', 'plum', 'restock', { quantity: 1 });
  await signInWith(t, ['entities:write:stock/*']);
  const page = await visit(t, '/', phone);

  await page.getByRole('link', { name: 'plum' }).click();

  await usable(page, 'entity-send');
  await sees(page, '.refused small', 'entities:purge:stock/plum');
  await check(page);
  await page.screenshot({ path: `${output}/narrow-entity.png` });

  await page.getByRole('link', { name: 'Events' }).click();
  await page.locator('.granted a').click();
  await sees(page, '.choice [aria-pressed=true]', 'entity/stock');
  await sees(page, 'main', /No event matches|plum/);
});

test('A token for one class of jobs pauses it, acts on its jobs, and finds them', async t => {
  await Promise.all(['mine-1', 'mine-2'].map(shop.laterBill));
  await signInWith(t, ['sagas:operate:bill/*']);
  const page = await visit(t, '/');
  await page.locator('.granted a[href*="jobs"]').click();
  await page.getByRole('button', { name: 'Scheduled' }).click();

  await usable(page, 'job-class-pause');
  await usable(page, 'jobs-cancel');
  await page.keyboard.press('Control+k');
  await page.keyboard.type('mine-2\n');

  await usable(page, 'job-cancel');
});

test('A token for one outbox reaches its failed messages', async t => {
  await signInWith(t, ['outboxes:operate:*']);
  const page = await visit(t, '/');

  await sees(page, 'main', /No outbox has reported|BillingDb/);
});

test('A token for one lock reaches it', async t => {
  await shop.acquire('only');
  await signInWith(t, ['locks:operate:only']);
  const page = await visit(t, '/');

  await page.locator('.granted a').click();
  const dialog = await begin(page, 'lock-break');
  await dialog.getByLabel('Reason').fill('Mine.');
  await confirmButton(dialog).click();

  await sees(page, '.sentence', 'Free.');
});

test('A phone has search, help and Sign out, which says when it fails', async t => {
  await signInWith(t, ['*:read:*']);
  const page = await visit(t, '/events', phone);
  await sees(page, '.events td', 'token-created');
  await check(page);
  await page.screenshot({ path: `${output}/events-phone.png` });
  for (const name of ['Search', 'Help']) {
    await page.getByRole('button', { name }).click();
    await page.getByRole('dialog', { name }).waitFor();
    await page.keyboard.press('Escape');
  }

  await go(page, `/jobs?status=scheduled&name=${'long-'.repeat(12)}name`, guardedUrl);
  await sees(page, 'h1', 'Jobs');
  await check(page);

  await respond(page, 'caller/session', 502);
  await page.getByRole('button', { name: 'Sign out' }).click();
  await sees(page, '.notification', 'You are still signed in.');
  await page.unrouteAll();
  await page.getByRole('button', { name: 'Sign out' }).click();
  await sees(page, 'h1', 'You are not signed in.');
});
