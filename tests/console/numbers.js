import assert from 'node:assert/strict';
import test from 'node:test';
import { call, go, open, sees, url } from './browser.js';

const numbers = ['3544790567247868102', '-9223372036854775808', '0.1234567890123456789012', '9.50', '1e400', '-0'];
const typed = '18446744073709551615';
const stored = async id => (await fetch(`${url}/v1/entities/document/${id}`)).text();
const headers = { 'Content-Type': 'application/json' };
const put = (id, body) => fetch(`${url}/v1/entities/document/${id}`, { method: 'PUT', headers, body });

test('Long numbers are shown, edited and merged as they were written', async t => {
  await put('numbers', `{"customerId":${numbers[0]},"all":[${numbers}],"text":"a \\" 12345678901234567890","note":"old"}`);
  const page = await open(t, '/entities/document/numbers');
  await sees(page, '.json', 'customerId');
  assert.deepEqual(await page.locator('.json .value.number').allTextContents(), [numbers[0], ...numbers]);
  await sees(page, '.json-preview', numbers[0]);

  await page.getByRole('button', { name: 'Edit…' }).click();
  const field = page.locator('textarea[name=json]');
  await field.fill((await field.inputValue()).replace('"old"', `"new", "typed": ${typed}`));
  await page.getByRole('button', { name: 'Save' }).click();
  await sees(page, '.json', typed);
  const expected = `{"customerId":${numbers[0]},"all":[${numbers}],"text":"a \\" 12345678901234567890","note":"new","typed":${typed}}`;
  assert.ok((await stored('numbers')).includes(expected), await stored('numbers'));

  // Both are the same double.
  await page.getByRole('button', { name: 'Merge…' }).click();
  await field.fill('{"customerId": 3544790567247868103}');
  await page.getByRole('button', { name: 'Merge', exact: true }).click();
  await sees(page, '.versions li', '3544790567247868103');
  assert.deepEqual(await page.locator('.versions li').first().locator('.change b').allTextContents(), ['3544790567247868103']);
});

test('A long number in a command, its reply and its event keeps its digits', async t => {
  const page = await open(t, '/entities/counter/long');
  await call('POST', '/v1/entities/counter/long/commands/add', { amount: 1 });
  await page.getByRole('button', { name: 'Send a command…' }).click();
  await page.locator('dialog select').selectOption('add');
  await page.locator('dialog textarea:enabled').fill('{"amount": 9007199254740994}');
  await page.getByRole('button', { name: 'Send', exact: true }).click();
  await sees(page, 'dialog .json', '9007199254740995');
  await go(page, '/events');
  await sees(page, '.json-preview', '9007199254740995');
});

test('The newest saga comes first', async t => {
  for (const id of ['newest-b', 'newest-c', 'newest-a']) await call('PUT', `/v1/sagas/trip/${id}`, { input: { total: 1800 } });
  const page = await open(t, '/sagas?prefix=newest-');
  await sees(page, 'td .row', 'newest-a');
  assert.deepEqual(await page.locator('td .row').allTextContents(), ['newest-atrip', 'newest-ctrip', 'newest-btrip']);
});

test('A member that is typed twice is refused', async t => {
  await put('twice', '{"a":0}');
  const page = await open(t, '/entities/document/twice');
  await page.getByRole('button', { name: 'Edit…' }).click();
  await page.locator('textarea[name=json]').fill('{"a":1,"a":2}');
  await page.getByRole('button', { name: 'Save' }).click();
  await sees(page, 'dialog', 'The member "a" is there twice.');
  assert.ok((await stored('twice')).includes('{"a":0}'));
});
