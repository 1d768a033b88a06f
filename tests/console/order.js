// Opens the page of the sample Orders, and pays the order that it shows. Arguments: the server's address, and Chromium.
import assert from 'node:assert/strict';
import { chromium } from 'playwright-core';

const [url, executablePath] = process.argv.slice(2);

const browser = await chromium.launch({ executablePath, args: ['--disable-gpu'] });
try {
  const page = await browser.newPage();
  page.setDefaultTimeout(60_000);
  await page.goto(`${url}?order=watched`);

  const ordered = await page.request.post(`${url}orders`, { data: { id: 'watched', sku: 'apple' } });
  assert.ok(ordered.ok(), await ordered.text());
  await page.getByText('Running').waitFor();

  const paid = await page.request.post(`${url}orders/watched/payment`, { data: { reference: 'p-1' } });
  assert.ok(paid.ok(), await paid.text());
  await page.getByText('Completed').waitFor();
} finally {
  await browser.close();
}
