import { Action } from '../components/action.js';
import { ApiCall } from '../components/controls.js';
import { RecordEvents } from '../components/history.js';
import { DetailsHeader, DetailsTable, NoDetails } from '../components/layout.js';
import { Status, jobStatuses, sagaStatus } from '../components/status.js';
import { useData } from '../lib/data.js';
import { encode, link } from '../lib/route.js';
import { Time, duration, zonedTime } from '../lib/time.js';
import { html } from '../lib/ui.js';

/** @import { Confirmation } from '../components/action-dialog.js' */
/**
 * @typedef {object} Run
 * @property {string} id
 * @property {string} dueAt
 * @property {'pending' | 'done' | 'skipped' | 'failed' | 'waiting'} status
 * @property {string} [saga]
 * @property {string} [outcome] The status of the job or saga that it has started.
 * @property {number} missed
 * @property {string} [code]
 * @property {string} [detail]
 */

/**
 * @typedef {object} ScheduleBody
 * @property {string} name
 * @property {'active' | 'paused' | 'ended'} status
 * @property {string} [reason]
 * @property {string} [meaning]
 * @property {string} [warning]
 * @property {boolean} [orphaned]
 * @property {boolean} [failing]
 * @property {string} [startsAt]
 * @property {string} [endsAt]
 * @property {string} [cron]
 * @property {string} [timeZone]
 * @property {number} [intervalSeconds]
 * @property {boolean} [catchUp]
 * @property {string[]} [tags]
 * @property {{ job?: { name: string }, saga?: { definition: string }, command?: { type: string, id: string, name: string } }} to
 * @property {string[]} next
 * @property {Run[]} runs
 */

const runIcons = { pending: 'waiting', done: 'done', skipped: 'stopped', failed: 'attention', waiting: 'waiting' };
const problems = { pending: 'retrying', done: 'active', skipped: 'last run skipped', failed: 'last run failed', waiting: 'behind' };

/**
 * Returns a schedule's icon and text.
 * @param {ScheduleBody} schedule
 */
export function scheduleStatus({ status, warning, orphaned, failing, runs: [last] }) {
  if (status === 'paused') return { status: orphaned ? 'attention' : 'stopped', text: orphaned ? 'paused, not registered' : 'paused' };
  if (orphaned) return { status: 'attention', text: 'not registered' };
  if (last?.code === 'earlier-run-fails') return { status: 'attention', text: 'blocked by a failing run' };
  if (last?.code) return { status: 'attention', text: problems[last.status] };
  if (failing) return { status: 'attention', text: 'its runs fail' };
  if (warning) return { status: 'attention', text: 'check its times' };
  return status === 'ended' ? { status: 'done', text: 'ended' } : { status: 'active', text: 'active' };
}

/** @param {ScheduleBody} schedule */
export function timesOf({ cron, timeZone = 'UTC', intervalSeconds = 0 }) {
  if (cron) return `${cron} (${timeZone})`;

  // Longer durations are rounded.
  const isExact = intervalSeconds % 60 === 0 && intervalSeconds < 36000;
  return `every ${isExact ? duration(intervalSeconds * 1000) : `${intervalSeconds.toLocaleString('en')} s`}`;
}

/** @param {ScheduleBody} schedule */
function targetOf({ to: { job, saga, command } }) {
  if (job) return `enqueues ${job.name}`;
  return saga ? `starts ${saga.definition}` : `sends ${command?.name} to ${command?.type} ${command?.id}`;
}

/**
 * A schedule with its next and last runs.
 * @param {{ name: string }} props
 */
export function Schedule({ name }) {
  const path = `/v1/schedules/${encode(name)}`;
  const view = useData(path, 2);
  const { data } = view;
  if (!data) return html`<${NoDetails} kind="Schedule" name=${name} view=${view} />`;
  const schedule = /** @type {ScheduleBody} */ (data);
  const { status, text } = scheduleStatus(schedule);
  const sentence = html`<${Status} status=${status}><b>${text}</b><//>${schedule.reason ? `: ${schedule.reason}` : '.'}
    ${` It ${targetOf(schedule)}, ${schedule.cron ? 'at ' : ''}${timesOf(schedule)}.`}`;
  return html`
    <${DetailsHeader} kind="Schedule" name=${name} status=${sentence}><${Actions} schedule=${schedule} path=${path} /><//>
    ${schedule.orphaned && html`<p class="problem" role="alert">No running silo registers this schedule any more, so it does not run.
      ${' If you have removed its AddSchedule, delete it: '}<code>actors schedule delete ${name}</code></p>`}
    ${schedule.runs[0]?.code === 'earlier-run-fails' && html`<p class="problem" role="alert">${schedule.runs[0].detail
      ?? 'An earlier run keeps failing, and holds back all later runs.'}</p>`}
    ${schedule.warning && html`<p class="problem" role="alert">${schedule.warning}</p>`}
    ${!!schedule.tags?.length && html`<p class="soft">Tags: ${schedule.tags.join(', ')}</p>`}
    ${schedule.meaning && html`<${When} schedule=${schedule} />`}
    ${schedule.next.length > 0 && html`<section class="block"><h2>Next runs</h2>
      <ul class="recent">${schedule.next.map(at => html`
        <li key=${at}>${zonedTime(at, schedule.timeZone ?? 'UTC')} <small>your time: <${Time} at=${at} /></small></li>`)}</ul></section>`}
    ${schedule.runs.length > 0 && html`<section class="block"><h2>Last runs</h2><${DetailsTable} label="Last runs">
      <thead><tr><th>Due</th><th>Status</th><th>Details</th></tr></thead>
      <tbody>${schedule.runs.map(run => html`<${RunRow} key=${run.id} run=${run} job=${schedule.to.job?.name} />`)}</tbody><//></section>`}
    <${RecordEvents} kind="schedule" name=${name} />
    <${ApiCall} path=${path} />`;
}

/** @param {{ schedule: ScheduleBody }} props */
function When({ schedule: { meaning, startsAt, endsAt, catchUp } }) {
  return html`<section class="block"><h2>When</h2>
    <ul class="recent">
      <li>${meaning}</li>
      ${startsAt && html`<li>Start: <${Time} at=${startsAt} /></li>`}
      ${endsAt && html`<li>End: <${Time} at=${endsAt} /></li>`}
      ${catchUp && html`<li>Missed occurrences are made up.</li>`}
    </ul></section>`;
}

/** @param {{ schedule: ScheduleBody, path: string }} props */
function Actions({ schedule: { name, status }, path }) {
  const needs = `schedules:operate:${name}`;

  /** @type {(verb: string, button: string, text: string, done: Confirmation['done']) => () => Confirmation} */
  const ask = (verb, button, text, done) => () => ({
    title: `${button}: ${name}`,
    text: html`<p>${text}</p>`,
    button,
    reason: 'optional',
    run: (values, { execute }) => execute('POST', `${path}/actions/${verb}`, values),
    done,
  });
  const run = ask('run', 'Run now', 'It runs once. Its next runs stay as they are.', describeRun);
  const resume = ask('resume', 'Resume', 'It continues with its next occurrence.', 'The schedule continues.');
  const pause = ask('pause', 'Pause', 'Occurrences during the pause are left out.', 'The schedule is paused.');
  return html`
    <${Action} name="schedule-run" needs=${needs} confirm=${run}>Run now…<//>
    ${status === 'paused'
      ? html`<${Action} name="schedule-resume" needs=${needs} confirm=${resume}>Resume…<//>`
      : html`<${Action} name="schedule-pause" needs=${needs} confirm=${pause}>Pause…<//>`}`;
}

/** @param {ScheduleBody} schedule */
const describeRun = ({ runs: [last] }) => last?.code
  ? `The run was not done: ${last.detail ?? last.code}`
  : 'The run was requested. Last runs shows what becomes of it.';

/**
 * A run's icon and text. One that has started a job or a saga is only as good as that.
 * @param {Run} run
 */
function runStatus({ status, saga, outcome }) {
  if (!saga || status !== 'done') return { status: runIcons[status], text: status };
  if (!outcome) return { status: 'none', text: 'started' };
  return { status: /** @type {Record<string, string>} */ (jobStatuses)[outcome] ?? sagaStatus({ status: outcome }).status, text: outcome };
}

/** @param {{ run: Run, job?: string }} props */
function RunRow({ run, job }) {
  const { id, dueAt, status, saga, missed, code, detail } = run;
  const shown = runStatus(run);
  const section = saga === job ? 'jobs' : 'sagas';
  const isStarted = saga && status === 'done';
  const notes = [detail ?? code, missed > 0 && `It stands for ${missed.toLocaleString('en')} missed before it.`].filter(Boolean).join(' ');
  return html`<tr>
    <td class="soft"><${Time} at=${dueAt} /></td>
    <td><${Status} status=${shown.status}>${shown.text}<//></td>
    <td class="cut rest" title=${notes}>${isStarted && html`<a href=${link(section, [saga, id])}>${id}</a> `}${notes}</td>
  </tr>`;
}
