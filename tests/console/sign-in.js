import assert from 'node:assert/strict';
import test from 'node:test';
import { go, guardedUrl, open, output, ownerToken, sees } from './browser.js';

const skip = !guardedUrl && 'It needs a server that wants a token.';

/** Calls the API of the server that wants a token. */
export async function ask(token, method, path, body) {
  const response = await fetch(guardedUrl + path, {
    method,
    headers: { Authorization: `Bearer ${token}`, 'Content-Type': 'application/json' },
    body: body && JSON.stringify(body),
  });
  return response.json();
}

/** Opens a page as the user of a new token with these rights. */
export async function openAs(t, can, address) {
  const { token } = await ask(ownerToken, 'POST', '/v1/tokens', { name: 'ann', can });
  const page = await open(t, address, { server: guardedUrl, before: one => one.context().clearCookies() });
  await page.getByRole('button', { name: 'Sign in' }).click();
  await page.getByLabel('Token').fill(token);
  await page.getByRole('dialog').getByRole('button', { name: 'Sign in' }).click();
  await sees(page, '.caller', 'ann');
  return { page, token };
}

test('A user signs in with a token, stays signed in, and signs out', { skip }, async t => {
  const page = await open(t, '/locks', { server: guardedUrl });
  await sees(page, 'h1', 'You are not signed in.');
  await page.getByRole('button', { name: 'Sign in' }).click();
  const dialog = page.getByRole('dialog');
  await dialog.getByLabel('Token').fill('act_wrong');
  await dialog.getByRole('button', { name: 'Sign in' }).click();
  await sees(page, 'dialog .problem', 'The token is not valid');
  await dialog.getByLabel('Token').fill(ownerToken);
  await dialog.getByRole('button', { name: 'Sign in' }).click();
  await sees(page, '.caller', 'owner');
  await page.locator('.problem').first().waitFor({ state: 'detached' });

  // No script can read the token.
  assert.equal(await page.evaluate(() => document.cookie), '');
  await page.reload();
  await sees(page, '.caller', 'owner');
  await page.getByRole('button', { name: 'Sign out' }).click();
  await sees(page, 'h1', 'You are not signed in.');
});

test('Actions that a user may not carry out are disabled, and name the right that the server wants', { skip }, async t => {
  const { page, token } = await openAs(t, ['*:read:*'], '/locks/report%3Adaily');
  const actions = [
    ['/locks/report%3Adaily', 'Revoke…', 'POST', '/v1/locks/report%3Adaily/revocations'],
    ['/locks/report%3Adaily', 'Break…', 'DELETE', '/v1/locks/report%3Adaily/holder'],
    ['/leaders/mailer', 'Hand over…', 'POST', '/v1/roles/mailer/handovers'],
    ['/leaders/mailer', 'End term…', 'DELETE', '/v1/roles/mailer/leader'],
    ['/sagas/ship-parcel/o-5', 'Terminate…', 'POST', '/v1/sagas/ship-parcel/o-5/actions/terminate'],
    ['/sagas?status=stuck', 'Retry all', 'POST', '/v1/sagas/actions/retry'],
    ['/sagas?status=stuck&definition=ship-parcel&prefix=o-', 'Retry all', 'POST', '/v1/sagas/actions/retry?definition=ship-parcel&prefix=o-'],
    ['/entities/document/settings', 'Edit…', 'PUT', '/v1/entities/document/settings'],
    ['/events/page-on-call', 'Pause…', 'POST', '/v1/subscriptions/page-on-call/actions/pause'],
  ];
  for (const [address, name, method, path] of actions) {
    await go(page, address, guardedUrl);
    const refusal = await page.locator('.refused', { hasText: name }).first().locator('small').innerText();
    const { code, detail } = await ask(token, method, path, {});
    assert.equal(code, 'not-allowed', path);
    assert.ok(detail.includes(refusal), `${refusal} ${detail}`);
  }
});

test('A user with few rights sees where they apply', { skip }, async t => {
  const { page } = await openAs(t, ['locks:operate:report:*', 'sagas:operate:*'], '/locks');
  await sees(page, 'main', "It needs the right 'locks:see:*'");
  await sees(page, 'main', 'You have rights for report:*');
  assert.deepEqual((await page.locator('nav li').allInnerTexts()).map(text => text.split('\n')[0].trim()), ['Locks', 'Sagas', 'Jobs']);
  await page.screenshot({ path: `${output}/few-rights.png` });
  await page.getByRole('link', { name: 'report:*' }).click();
  await page.getByRole('link', { name: 'report:daily' }).click();
  await page.locator('button:enabled', { hasText: 'Break…' }).waitFor();

  // Operators repair sagas without reading them.
  await go(page, '/sagas/ship-parcel/o-5', guardedUrl);
  await sees(page, 'main', 'You may not read the steps and data');
  await page.locator('button:enabled', { hasText: 'Terminate…' }).waitFor();
  await page.screenshot({ path: `${output}/operator.png` });
  await go(page, '/events', guardedUrl);
  await sees(page, 'main', 'You may not read these events');
});
