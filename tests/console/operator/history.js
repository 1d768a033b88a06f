import assert from 'node:assert/strict';
import test from 'node:test';
import { go, guardedUrl, respond, sees } from '../browser.js';
import { visit } from './session.js';
import * as shop from './shop.js';

test('The events of a record are found behind many newer ones, back to the first', async t => {
  for (let i = 1; i <= 14; i++) await shop.ok('PUT', '/v1/entities/document/ancient', { step: i });
  for (let round = 0; round < 11; round++) {
    await Promise.all(Array.from({ length: 50 }, (_, i) => shop.ok('PUT', `/v1/entities/document/noise-${i}`, { round })));
  }

  const page = await visit(t, '/entities/document/ancient');
  await page.locator('.details .recent li').nth(11).waitFor();
  await page.getByRole('button', { name: 'Older' }).click();
  await sees(page, '.pager', 'No older event is kept.');
  assert.equal(await page.locator('.details .recent li').count(), 2);

  await go(page, '/events?prefix=ancient', guardedUrl);
  await page.locator('.events tbody tr').nth(13).waitFor();
  await go(page, '/events?type=token-created', guardedUrl);
  await sees(page, '.events td', 'token-created');
  assert.equal(await page.locator('.events a').count(), 0);
});

test('A paused page of events keeps new ones back, and still loses what is purged', async t => {
  await shop.send('counter', 'eve', 'add', { amount: 4711 });
  const page = await visit(t, '/events?kind=entity&prefix=eve');
  await sees(page, '.events td', '4711');
  await page.getByRole('button', { name: 'Pause' }).click();
  await page.getByRole('button', { name: 'Resume' }).waitFor();
  await sees(page, '.events td', '4711');

  await shop.send('counter', 'evelyn', 'add', { amount: 1 });
  await shop.ok('POST', '/v1/entities/counter/eve/purge', { reason: 'Asked for.' });

  await page.locator('.events td', { hasText: '4711' }).waitFor({ state: 'detached' });
  assert.equal(await page.locator('.events td', { hasText: 'evelyn' }).count(), 0);
  await page.getByRole('button', { name: 'Resume' }).click();
  await sees(page, '.events td', 'evelyn');
});

test('Search waits for its answer, finds subscriptions, and tells nothing from no answer', async t => {
  await shop.bill('tagged', 'ada', 'succeeded', { tags: ['order:4711'] });
  await shop.subscribe('sought');
  const page = await visit(t, '/locks');
  await sees(page, 'h1', 'Locks');
  const search = async text => {
    await page.keyboard.press('Control+k');
    await page.getByRole('combobox', { name: 'Search' }).fill(text);
    await page.keyboard.press('Enter');
  };

  await search('order:4711');
  await sees(page, '.details h1', 'tagged');
  await search('sought');
  await sees(page, '.details .kind', 'Subscription');
  await search('order:47');
  await sees(page, '.nothing', 'no job has exactly this tag');
  await respond(page, 'locks?*', 502);
  await page.getByRole('combobox', { name: 'Search' }).fill('order:4');
  await sees(page, '.nothing', 'The search got no answer.');
});

test('A filter that was typed just before leaving stays behind', async t => {
  const page = await visit(t, '/locks');
  await page.getByLabel('Name begins with').evaluate(field => {
    field.value = 'left';
    field.dispatchEvent(new Event('input'));
    location.hash = '#/leaders';
  });
  await sees(page, 'h1', 'Leaders');

  // Timers of one length fire in their order.
  await page.evaluate(() => new Promise(resolve => setTimeout(resolve, 200)));

  assert.match(page.url(), /#\/leaders$/);
});
