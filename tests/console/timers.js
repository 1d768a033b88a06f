import assert from 'node:assert/strict';
import test from 'node:test';
import { call, go, open, output, sees } from './browser.js';

test('A schedule is run, paused and resumed, and a run that fails is on the overview', async t => {
  const to = { command: { type: 'stock', id: '<b>none', name: 'sell', body: { orderId: 'nobody' } } };
  const times = { cron: '0 2 29 2 1', dialect: 'actors', timeZone: 'Europe/Berlin', endsAt: '2099-01-01T00:00Z' };
  await call('PUT', '/v1/schedules/sell-out', { ...times, to });
  t.after(() => call('DELETE', '/v1/schedules/sell-out'));
  const page = await open(t, '/schedules/sell-out');
  await sees(page, '.details .sentence', 'sends sell to stock <b>none, at 0 2 29 2 1 (Europe/Berlin)');
  await sees(page, '.details li', 'At 02:00 on day 29 of the month, if that is Monday, in February (Europe/Berlin)');
  const act = async name => {
    await page.getByRole('button', { name: `${name}…` }).click();
    await page.getByRole('button', { name, exact: true }).click();
  };

  await act('Run now');
  await sees(page, '.details td', 'has reserved nothing of <b>none');
  await page.screenshot({ path: `${output}/schedule.png` });
  await go(page, '/');
  await page.locator('.problems a', { hasText: 'The last run of sell-out' }).click();
  await act('Pause');
  await sees(page, '.details .sentence', 'paused');
  await act('Resume');
  await sees(page, '.details h2', 'Next runs');
});

test('A schedule that no silo registers, and that a failing job holds back, says both and links to the job', async t => {
  const dueAt = '2027-01-05T02:00:00Z';
  const detail = "The job 'digest/<b>one' of an earlier run has failed in attempt 7 with 'call-failed', and holds back all later runs.";
  const runs = [
    { id: 'two', dueAt, status: 'skipped', saga: 'digest', missed: 0, code: 'earlier-run-fails', detail },
    { id: 'one', dueAt, status: 'done', saga: 'digest', missed: 0 },
  ];
  const json = { name: 'digest', status: 'active', orphaned: true, cron: '0 2 * * *', to: { job: { name: 'digest' } }, next: [], runs };
  const before = page => page.route('**/v1/schedules/digest', route => route.fulfill({ json }));
  const page = await open(t, '/schedules/digest', { before });

  await sees(page, '.details .sentence', 'not registered');
  await sees(page, '.details [role=alert]', 'delete it: actors schedule delete digest');
  await sees(page, '.details [role=alert]', detail);
  assert.match(await page.locator('.details td a').getAttribute('href'), /jobs\/digest\/one/);
  await page.screenshot({ path: `${output}/orphaned-schedule.png` });
});
