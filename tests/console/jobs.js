import assert from 'node:assert/strict';
import test from 'node:test';
import { call, go, open, output, respond, sees } from './browser.js';
import { check } from './check.js';

const enqueueLater = async (/** @type {string} */ id, /** @type {string[]} */ tags) => {
  const job = { input: { path: `<i>${id}.csv` }, tags, delaySeconds: 86400 };
  assert.equal((await call('PUT', `/v1/jobs/contact-file/${id}`, job)).status, 201);
};

const enqueue = async (/** @type {string} */ id, /** @type {string} */ path) =>
  assert.equal((await call('PUT', `/test/jobs/${id}?path=${encodeURIComponent(path)}`)).status, 204);

test('A failed job is on the overview, and is retried with another input', async t => {
  await enqueue('i-1', '<b>people.xls');
  const page = await open(t, '/');
  await page.locator('.problems a', { hasText: 'The job contact-file has failed' }).click();
  await sees(page, '.details .error', '<b>people.xls is not a CSV file.');
  await sees(page, '.attempts td', '<b>people.xls is not a CSV file.');
  await sees(page, '.stack-trace', 'ImportContacts.RunAsync');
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

test('A job shows its progress and is cancelled', async t => {
  await enqueue('i-2', 'large.csv');
  const page = await open(t, '/jobs/contact-file/i-2');
  await sees(page, '.job-progress', '40% <i>Row 400 of 1,000');
  await sees(page, 'td', 'running');
  await page.screenshot({ path: `${output}/job-running.png` });
  await page.setViewportSize({ width: 390, height: 844 });
  await check(page);

  await page.getByRole('button', { name: 'Cancel…' }).click();
  await page.getByRole('button', { name: 'Cancel job' }).click();
  await sees(page, '.details .sentence', 'cancelled');
  await go(page, '/jobs?status=cancelled&name=contact-file');
  await sees(page, 'td', 'large.csv');
  await check(page);
  await page.screenshot({ path: `${output}/jobs-phone.png` });
});

test('A tag finds a job, whose row has its name and input, and which is run now', async t => {
  await enqueueLater('t-1', ['order:4711']);
  const page = await open(t, '/jobs', { width: 1300 });
  await page.locator('.job-tags a', { hasText: 'order:4711' }).click();
  await sees(page, '.choice button', 'Succeeded 0');
  await sees(page, 'td.job', /^contact-file\s*path: "<i>t-1.csv"$/);

  await page.keyboard.press('Control+k');
  await page.getByRole('combobox', { name: 'Search' }).fill('order:4711');
  await page.getByRole('option', { name: 'contact-file / t-1' }).click();
  await sees(page, '.details .properties', /Next attempt.* in 2\d h/);
  await page.getByRole('button', { name: 'Run now…' }).click();
  await page.getByRole('button', { name: 'Run now', exact: true }).click();
  await sees(page, '.details .sentence', 'succeeded');
});

test('A class is paused, shows its backlog, and is resumed', async t => {
  const page = await open(t, '/jobs', { width: 1300 });
  await page.getByRole('button', { name: 'Pause contact-file' }).click();
  await page.getByLabel('Reason').fill('<b>The disk is full.');
  await page.getByRole('button', { name: 'Pause', exact: true }).click();
  await sees(page, '.notification', 'The class is paused.');
  await enqueue('p-1', 'paused.csv');

  await sees(page, '.class-name', /paused.*<b>The disk is full/s);
  await sees(page, '.job-classes a[href*="due=true"]', /^1$/);
  await page.getByRole('img', { name: /^[1-9]\d* succeeded and 1 failed/ }).waitFor();
  await check(page);
  await go(page, '/');
  await page.locator('.problems a', { hasText: 'The jobs contact-file are paused' }).click();
  await page.setViewportSize({ width: 390, height: 844 });
  await page.getByRole('button', { name: 'Resume contact-file' }).waitFor();
  await check(page);

  await page.getByRole('button', { name: 'Resume contact-file' }).click();
  await page.getByRole('button', { name: 'Resume', exact: true }).click();
  await sees(page, 'tr', /paused.csv.*succeeded/s);
});

test('A class that is behind shows its backlog', async t => {
  const counts = { waiting: 84211, running: 2, retrying: 0, failed: 0, succeededPerMinute: [3, 4], failedPerMinute: [0, 0] };
  const items = [{ name: 'letter', ageSeconds: 7500, behind: true, ...counts }];
  const page = await open(t, '/jobs', { before: tab => respond(tab, 'job-classes', 200, { items }) });

  await sees(page, '.job-classes tr', /84,211\s*2 h 5 min/);
});

test('All jobs of a filter are cancelled, and those of all names only after a tick', async t => {
  for (const id of ['m-1', 'm-2']) await enqueueLater(id, ['newsletter']);
  await enqueueLater('m-3', []);
  const page = await open(t, '/jobs?status=scheduled');
  await page.getByRole('button', { name: 'Cancel all 3…' }).click();
  await page.getByRole('button', { name: 'Cancel all', exact: true }).click();
  await page.locator('dialog input[name="all"]:invalid').waitFor();
  await page.getByRole('button', { name: 'Close', exact: true }).click();

  await go(page, '/jobs?status=scheduled&tag=newsletter');
  await page.getByRole('button', { name: 'Cancel all 2…' }).click();
  await sees(page, 'dialog', 'all scheduled jobs with any name and the tag newsletter');
  await check(page);
  await page.getByRole('button', { name: 'Cancel all', exact: true }).click();

  await sees(page, '.choice button', 'Cancelled 2');
  assert.equal((await call('GET', '/v1/jobs/contact-file/m-3')).body.status, 'scheduled');
});

test('Closing the dialog stops an action on many jobs before its next page', async t => {
  let close;
  const closed = new Promise(resolve => {
    close = resolve;
  });
  let pages = 0;
  const before = async (/** @type {import('playwright-core').Page} */ tab) => {
    await respond(tab, 'jobs/count*', 200, { count: 500, byStatus: { scheduled: 500 } });
    await tab.route('**/v1/jobs/actions/cancel*', async route => {
      pages++;
      await closed;
      await route.fulfill({ json: { cancelled: 100, stopping: 0, notCancelled: [], nextCursor: 'next' } });
    });
  };
  const page = await open(t, '/jobs?status=scheduled&name=contact-file', { before });
  await page.getByRole('button', { name: 'Cancel all 500…' }).click();
  await page.getByRole('button', { name: 'Cancel all', exact: true }).click();

  await page.getByRole('button', { name: 'Close', exact: true }).click();
  await page.locator('dialog').waitFor({ state: 'detached' });
  close();

  await sees(page, '.notification', 'Stopped. Cancelled: 100.');
  assert.equal(pages, 1);
});
