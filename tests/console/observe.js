// Opens meal.html, which follows a saga with an EventSource. Arguments: the server's address, and Chromium.
import assert from 'node:assert/strict';
import { chromium } from 'playwright-core';

const [url, executablePath] = process.argv.slice(2);

/**
 * Sends a request about the saga.
 * @param {string} method
 * @param {string} path The part after the saga's address.
 * @param {object} body
 */
async function send(method, path, body) {
  const headers = { 'Content-Type': 'application/json' };
  const response = await fetch(`${url}/v1/sagas/meal/7${path}`, { method, headers, body: JSON.stringify(body) });
  assert.ok(response.ok, await response.text());
}

const browser = await chromium.launch({ executablePath, args: ['--disable-gpu'] });
try {
  const page = await browser.newPage();
  page.setDefaultTimeout(60_000);
  await page.goto(url);
  await page.waitForFunction('meal.readyState === EventSource.OPEN');

  await send('PUT', '', { input: { card: '4242' } });
  await page.getByText('running cook').waitFor();
  await send('POST', '/signals/cook', { payload: {} });
  await page.getByText('running deliver').waitFor();
  await send('POST', '/signals/deliver', { payload: {} });
  await page.getByText('completed').waitFor();

  // The browser reconnects with the last id, and the server stops it.
  await page.waitForFunction('meal.readyState === EventSource.CLOSED');
} finally {
  await browser.close();
}
