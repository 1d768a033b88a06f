import assert from 'node:assert/strict';
import { context, guardedUrl, open, ownerToken } from '../browser.js';
import { ok } from './shop.js';

/** Gives all tabs the cookie of a token. */
export async function signIn(token) {
  const response = await fetch(`${guardedUrl}/v1/caller/session`, { method: 'POST', headers: { Authorization: `Bearer ${token}` } });
  assert.equal(response.status, 204);
  const [name, value] = response.headers.get('Set-Cookie').split(';')[0].split('=');
  await context.addCookies([{ name, value, domain: '127.0.0.1', path: '/', secure: true, httpOnly: true }]);
}

/** Signs in with a new token for the rest of a test, and returns the token's id. */
export async function signInWith(t, can) {
  const { id, token } = await ok('POST', '/v1/tokens', { name: 'ann', can });
  await signIn(token);
  t.after(() => signIn(ownerToken));
  return id;
}

/** Opens the console of the first silo. */
export const visit = (t, address, options) => open(t, address, { server: guardedUrl, ...options });

export const phone = { width: 390, height: 844 };

/** Opens the dialog of an action, and returns it. */
export async function begin(page, action, within = page) {
  await within.locator(`[data-action="${action}"]`).first().click();
  const dialog = page.getByRole('dialog');
  await dialog.waitFor();
  return dialog;
}

export const confirmButton = dialog => dialog.locator('footer button:not([type=button])');
