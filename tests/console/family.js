import assert from 'node:assert/strict';
import test from 'node:test';
import { call, go, guardedUrl, open, output, sees } from './browser.js';
import { check } from './check.js';
import { openAs } from './sign-in.js';

const kitchen = 'kitchen-<b>roma';
const line = {
  input: {},
  steps: [
    { name: 'pan', hold: 'pan-{{id}}', steps: [{ name: 'choice', signal: {}, timeoutSeconds: 3600 }] },
  ],
};
const dish = (/** @type {string} */ id) => ({ saga: 'dish', id, input: {} });
const order = {
  input: { kitchen: 'string', dishes: 'array', seconds: 'number' },
  steps: [
    { name: 'answer', signals: { accepted: {}, rejected: {} }, timeoutSeconds: '{{input.seconds}}' },
    { name: 'no', when: { value: '{{results.rejected}}', notEquals: null }, then: [{ name: 'give-up', fail: 'rejected', detail: 'No.' }] },
    { name: 'tell', emit: 'order-accepted', body: {} },
    {
      name: 'kitchen',
      hold: '{{input.kitchen}}',
      permits: 1,
      steps: [
        { name: 'lines', forEach: '{{input.dishes}}', do: dish('{{id}}-{{index}}'), undo: dish('{{id}}-{{index}}-back') },
        { name: 'rest', delaySeconds: '{{input.seconds}}' },
      ],
    },
  ],
};

test('A saga shows its lock and its children, and a child its parent', async t => {
  for (const [name, definition] of Object.entries({ dish: line, dinner: order })) {
    const { status, body } = await call('PUT', `/v1/saga-definitions/${name}/versions/1`, definition);
    assert.equal(status, 201, JSON.stringify(body));
  }

  const input = { kitchen, dishes: ['pasta', 'pizza'], seconds: 3600 };
  for (const id of ['d-1', 'd-2']) await call('PUT', `/v1/sagas/dinner/${id}`, { input });
  const page = await open(t, '/sagas/dinner/d-1?prefix=d-');
  await sees(page, '.steps tr', /answer.*accepted or rejected, computed time.*waiting for one of its signals/s);
  await page.getByRole('button', { name: 'Signal accepted…' }).click();
  await page.getByLabel('Payload as JSON').fill('{}');
  await page.getByRole('button', { name: 'Send', exact: true }).click();

  await sees(page, '.steps tr', /answer.*got accepted/s);
  await sees(page, '.steps tr', /give-up.*can fail with rejected.*skipped/s);
  await sees(page, '.steps tr', /tell.*emits order-accepted.*emitted/s);
  await sees(page, '.steps tr', /kitchen.*Holds kitchen-<b>roma.*token/s);
  await sees(page, '.steps tr', /In kitchen.*lines.*starts dish.*waiting for its children.*d-1-0.*d-1-1/s);
  await call('POST', '/v1/sagas/dinner/d-2/signals/accepted', { payload: {} });
  await sees(page, '.list tr', /d-2.*awaits a lock/s);

  await sees(page, '.children li', /d-1-1.*awaits a signal/s);
  const { fencingToken } = (await call('GET', '/v1/sagas/dish/d-1-1')).body.locks[0];
  await call('DELETE', '/v1/locks/pan-d-1-1/holder', { reason: 'Burnt.' }, { 'If-Match': `"${fencingToken}"` });
  await sees(page, '.details .sentence', 'awaits a stuck child');
  await sees(page, '.children li:first-child', /d-1-1.*stuck/s);
  await check(page);
  await page.screenshot({ path: `${output}/family.png` });

  await page.locator('.children li a').first().click();
  await sees(page, '.origin', 'Child of dinner d-1, at lines, item 1');
  await sees(page, '.advice', 'takes the lock again');
  await page.screenshot({ path: `${output}/child.png` });

  if (guardedUrl) {
    // The name of a lock and the id of a parent can come from the input.
    const { page: operator } = await openAs(t, ['sagas:operate:*'], '/sagas/dinner/d-2');
    await sees(operator, '.lock-note', 'Waiting for the lock of kitchen');
    await go(operator, '/sagas/dish/d-1-0', guardedUrl);
    await sees(operator, '.lock-note', 'Holds the lock of pan');
    assert.equal(await operator.getByText('Child of').count(), 0);
  }

  await go(page, '/sagas/dinner/d-1');
  await page.getByRole('button', { name: 'Terminate…' }).click();
  await sees(page, 'dialog', /Children that run are terminated too.*It gives up kitchen-<b>roma at once/s);
  await page.screenshot({ path: `${output}/terminate-family.png` });
  for (const id of ['d-2', 'd-1']) await call('POST', `/v1/sagas/dinner/${id}/actions/terminate`, { reason: 'The test is over.' });
});
