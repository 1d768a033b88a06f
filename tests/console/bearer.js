// The console of applications with a login by JWT, under /jobs: node bearer.js URL CHROMIUM FOLDER_FOR_PICTURES OTHER_URL JWT
import assert from 'node:assert/strict';
import { mkdirSync } from 'node:fs';
import test, { after } from 'node:test';
import { browser, go, guardedUrl as customizedUrl, open, output, ownerToken as jwt, sees, url } from './browser.js';

mkdirSync(output, { recursive: true });
after(() => browser.close());

/** Enters a token into the dialog, which must be open. */
async function enter(page, token) {
  await page.getByLabel('Token').fill(token);
  await page.getByRole('dialog').getByRole('button', { name: 'Sign in' }).click();
}

for (const [name, server] of [['plain', `${url}/jobs`], ['customized', `${customizedUrl}/jobs`]]) {
  test(`A user of the ${name} application signs in, sees live events, acts, and signs out`, async t => {
    const page = await open(t, '/events', { server, ownTab: true });
    await sees(page, 'h1', 'You are not signed in.');
    await page.getByRole('button', { name: 'Sign in' }).click();
    await enter(page, 'wrong');
    await sees(page, 'dialog .problem', 'The token was not accepted.');
    await page.screenshot({ path: `${output}/bearer-${name}-refused.png` });
    await enter(page, `Bearer ${jwt}`);
    await sees(page, '.state', 'live');

    const headers = { Authorization: `Bearer ${jwt}`, 'Content-Type': 'application/json' };
    const elected = await fetch(`${server}/v1/roles/mailer-${name}/candidates/a`, { method: 'PUT', headers, body: '{"ttlSeconds":300}' });
    assert.ok(elected.ok);
    await sees(page, 'main', `mailer-${name}`);
    await page.screenshot({ path: `${output}/bearer-${name}.png` });

    await go(page, `/leaders/mailer-${name}`, server);
    await page.reload();
    await page.getByRole('button', { name: 'End term…' }).click();
    await page.getByLabel('Reason').fill('test');
    await page.getByRole('dialog').getByRole('button', { name: 'End term' }).click();
    await page.getByRole('dialog').waitFor({ state: 'detached' });
    assert.deepEqual(await page.context().cookies(), []);

    await page.getByRole('button', { name: 'Sign out' }).click();
    await sees(page, 'h1', 'You are not signed in.');
    assert.equal(await page.evaluate(() => sessionStorage.length), 0);
  });

  test(`The ${name} application shows no data without a token`, async () => {
    for (const path of ['/v1/overview', '/v1/events', '/v1/jobs', '/v1/caller']) {
      assert.equal((await fetch(server + path)).status, 401, path);
    }
  });
}

test('A console without the API beside it says what is missing', async t => {
  const page = await open(t, '/locks', { server: `${url}/alone`, ownTab: true });
  await sees(page, '.problem', 'MapActorsApi');
});
