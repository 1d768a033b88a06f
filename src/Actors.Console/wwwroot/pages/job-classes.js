import { Action } from '../components/action.js';
import { Problem } from '../components/feedback.js';
import { Status } from '../components/status.js';
import { useData } from '../lib/data.js';
import { encode, link } from '../lib/route.js';
import { Since, duration } from '../lib/time.js';
import { html, useState } from '../lib/ui.js';
import { formatCount as format } from '../lib/words.js';

/**
 * @typedef {object} JobClass
 * @property {string} name
 * @property {number} waiting
 * @property {number} [later]
 * @property {number} running
 * @property {number} retrying
 * @property {number} failed
 * @property {number} [ageSeconds]
 * @property {boolean} [behind]
 * @property {number[]} succeededPerMinute
 * @property {number[]} failedPerMinute
 * @property {{ since: string, by?: string, reason?: string }} [pause]
 */

const shownMax = 8;
const minutes = 60;
const chartHeight = 20;

const sum = (/** @type {number[]} */ counts) => counts.reduce((total, count) => total + count, 0);

/** A short wait is ordinary, and must not make the rows change places. */
const needsLook = (/** @type {JobClass} */ jobs) => Boolean(jobs.pause) || jobs.failed > 0 || (jobs.ageSeconds ?? 0) > 60;

/**
 * Returns the classes of jobs that the caller may see.
 * @returns {{ classes: JobClass[], problem?: any }}
 */
export function useJobClasses() {
  const { data, problem } = useData('/v1/job-classes', 2);
  return { classes: data?.items ?? [], problem };
}

/**
 * Whether the cluster keeps up with each class.
 * @param {{ name?: string }} props With a name, only that class.
 */
export function JobClasses({ name }) {
  const { classes, problem } = useJobClasses();
  const [showsAll, setShowsAll] = useState(false);

  // A class has no numbers for a caller who may see only some of its jobs.
  const matching = classes.filter(jobs => jobs.succeededPerMinute && (!name || jobs.name === name));
  const ordered = [...matching.filter(needsLook), ...matching.filter(jobs => !needsLook(jobs))];
  const shown = showsAll ? ordered : ordered.slice(0, shownMax);
  return html`
    <${Problem} problem=${problem} />
    ${shown.length > 0 && html`<div class="scroll job-classes"><table aria-label="Classes">
      <thead><tr><th>Class</th><th class="number" title="Their time has come, and they have not begun">Waiting</th>
        <th class="number" title="How long the oldest waiting job has been due">Oldest</th><th class="w1 number">Running</th>
        <th class="w3 number" title="They wait for their time, or for that of their next attempt">Later</th>
        <th class="w3 number">Retrying</th><th class="number">Failed</th><th class="w2">Last hour</th>
        <th class="w3 number" title="Succeeded in the last full minute">Per minute</th>
        <th class=${name ? '' : 'w1'}><span class="hidden">Actions</span></th></tr></thead>
      <tbody>${shown.map(jobs => html`<${Row} key=${jobs.name} jobs=${jobs} isAlone=${Boolean(name)} />`)}</tbody></table></div>`}
    ${ordered.length > shown.length && html`<button type="button" class="more" onClick=${() => setShowsAll(true)}>
      Show all ${ordered.length} classes</button>`}`;
}

/** @param {{ jobs: JobClass, isAlone: boolean }} props */
function Row({ jobs, isAlone }) {
  const { name, pause } = jobs;
  const count = (/** @type {number} */ value, /** @type {object} */ filter) => value > 0
    ? html`<a href=${link('jobs', [], { name, ...filter })}>${format(value)}</a>`
    : html`<span class="soft">0</span>`;
  const age = jobs.ageSeconds === undefined ? '' : duration(jobs.ageSeconds * 1000);
  const failed = count(jobs.failed, { status: 'failed' });
  const needs = `sagas:operate:${name}/*`;
  const lastMinute = jobs.succeededPerMinute.at(-2);
  return html`<tr>
    <td class="class-name"><a href=${link('jobs', [], { name })}>${name}</a>
      ${pause && html`<p><${Status} status="waiting">paused<//> <small><${Since} at=${pause.since} suffix=" ago" />
        ${pause.by && ` by ${pause.by}`}${pause.reason && `: ${pause.reason}`}</small></p>`}</td>
    <td class="number">${count(jobs.waiting, { due: 'true' })}</td>
    <td class="number">${jobs.behind ? html`<${Status} status="attention">${age}<//>` : age}</td>
    <td class="w1 number">${count(jobs.running, { status: 'running' })}</td>
    <td class="w3 number">${jobs.later === undefined ? '' : count(jobs.later, { due: 'false' })}</td>
    <td class="w3 number">${count(jobs.retrying, { status: 'retrying' })}</td>
    <td class="number">${jobs.failed > 0 ? html`<${Status} status="attention">${failed}<//>` : failed}</td>
    <td class="w2"><${Rate} succeeded=${jobs.succeededPerMinute} failed=${jobs.failedPerMinute} /></td>
    <td class="w3 number">${lastMinute === undefined ? '' : format(lastMinute)}</td>
    <td class=${isAlone ? 'number' : 'w1 number'}>${pause
      ? html`<${Action} name="job-class-resume" needs=${needs} aria-label=${`Resume ${name}`} confirm=${() => resume(jobs)}>Resume…<//>`
      : html`<${Action} name="job-class-pause" needs=${needs} aria-label=${`Pause ${name}`} confirm=${() => askToPause(jobs)}
        >Pause…<//>`}</td>
  </tr>`;
}

/**
 * A bar for each minute, with the failed jobs on top. The line below them is dotted where no silo has counted.
 * @param {{ succeeded: number[], failed: number[] }} props
 */
function Rate({ succeeded, failed }) {
  const peak = Math.max(0, ...succeeded.map((count, i) => count + failed[i]));
  const heightOf = (/** @type {number} */ count) => count === 0 ? 0 : Math.max(1, count / peak * (chartHeight - 2));
  const first = minutes - succeeded.length;
  const bars = (/** @type {number[]} */ counts, /** @type {number[]} */ below) => counts
    .map((count, i) => `M${first + i + 0.5} ${chartHeight - 1 - heightOf(below[i] ?? 0)}v${-heightOf(count)}`).join('');
  const period = succeeded.length === 1 ? 'this minute' : `the last ${succeeded.length} minutes`;
  const label = `${format(sum(succeeded))} succeeded and ${format(sum(failed))} failed in ${period}, at most ${format(peak)} a minute`;
  return html`<svg class="rate" role="img" viewBox=${`0 0 ${minutes} ${chartHeight}`} preserveAspectRatio="none"><title>${label}</title>
    <path class="uncounted" d=${`M0 ${chartHeight - 0.5}H${first}`} />
    <path class="counted" d=${`M${first} ${chartHeight - 0.5}H${minutes}`} />
    <path class="succeeded" d=${bars(succeeded, [])} /><path class="failed" d=${bars(failed, succeeded)} /></svg>`;
}

/** @type {(name: string, verb: string) => import('../components/action-dialog.js').Confirmation['run']} */
const act = (name, verb) => (values, { execute }) => execute('POST', `/v1/job-classes/${encode(name)}/actions/${verb}`, values);

const askToPause = (/** @type {JobClass} */ { name }) => ({
  title: `Pause ${name}`,
  text: html`<p>No job of this class begins until you resume it. Attempts that have begun go on, and new jobs wait.</p>`,
  reason: 'optional',
  reasonPlace: 'Shown with the pause',
  button: 'Pause',
  run: act(name, 'pause'),
  done: 'The class is paused.',
});

const resume = (/** @type {JobClass} */ { name, waiting }) => ({
  title: `Resume ${name}`,
  text: html`<p>Its jobs begin as fast as its limits allow. Waiting now: ${format(waiting)}.</p>`,
  reason: 'optional',
  button: 'Resume',
  run: act(name, 'resume'),
  done: 'The class is resumed.',
});
