import { confirmAction } from '../components/action-dialog.js';
import { ActionButton } from '../components/controls.js';
import { notify } from '../components/feedback.js';
import { execute } from '../lib/data.js';
import { query } from '../lib/route.js';
import { html } from '../lib/ui.js';

/** @typedef {{ status: string, name?: string, prefix?: string, code?: string, tag?: string }} Filter */

const unfinished = ['scheduled', 'running', 'retrying', 'failed'];

/**
 * The actions on all jobs that match a filter, also those that the list does not show.
 * @param {{ filter: Filter, count?: number }} props
 */
export function BulkActions({ filter, count = 0 }) {
  const { status, name, prefix = '' } = filter;
  if (count < 2 || !unfinished.includes(status)) return null;
  const needs = `sagas:operate:${name ? `${name}/${prefix}` : ''}*`;
  const all = `all ${count.toLocaleString('en')}`;
  const retry = () => retryAll(count, filter);
  return html`<div class="end bulk">
    ${status === 'failed' && html`<${ActionButton} needs=${needs} onClick=${retry}>Retry ${all}…<//>`}
    ${status === 'retrying' && html`<${ActionButton} needs=${needs} onClick=${retry}>Run ${all} now…<//>`}
    <${ActionButton} needs=${needs} onClick=${() => cancelAll(count, filter)}>Cancel ${all}…<//></div>`;
}

/** @param {Filter} filter */
function describe({ status, name, prefix, code, tag }) {
  const conditions = [
    name ? `the name ${name}` : 'any name',
    prefix && `an id that begins with ${prefix}`,
    code && `the error ${code}`,
    tag && `the tag ${tag}`,
  ].filter(Boolean);
  return html`<p>This is for all <b>${status}</b> jobs with <b>${new Intl.ListFormat('en-GB').format(conditions.map(String))}</b>.</p>`;
}

const retryAll = (/** @type {number} */ count, /** @type {Filter} */ filter) => confirmAction({
  title: `Retry ${count.toLocaleString('en')} jobs`,
  text: html`${describe(filter)}<p>Each job runs again, and gets all its attempts again. If the cause still exists, it fails again.</p>`,
  reason: 'optional',
  button: 'Retry all',
  run: ({ reason }, closed) => actOnAll('retry', filter, { reason: reason || undefined }, closed),
  done: 'All jobs are retried.',
});

function cancelAll(/** @type {number} */ count, /** @type {Filter} */ filter) {
  const isFiltered = Boolean(filter.name || filter.prefix || filter.code || filter.tag);
  confirmAction({
    title: `Cancel ${count.toLocaleString('en')} jobs`,
    text: html`${describe(filter)}<p>They are not tried again, and that cannot be undone. A job that runs is asked to stop.</p>`,
    fields: !isFiltered && html`<label class="check"><input type="checkbox" name="all" required /> Cancel the jobs of all names</label>`,
    reason: 'optional',
    button: 'Cancel all',
    isDangerous: true,
    run: ({ reason, all }, closed) => actOnAll('cancel', filter, { reason: reason || undefined, all: all && true }, closed),
    done: 'All jobs are cancelled.',
  });
}

/**
 * Sends an action page by page.
 * @param {'retry' | 'cancel'} verb
 * @param {Filter} filter
 * @param {object} body
 * @param {AbortSignal} closed Stops before the next page.
 */
async function actOnAll(verb, filter, body, closed) {
  const [done, notDone] = verb === 'retry' ? ['retried', 'notRetried'] : ['cancelled', 'notCancelled'];
  const left = [];
  let changed = 0;
  let cursor;
  do {
    const { data, problem } = await execute('POST', `/v1/jobs/actions/${verb}${query({ ...filter, cursor })}`, body);
    if (problem) return { problem };
    cursor = data.nextCursor;
    changed += data[done];
    left.push(...data[notDone]);
    if (cursor) notify(`Jobs ${done} so far: ${changed.toLocaleString('en')}. Close the dialog to stop.`);
  } while (cursor && !closed.aborted);

  if (cursor) return { problem: { title: `Stopped. Jobs ${done}: ${changed.toLocaleString('en')}.` } };
  if (left.length === 0) return {};
  return { problem: { title: `Jobs that were not ${done}: ${left.length}.`, detail: `One is ${left[0].id}. ${left[0].detail}` } };
}
