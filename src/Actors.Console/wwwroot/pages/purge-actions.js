import { Action } from '../components/action.js';
import { request } from '../lib/api.js';
import { link, navigate, query } from '../lib/route.js';
import { html } from '../lib/ui.js';
import { countOf, formatCount } from '../lib/words.js';

/** @import { Confirmation } from '../components/action-dialog.js' */

const limits = 'This cannot be undone. Backups and copies in other entities are not changed. '
  + 'The reason is kept, so leave out personal data.';

/**
 * @param {string} path
 * @param {string} title
 * @param {string} text What is erased.
 * @returns {Confirmation}
 */
const purging = (path, title, text) => ({
  title,
  text: html`<p>${text}</p><p>${limits}</p>`,
  button: 'Purge',
  isDangerous: true,
  reason: 'required',
  run: (values, { execute }) => execute('POST', path, values),
  done: 'The purge is complete.',
});

/** @param {{ type: string, id: string, path: string }} props */
export function PurgeEntity({ type, id, path }) {
  const text = 'The entity is erased, with the contents of its events, receipts and dead letters.';
  const purge = purging(`${path}/purge`, `Purge ${id}`, text);

  /** @type {Confirmation['run']} */
  const run = async (values, tools) => {
    const answer = await purge.run(values, tools);
    if (!answer.problem) navigate(link('entities', [], { type }));
    return answer;
  };
  return html`<${Action} name="entity-purge" needs=${`entities:purge:${type}/${id}`} class="danger"
    confirm=${() => ({ ...purge, run })}>Purge…<//>`;
}

/** @param {{ definition: string, id: string, path: string }} props */
export function PurgeSaga({ definition, id, path }) {
  const text = 'Its input, results, history and tags are erased, with the contents of its events and receipts.';
  return html`<${Action} name="saga-purge" needs=${`sagas:purge:${definition}/${id}`} class="danger"
    confirm=${() => purging(`${path}/purge`, `Purge ${id}`, text)}>Purge…<//>`;
}

/**
 * Purges the sagas of a tag that have ended when the dialog opens.
 * @param {{ tag: string, definition?: string }} props
 */
export function PurgeTaggedSagas({ tag, definition }) {
  const pathOf = (/** @type {object} */ more) => `/v1/sagas/purge${query({ tag, definition, ...more })}`;
  const confirm = async () => {
    const headers = { 'Content-Type': 'application/json' };
    const { data, problem } = await request('POST', pathOf({ dryRun: true }), { headers, body: { reason: 'Count' }, seconds: 60 });
    if (problem) return { problem };
    const title = `Purge ${countOf(data.purged, 'saga or job', 'sagas and jobs')} with the tag ${tag}`;
    const which = definition ? `of ${definition} ` : '';
    const text = `All ended sagas and jobs ${which}with this tag are erased, whatever else the list filters by.`;
    return { ...purging(pathOf({ asOf: data.asOf }), title, text), done: report, result: () => null };
  };
  return html`<${Action} name="sagas-purge" needs=${`sagas:purge:${definition ? `${definition}/` : ''}*`} class="danger"
    confirm=${confirm}>Purge tag…<//>`;
}

/** @param {{ purged: number, unfinished: number }} result */
const report = ({ purged, unfinished }) => unfinished === 0
  ? `Purged: ${formatCount(purged)}.`
  : `Purged: ${formatCount(purged)}. Left alone because they had not ended when you were asked: ${formatCount(unfinished)}.`;
