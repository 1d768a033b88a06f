import assert from 'node:assert/strict';
import test from 'node:test';
import { call, go, open, output, sees } from './browser.js';
import { check } from './pages.js';

const enqueue = async (/** @type {string} */ id, /** @type {string} */ path) =>
  assert.equal((await call('PUT', `/test/jobs/${id}?path=${encodeURIComponent(path)}`)).status, 204);

test('A failed job is on the overview, and is retried with another input', async t => {
  await enqueue('i-1', '<b>people.xls');
  const page = await open(t, '/');
  await page.locator('.problems a', { hasText: 'The job contact-file has failed' }).click();
  await sees(page, '.details .error', '<b>people.xls is not a CSV file.');
  await sees(page, '.details .properties', /tenant\s*<u>acme/);
  await sees(page, '.choice button', 'Failed 1');
  assert.doesNotMatch(await page.locator('main').innerText(), /saga|step|pivot|stuck|compensat/i);
  await check(page);
  await page.screenshot({ path: `${output}/job-failed.png` });

  await page.getByRole('button', { name: 'Retry…' }).click();
  await page.getByLabel('Input').fill('{"path":"people.csv"}');
  await page.getByRole('button', { name: 'Retry', exact: true }).click();
  await sees(page, '.details .sentence', 'succeeded');
});

test('A link to the saga of a job leads to the job, which shows its progress and is cancelled', async t => {
  await enqueue('i-2', 'large.csv');
  const page = await open(t, '/sagas/contact-file/i-2');
  await sees(page, '.job-progress', '40% <i>Row 400 of 1,000');
  assert.match(page.url(), /#\/jobs\/contact-file\/i-2$/);
  await sees(page, 'td', 'running');
  await page.screenshot({ path: `${output}/job-running.png` });
  await page.setViewportSize({ width: 390, height: 844 });
  await check(page);

  await page.getByRole('button', { name: 'Cancel…' }).click();
  await page.getByRole('button', { name: 'Cancel job' }).click();
  await sees(page, '.details .sentence', 'cancelled');
  await go(page, '/jobs?status=cancelled&name=contact-file');
  await sees(page, 'td', 'i-2');
  await check(page);
  await page.screenshot({ path: `${output}/jobs-phone.png` });
});
