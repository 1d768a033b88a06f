import assert from 'node:assert/strict';
import { posix } from 'node:path';
import test from 'node:test';
import { go, guardedUrl, sees } from '../browser.js';
import { actions, reason } from './actions.js';
import { begin, confirmButton, visit } from './session.js';
import { filesWith, sources } from './sources.js';

test('Every action of the console is in the table of this test', () => {
  const names = sources.flatMap(([, text]) => [...text.matchAll(/<\$\{Action\}(?: name="([^"]+)")?/g)].map(match => match[1]));
  assert.deepEqual(names.sort(), Object.keys(actions).sort());
});

test('A page can change something only through an action', () => {
  assert.deepEqual(filesWith(/from '.*\/execute\.js'/), ['components/action-dialog.js']);
  assert.deepEqual(filesWith(/confirmAction\(/), ['components/action-dialog.js', 'components/action.js', 'components/session.js']);

  // The purge only counts.
  assert.deepEqual(filesWith(/request\((?!'GET')/), ['components/session.js', 'lib/api.js', 'lib/execute.js', 'pages/purge-actions.js']);
});

test('No scripts import each other in a circle', () => {
  const importsOf = ([file, text]) => [...text.matchAll(/^import .*'(.+)';/gm)].map(match => posix.join(posix.dirname(file), match[1]));
  const left = new Map(sources.map(source => [source[0], importsOf(source)]));
  const findLeaf = () => [...left.keys()].find(file => !left.get(file).some(other => left.has(other)));
  for (let leaf = findLeaf(); leaf; leaf = findLeaf()) left.delete(leaf);
  assert.deepEqual([...left.keys()], []);
});

test('A double click carries each action out once, with what was typed', async t => {
  // Some states take seconds to arise, so all are arranged at once.
  const arranged = await Promise.allSettled(Object.values(actions).map(action => action.arrange?.()));
  const page = await visit(t, '/');
  const sent = [];
  const note = request => request.method() !== 'GET' && sent.push(request);
  page.on('request', note);

  for (const [i, [name, action]] of Object.entries(actions).entries()) {
    await t.test(name, async () => {
      assert.ifError(arranged[i].reason);
      await action.prepare?.();
      await go(page, action.address, guardedUrl);
      const dialog = await begin(page, name, action.row ? page.locator('.details :is(tr, li)', { hasText: action.row }) : page);
      try {
        await action.fill?.(dialog);
        const hasReason = await dialog.getByLabel('Reason').count() > 0;
        if (hasReason) await dialog.getByLabel('Reason').fill(` ${reason} `);
        const noted = await action.meanwhile?.();
        sent.length = 0;

        await confirmButton(dialog).dblclick();

        await dialog.locator('[aria-disabled=true]').waitFor({ state: 'detached' });
        assert.deepEqual(await page.locator('dialog .problem').allInnerTexts(), []);
        await sees(page, '.notification, dialog .outcome', action.says);
        await action.effect(page, noted);
        assert.equal(sent.length, action.requests ?? 1);
        if (hasReason) assert.equal(sent[0].postDataJSON().reason, reason);
      } finally {
        if (await dialog.isVisible()) await dialog.locator('footer [type=button]').click();
      }
    });
  }

  page.off('request', note);
});
