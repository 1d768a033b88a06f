import assert from 'node:assert/strict';
import test from 'node:test';
import { context, go, open, ownerToken, sees } from '../browser.js';
import { begin, confirmButton } from './session.js';
import { acquire, get } from './shop.js';

// All of these are behind nginx with HTTPS.
const { proxy, application, jwt } = JSON.parse(process.argv.at(-1));

/** Breaks the lock that the page shows, and returns whom the server has recorded for that. */
async function breakLock(page, name) {
  await sees(page, '.sentence', 'Held by');
  const dialog = await begin(page, 'lock-break');
  await dialog.getByLabel('Reason').fill('It hangs.');
  await confirmButton(dialog).click();
  await sees(page, '.sentence', 'Free.');
  return (await get(`/v1/events/history?kind=lock&key=${name}`)).items[0].by;
}

for (const [name, token] of [['owner', ownerToken], ['olga', jwt]]) {
  test(`The user ${name} signs in with a token, acts, and signs out`, async t => {
    await acquire(`by-${name}`);
    const page = await open(t, `/locks/by-${name}`, { server: proxy });
    await page.getByRole('button', { name: 'Sign in' }).click();
    await page.getByLabel('Token').fill(token);
    await page.keyboard.press('Enter');
    await sees(page, '.caller', name);

    assert.ok((await breakLock(page, `by-${name}`)).endsWith(name));

    await page.getByRole('button', { name: 'Sign out' }).click();
    await sees(page, 'h1', 'You are not signed in.');
  });
}

test("A user of an application's own login acts, and sees nothing more when that login ends", async t => {
  await acquire('by-uma');
  const server = `${application}/staff`;
  const page = await open(t, '/', { server });
  await go(page, '/locks/by-uma', server);

  assert.equal(await breakLock(page, 'by-uma'), 'user/uma');

  await context.clearCookies({ domain: 'localhost' });
  await sees(page, 'h1', 'You are not signed in.');
  await page.getByRole('button', { name: 'Reload' }).click();
  await sees(page, 'nav', 'Locks');
});
