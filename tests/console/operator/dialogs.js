import assert from 'node:assert/strict';
import test from 'node:test';
import { credentials, go, guardedUrl, sees, url } from '../browser.js';
import { begin, confirmButton, visit } from './session.js';
import * as shop from './shop.js';

const { get, ok } = shop;

test('What was typed stays until it is discarded, and an untouched dialog closes with Esc or Back', async t => {
  await shop.acquire('typed');
  const page = await visit(t, '/locks');
  await page.getByRole('link', { name: 'typed' }).click();
  const dialog = await begin(page, 'lock-revoke');
  await page.keyboard.press('Escape');
  await dialog.waitFor({ state: 'detached' });
  await begin(page, 'lock-revoke');
  await page.goBack();
  await dialog.waitFor({ state: 'detached' });

  await page.goForward();
  await begin(page, 'lock-revoke');
  await dialog.getByLabel('Grace period').fill('600');
  await dialog.getByLabel('Reason').fill('   ');
  await dialog.click({ position: { x: 3, y: 3 } });
  await page.mouse.click(3, 3);
  for (const key of ['Escape', 'Escape', 'Control+k']) await page.keyboard.press(key);
  await confirmButton(dialog).click();

  await sees(page, 'dialog .problem', 'Enter the reason.');
  assert.equal(await dialog.getByLabel('Grace period').inputValue(), '600');
  await dialog.getByRole('button', { name: 'Discard' }).click();
  await sees(page, '.details h1', 'typed');
  assert.equal((await get('/v1/locks/typed')).holders[0].revocation, undefined);
});

test('A held Enter key does not open and confirm an action again', async t => {
  await shop.schedule('held');
  const page = await visit(t, '/schedules/held');
  await sees(page, '.details li', '12:00:00 Asia/Tokyo');
  await begin(page, 'schedule-run');

  await page.keyboard.down('Enter');
  await sees(page, '.notification', 'The run was requested.');
  for (let i = 0; i < 4; i++) await page.keyboard.down('Enter');
  await page.keyboard.up('Enter');

  assert.equal(await page.getByRole('dialog').count(), 0);
  assert.equal((await get('/v1/schedules/held')).runs.length, 1);
});

test('A lost answer is asked for again with the same values, and a new dialog is a new command', async t => {
  await shop.schedule('lost');
  const page = await visit(t, '/schedules/lost');
  const confirmAndLose = async () => {
    const dialog = await begin(page, 'schedule-run');
    await page.route('**/actions/run', route => route.fetch({ headers: { ...route.request().headers(), ...credentials } })
      .then(() => route.abort()), { times: 1 });
    await confirmButton(dialog).click();
    await sees(page, 'dialog .problem', 'It is unknown whether this was carried out.');
    return dialog;
  };
  const runs = async () => (await shop.until('/v1/schedules/lost', body => body.runs.every(run => run.status === 'done'))).runs.length;

  const dialog = await confirmAndLose();
  await dialog.locator('[inert] [name=reason]').evaluate(field => { field.value = 'Second try.'; });
  await confirmButton(dialog).click();
  await dialog.waitFor({ state: 'detached' });
  assert.equal(await runs(), 1);

  await (await confirmAndLose()).getByRole('button', { name: 'Close' }).click();
  assert.equal(await runs(), 2);
  await confirmButton(await begin(page, 'schedule-run')).click();
  await dialog.waitFor({ state: 'detached' });
  assert.equal(await runs(), 3);
});

test('After a conflict, an edit shows the other change and can be saved, with its members in their order', async t => {
  const address = `${url}/v1/entities/document/ordered`;
  const headers = { ...credentials, 'Content-Type': 'application/json' };
  await fetch(address, { method: 'PUT', headers, body: '{"by":"me","20":1,"3":{"9":0,"1":0}}' });
  const page = await visit(t, '/entities/document/ordered');
  const dialog = await begin(page, 'document-edit');
  const field = dialog.getByLabel('JSON');
  const edited = (await field.inputValue()).replace('"me"', '"me again"');
  await field.fill(edited.replace(',', ''));
  await confirmButton(dialog).click();
  await sees(page, 'dialog .problem', /not valid JSON.*line 3/s);
  await field.fill(edited);
  await ok('PATCH', '/v1/entities/document/ordered', { by: 'somebody else' });

  await confirmButton(dialog).dblclick();
  await sees(page, 'dialog .problem', /nothing was done.*somebody else/s);
  assert.equal((await get('/v1/entities/document/ordered')).state.by, 'somebody else');
  await confirmButton(dialog).click();

  await sees(page, '.notification', 'The document was saved');
  assert.match(await (await fetch(address, { headers })).text(), /\{"by":"me again","20":1,"3":\{"9":0,"1":0\}\}/);
});

test('Jobs that go on running are not reported as cancelled', async t => {
  const page = await visit(t, '/jobs?status=running&prefix=slow-');
  await Promise.all(['slow-1', 'slow-2'].map(id => shop.bill(id, 'slow', 'running')));

  await confirmButton(await begin(page, 'jobs-cancel')).click();

  await sees(page, 'dialog .outcome', 'Cancelled: 0. Asked to stop, and can still succeed: 2.');
});

test('The number of waiting jobs leads to those jobs, and not to later ones', async t => {
  await ok('POST', '/v1/job-classes/contact-file/actions/pause', {});
  t.after(() => ok('POST', '/v1/job-classes/contact-file/actions/resume', {}));
  await ok('PUT', '/v1/jobs/contact-file/now', { input: { path: 'now.csv' } });
  await ok('PUT', '/v1/jobs/contact-file/later', { input: { path: 'later.csv' }, delaySeconds: 172800 });
  const page = await visit(t, '/jobs?name=contact-file');
  await sees(page, 'tr', /later.csv.*due \d+ \w+/s);

  await page.locator('.job-classes a[href*="due=true"]').click();

  await page.locator('td.job', { hasText: 'later.csv' }).waitFor({ state: 'detached' });
  await sees(page, 'td.job', 'now.csv');
  await go(page, '/', guardedUrl);
  await sees(page, '[aria-label=Warnings] li', /contact-file.*paused/s);
});

test('A dead letter shows its data, and a paused subscription offers no retry', async t => {
  await shop.deadLetters('resting', 1);
  await ok('POST', '/v1/subscriptions/resting/actions/pause', {});
  const page = await visit(t, '/events/resting');

  await page.locator('.failed-events .result > summary').click();

  const { data } = (await get('/v1/subscriptions/resting')).failed[0];
  await sees(page, '.failed-events .json .key', Object.keys(data)[0]);
  await sees(page, '.refused', /Retry all.*Resume the subscription first/s);
});

test('A schedule whose jobs fail needs attention', async t => {
  await ok('PUT', '/v1/schedules/billing', { cron: '0 12 29 2 *', to: { job: { name: 'contact-file', input: { path: 'a.xls' } } } });
  await ok('POST', '/v1/schedules/billing/actions/run', {});
  const page = await visit(t, '/');

  await page.locator('[aria-label="Needs attention"] a[href$="schedules/billing"]').click();

  await sees(page, '.details .sentence', 'its runs fail');
  await sees(page, '.details td', 'failed');
});
