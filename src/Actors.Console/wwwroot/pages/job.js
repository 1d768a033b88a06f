import { ApiCall, Context, CopyButton, Properties } from '../components/controls.js';
import { Json } from '../components/json.js';
import { DetailsHeader, DetailsTable, NoDetails } from '../components/layout.js';
import { JobStatus } from '../components/status.js';
import { useData } from '../lib/data.js';
import { useObservable } from '../lib/observable.js';
import { useRefusal } from '../lib/rights.js';
import { encode, link } from '../lib/route.js';
import { Time, clock, duration } from '../lib/time.js';
import { html } from '../lib/ui.js';
import { JobActions } from './job-actions.js';

/**
 * @typedef {object} JobBody
 * @property {string} name
 * @property {string} id
 * @property {string} status
 * @property {number} version
 * @property {string} enqueuedAt
 * @property {string} [dueAt]
 * @property {string} [nextAttemptAt]
 * @property {string} [key]
 * @property {string} [nextRunAt]
 * @property {{ code: string, detail: string }} [error]
 * @property {{ percent: number, message?: string }} [progress]
 * @property {unknown} [input]
 * @property {string} [inputStart]
 * @property {string[]} [tags]
 */

/** @typedef {{ number: number, at: string, code: string, detail: string }} FailedAttempt */

const finalStatuses = ['succeeded', 'cancelled'];

/**
 * A job: how far it is, its data, and what an operator can do.
 * @param {{ name: string, id: string }} props
 */
export function Job({ name, id }) {
  const path = `/v1/jobs/${encode(name)}/${encode(id)}`;
  const view = useData(path, 1);
  const { data: job } = view;
  const refusal = useRefusal(`sagas:read:${name}/${id}`);
  if (!job) return html`<${NoDetails} kind=${`Job ${name}`} name=${id} view=${view} />`;
  const isFinal = finalStatuses.includes(job.status);
  const repeatsCancellation = job.cancellation && job.error?.code === 'cancelled';
  const time = (/** @type {string | undefined} */ at) => at && html`<${Time} at=${at} />`;
  const facts = {
    Key: job.key,
    Enqueued: time(job.enqueuedAt),
    Due: job.dueAt === job.enqueuedAt ? undefined : time(job.dueAt),
    'Failed attempts': job.attempts || undefined,
    'Next attempt': job.nextAttemptAt && html`<${NextAttempt} at=${job.nextAttemptAt} />`,
    'Next run of the key': time(job.nextRunAt),
    [isFinal ? 'Ended' : 'Failed']: isFinal || job.status === 'failed' ? time(job.updatedAt) : undefined,
  };
  return html`
    <${DetailsHeader} kind=${html`Job <a href=${link('jobs', [], { name })}>${name}</a>`} name=${id}
      status=${html`<${JobStatus} status=${job.status} />`}>${!isFinal && html`<${JobActions} path=${path} job=${job} />`}<//>
    ${job.tags && html`<p class="tags">${job.tags.map((/** @type {string} */ tag) => html`
      <a key=${tag} href=${link('jobs', [], { tag })}>${tag}</a>`)}</p>`}
    ${job.error && !repeatsCancellation && html`<p class=${`error is-${job.status === 'failed' ? 'attention' : 'waiting'}`}>
      <b>${job.error.code}</b> ${job.error.detail}</p>`}
    ${job.cancellation && html`<${Cancellation} ...${job.cancellation} />`}
    ${job.progress && html`<p class="job-progress"><progress aria-label="Progress" max="100" value=${job.progress.percent}></progress>
      <span>${job.progress.percent}% ${job.progress.message}</span></p>`}
    <${Properties} values=${facts} />
    ${job.purged && html`<p class="soft">This job was purged. Its input, context and error are gone.</p>`}
    ${refusal && html`<p class="soft">You may not read the data of this job. ${refusal}</p>`}
    <${Context} values=${job.context} />
    ${job.input !== undefined && html`<section class="block"><h2>Input</h2><${Json} value=${job.input} /></section>`}
    ${job.failedAttempts?.length > 0 && html`<${FailedAttempts} attempts=${job.failedAttempts} />`}
    ${job.stackTrace && html`<section class="block"><h2>Last stack trace</h2>
      <${CopyButton} text=${job.stackTrace} label="Copy the stack trace" />
      <pre class="stack-trace" tabindex="0" role="region" aria-label="Last stack trace">${job.stackTrace}</pre></section>`}
    <${ApiCall} path=${path} />`;
}

/** @param {{ at: string, by?: string, reason?: string }} props */
const Cancellation = ({ at, by, reason }) => html`<p class="error">Its cancellation was asked for at <${Time} at=${at} />
  ${by && html` by <b>${by}</b>`}${reason ? `: ${reason}` : '.'}</p>`;

/** @param {{ at: string }} props */
function NextAttempt({ at }) {
  const left = Date.parse(at) - useObservable(clock);
  return html`<${Time} at=${at} /> <span class="soft">${left >= 1000 ? `in ${duration(left)}` : 'is due'}</span>`;
}

/** @param {{ attempts: FailedAttempt[] }} props The oldest comes first. */
const FailedAttempts = ({ attempts }) => html`<section class="block"><h2>Last failed attempts</h2>
  <${DetailsTable} label="Last failed attempts" kind="attempts">
    <thead><tr><th>Attempt</th><th>Time</th><th>Error</th></tr></thead>
    <tbody>${attempts.toReversed().map(({ number, at, code, detail }) => html`<tr key=${`${at}/${number}`}>
      <td>${number}</td><td><${Time} at=${at} /></td><td><b>${code}</b> ${detail}</td></tr>`)}</tbody>
  <//></section>`;
