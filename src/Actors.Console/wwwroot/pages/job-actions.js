import { JsonField } from '../components/action-fields.js';
import { Action } from '../components/action.js';
import { confirmBulk, total } from '../components/bulk.js';
import { guard } from '../components/guarded.js';
import { useObservable } from '../lib/observable.js';
import { Time, clock } from '../lib/time.js';
import { html } from '../lib/ui.js';
import { countOf, formatCount, listOf } from '../lib/words.js';

/** @import { Confirmation } from '../components/action-dialog.js' */
/** @import { JobBody } from './job.js' */
/** @typedef {{ status: string, name?: string, prefix?: string, code?: string, tag?: string, due?: string }} Filter */
/** @typedef {{ id: string, detail: string }} Unchanged */

const unfinished = ['scheduled', 'running', 'retrying', 'failed'];

/**
 * The actions on one job that has not ended.
 * @param {{ path: string, job: JobBody }} props
 */
export function JobActions({ path, job }) {
  const waitsForTime = useObservable(clock, now => Date.parse(job.nextAttemptAt ?? '') > now);
  const isFailed = job.status === 'failed';

  /** @type {(verb: string) => Confirmation['run']} */
  const send = verb => {
    const ifUnchanged = guard(path, job, now => `Its status is now ${now.status}. ${now.error?.detail ?? ''}`);
    return (values, { execute }) => ifUnchanged(precondition => execute('POST', `${path}/actions/${verb}`, values, precondition));
  };
  const retry = () => ({
    title: isFailed ? `Retry ${job.id}` : `Run ${job.id} now`,
    text: html`<p>The job runs as soon as its limits allow, and gets all its attempts again.</p>
      ${job.error?.code === 'restored' && html`<p>It may have run in the time that a restore has lost. Check that first.</p>`}`,
    fields: isFailed && job.input !== undefined && html`<${InputField} input=${job.input} />`,
    reason: 'optional',
    button: isFailed ? 'Retry' : 'Run now',
    run: send('retry'),
    done: 'The job runs as soon as its limits allow.',
  });
  const cancel = () => ({
    title: `Cancel ${job.id}`,
    text: html`<p>The job is not tried again. If it runs, it is asked to stop, and can still succeed. Nothing is undone.</p>
      ${job.key && html`<p>A next run that waits behind it for the key <b>${job.key}</b> is dropped too.
        ${job.nextRunAt && html`${' '}One is due at <${Time} at=${job.nextRunAt} />.`}</p>`}`,
    reason: 'optional',
    button: 'Cancel job',
    isDangerous: true,
    run: send('cancel'),
    done: (/** @type {JobBody} */ after) => after.status === 'cancelled'
      ? 'The job is cancelled.'
      : 'The job was asked to stop. It can still succeed.',
  });
  const needs = `sagas:operate:${job.name}/${job.id}`;
  return html`
    ${isFailed && html`<${Action} name="job-retry" needs=${needs} class="primary" confirm=${retry}>Retry…<//>`}
    ${waitsForTime && html`<${Action} name="job-run-now" needs=${needs} confirm=${retry}>Run now…<//>`}
    <${Action} name="job-cancel" needs=${needs} confirm=${cancel}>Cancel…<//>`;
}

/**
 * The input of a job or a saga that is retried.
 * @param {{ input: unknown }} props
 */
export const InputField = ({ input }) => html`<${JsonField} name="input" label="Input" value=${input} isOptional />
  ${JSON.stringify(input).includes('"***"') && html`<small>A secret that you leave as *** is kept.</small>`}`;

/**
 * The actions on all jobs that match a filter, also those that the list does not show.
 * @param {{ filter: Filter, count?: number }} props
 */
export function BulkActions({ filter, count = 0 }) {
  const { status, name, prefix = '' } = filter;
  const areUnfinished = status ? unfinished.includes(status) : Boolean(filter.due);
  if (count < 2 || !areUnfinished) return null;
  const needs = `sagas:operate:${name ? `${name}/${prefix}` : ''}*`;
  const all = `all ${formatCount(count)}`;
  const retry = () => retryAll(filter);
  return html`<div class="end bulk">
    ${status === 'failed' && html`<${Action} name="jobs-retry" needs=${needs} confirm=${retry}>Retry ${all}…<//>`}
    ${status === 'retrying' && html`<${Action} name="jobs-run-now" needs=${needs} confirm=${retry}>Run ${all} now…<//>`}
    <${Action} name="jobs-cancel" needs=${needs} confirm=${() => cancelAll(filter)}>Cancel ${all}…<//></div>`;
}

/** @param {Filter} filter */
function describe({ status, name, prefix, code, tag, due }) {
  const conditions = [
    name ? `the name ${name}` : 'any name',
    prefix && `an id that begins with ${prefix}`,
    code && `the error ${code}`,
    tag && `the tag ${tag}`,
    due && `a time that ${due === 'true' ? 'has come' : 'is still to come'}`,
  ].filter(Boolean);
  return html`<p>This is for all <b>${status || 'waiting'}</b> jobs with <b>${listOf(conditions.map(String))}</b>.
    ${' '}Jobs that match only after this count are left alone.</p>`;
}

/**
 * @param {string} what
 * @param {Unchanged[]} jobs
 */
const describeUnchanged = (what, jobs) => jobs.length > 0
  && `Not ${what}: ${formatCount(jobs.length)}. One is ${jobs[0].id}. ${jobs[0].detail}`;

/** @param {Filter} filter */
const retryAll = filter => confirmBulk({
  list: '/v1/jobs',
  verb: 'retry',
  filter,
  ask: count => ({
    title: `Retry ${countOf(count, 'job')}`,
    text: html`${describe(filter)}<p>Each job runs again, and gets all its attempts again. If the cause still exists, it fails again.</p>`,
    reason: 'optional',
    button: 'Retry all',
  }),
  body: ({ reason }) => ({ reason }),
  report: (/** @type {{ retried: number, notRetried: Unchanged[] }[]} */ pages) => {
    const retried = total(pages, page => page.retried);
    const unchanged = pages.flatMap(page => page.notRetried);
    const sentences = [`Retried: ${formatCount(retried)}.`, describeUnchanged('retried', unchanged)];
    return { text: sentences.filter(Boolean).join(' '), handled: retried + unchanged.length };
  },
});

/** @param {Filter} filter */
function cancelAll(filter) {
  const isFiltered = Boolean(filter.name || filter.prefix || filter.code || filter.tag);
  return confirmBulk({
    list: '/v1/jobs',
    verb: 'cancel',
    filter,
    ask: count => ({
      title: `Cancel ${countOf(count, 'job')}`,
      text: html`${describe(filter)}<p>They are not tried again, and that cannot be undone. A job that runs is asked to stop.</p>`,
      fields: !isFiltered && html`<label class="check"><input type="checkbox" name="all" required /> Cancel the jobs of all names</label>`,
      reason: 'optional',
      button: 'Cancel all',
      isDangerous: true,
    }),
    body: ({ reason, all }) => ({ reason, all: all && true }),
    report: (/** @type {{ cancelled: number, stopping: number, notCancelled: Unchanged[] }[]} */ pages) => {
      const cancelled = total(pages, page => page.cancelled);
      const stopping = total(pages, page => page.stopping);
      const unchanged = pages.flatMap(page => page.notCancelled);
      const sentences = [
        `Cancelled: ${formatCount(cancelled)}.`,
        stopping > 0 && `Asked to stop, and can still succeed: ${formatCount(stopping)}.`,
        describeUnchanged('cancelled', unchanged),
      ];
      return { text: sentences.filter(Boolean).join(' '), handled: cancelled + stopping + unchanged.length };
    },
  });
}
