import assert from 'node:assert/strict';
import test from 'node:test';
import { call, open, sees } from './browser.js';

// Over HTTP/1.1, a browser opens six connections to a server, for all its windows together.
test('Seven visible windows all load, and all show new events', async t => {
  const windows = [];
  for (let count = 0; count < 7; count++) {
    const page = await open(t, '/events?prefix=windows', { width: 800, height: 400 });
    await sees(page, 'main', 'No event matches');
    windows.push(page);
  }

  await call('POST', '/v1/locks/windows/leases', { owner: 'me', ttlSeconds: 1 });

  for (const page of windows) await sees(page, '.events td', 'lock-expired');
  await sees(windows.at(-1), '.state', 'live');
  await windows[0].evaluate(() => dispatchEvent(new Event('focus')));
  await sees(windows[0], '.state', 'live');
  await sees(windows.at(-1), '.state', 'connected');
  for (const page of windows) assert.equal(await page.locator('.events td', { hasText: 'lock-expired' }).count(), 1);
});
