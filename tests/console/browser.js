import assert from 'node:assert/strict';
import { chromium } from 'playwright-core';

export const [url, executablePath = '/usr/bin/chromium', output = 'out', guardedUrl, ownerToken] = process.argv.slice(2);

/**
 * Returns the flag that stops Chromium from rendering the popups of its address bar for each test, which is a third of the work of a tab.
 * Only the last such flag counts, so this one also has the features that Playwright disables.
 * @returns {Promise<string>}
 */
async function disableFeatures() {
  const probe = await chromium.launchServer({ executablePath, host: '127.0.0.1' });
  const flag = probe.process().spawnargs.find(argument => argument.startsWith('--disable-features=')) ?? '--disable-features=';
  await probe.close();
  return `${flag},WebUIOmniboxPopup,WebUIOmniboxAimPopup`;
}

// A page lives for seconds, so optimizing its scripts would not pay.
const args = ['--disable-gpu', '--in-process-gpu', '--js-flags=--max-opt=1'];
const hasAddressBar = !executablePath.endsWith('headless-shell');
if (hasAddressBar) args.push(await disableFeatures());

export const browser = await chromium.launch({ executablePath, args });
export const context = await browser.newContext({
  locale: 'en-GB',
  timezoneId: 'Europe/Zurich',
  permissions: ['clipboard-read', 'clipboard-write'],
  ignoreHTTPSErrors: true,
});
context.setDefaultTimeout(60_000);

/** The headers of every call. */
export const credentials = {};

/** Calls the API. */
export async function call(method, path, body = undefined, headers = {}) {
  const type = body === undefined ? {} : { 'Content-Type': 'application/json' };
  const response = await fetch(url + path, { method, headers: { ...credentials, ...type, ...headers }, body: body === undefined ? undefined : JSON.stringify(body) });
  const text = await response.text();
  assert.ok(response.status < 500, `${method} ${path}: ${response.status} ${text}`);
  return { status: response.status, body: text && JSON.parse(text) };
}

/**
 * A new tab starts a process, so tests use those of earlier tests.
 * @type {import('playwright-core').Page[]}
 */
const freeTabs = [];

/**
 * Unloads the console, and removes what a test has added to the tab.
 * @param {import('playwright-core').Page} page
 */
async function recycle(page) {
  for (const event of ['pageerror', 'dialog', 'console']) page.removeAllListeners(event);
  await page.unrouteAll({ behavior: 'ignoreErrors' });
  await page.goto(`${url}/livez`);
  await page.mouse.move(0, 0);
  freeTabs.push(page);
}

/**
 * Loads the console for one test. The test fails if a script fails, or if the browser blocks something.
 * @param {import('node:test').TestContext} t
 * @param {string} address The part after '#'.
 * @param {object} [options]
 * @param {'light' | 'dark'} [options.theme]
 * @param {number} [options.width]
 * @param {number} [options.height]
 * @param {string} [options.server]
 * @param {(page: import('playwright-core').Page) => Promise<unknown>} [options.before]
 * @param {boolean} [options.ownTab] For a test whose changes would outlast the page: an init script, or a command of DevTools.
 */
export async function open(t, address, { theme = 'light', width = 1440, height = 900, server = url, before, ownTab = false } = {}) {
  const freeTab = ownTab ? undefined : freeTabs.pop();
  const page = freeTab ?? await context.newPage();
  await page.setViewportSize({ width, height });
  await page.emulateMedia({ colorScheme: theme, reducedMotion: 'reduce' });
  const errors = [];
  page.on('pageerror', error => errors.push(error.stack));
  page.on('dialog', dialog => errors.push(`A script opened a dialog: ${dialog.message()}`));

  // The browser logs every response that is not successful.
  page.on('console', message => message.type() === 'error' && !message.text().startsWith('Failed to load resource') && errors.push(message.text()));
  t.after(async () => {
    const isReusable = () => !ownTab && errors.length === 0;

    // Errors of the test's last action arrive before the answer to this request.
    if (isReusable()) await page.locator('html').waitFor({ state: 'attached' });
    await (isReusable() ? recycle(page) : page.close());
    assert.deepEqual(errors, []);
  });
  await before?.(page);
  await go(page, address, server);
  return page;
}

/** Opens another address. The browser does not load the page again. */
export const go = (page, address, server = url) => page.goto(`${server}/console/#${address}`);

/** Responds to some requests of the API instead of the server. */
export const respond = (page, path, status, body) => page.route(`**/v1/${path}`, route => route.fulfill({
  status,
  contentType: body === undefined ? 'text/html' : 'application/json',
  body: body === undefined ? '<h1>Gateway</h1>' : JSON.stringify(body),
}));

/** Waits until the elements have the text. */
export const sees = (page, selector, text) => page.locator(selector).filter({ hasText: text }).first().waitFor();
