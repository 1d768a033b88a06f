import { link } from '../lib/route.js';
import { duration, fullTime } from '../lib/time.js';
import { html } from '../lib/ui.js';
import { Json } from './json.js';
import { LockNote, SagaLink, childOf } from './saga-family.js';
import { stepsOf } from './saga-history.js';
import { StatusIcon } from './status.js';

const notes = { compensation: 'only when undone', pivot: 'point of no return', retriable: 'never undone', condition: 'condition' };

const noteOf = ({ class: stepClass, group, when, unless, parallelism, until, continueOn, optional, ...step }) => [
  when && `if ${when}`,
  unless && `unless ${unless}`,
  group && `in parallel: ${group}`,
  parallelism && 'for each item',
  childOf(step.do) && `starts ${childOf(step.do)}`,
  stepClass === 'hold' && (step.permits ? `holds 1 of ${step.permits} permits` : 'holds a lock'),
  step.lockTimeoutSeconds && `waits up to ${duration(step.lockTimeoutSeconds * 1000)}`,
  step.hasNothingToUndo && 'nothing to undo',
  step.anyOf?.join(' or '),
  step.computedTime && 'computed time',
  step.event && `emits ${step.event}`,
  step.failCode && `can fail with ${step.failCode}`,
  until && `until ${until}`,
  continueOn && `continues on ${continueOn.join(' or ')}`,
  optional && 'optional',
  notes[stepClass],
].filter(Boolean).join(', ');

/**
 * The steps whose locks the saga holds during a step, outermost first.
 * @param {{ name: string, hold?: string }[]} steps
 * @param {{ hold?: string }} [step]
 * @returns {string[]}
 */
const holdsOf = (steps, step) => step?.hold ? [...holdsOf(steps, steps.find(one => one.name === step.hold)), step.hold] : [];

/**
 * The lock of a step that takes one: as the saga has it now, or as it has had it.
 * @param {{ saga: { locks?: import('./saga-family.js').SagaLock[] }, name: string, result?: { lock: string, fencingToken: number } }} props
 */
function Lock({ saga, name, result }) {
  const lock = saga.locks?.find(one => one.step === name);
  if (lock) return html`<${LockNote} lock=${lock} />`;
  return result && html`<div class="lock-note soft">Had <a href=${link('locks', [result.lock])}>${result.lock}</a>${' '}
    <small>token ${result.fencingToken}</small></div>`;
}

/** @param {{ calls?: import('./saga-calls.js').Call[], name: string }} props */
function OpenChildren({ calls = [], name }) {
  const open = calls.filter(call => call.step === name && call.childId);
  return open.length > 0 && html`<div class="open-children">${open.map(call => html`
    <${SagaLink} key=${call.childId} definition=${childOf(call.kind)} id=${call.childId} />`)}</div>`;
}

/**
 * How far a loop is.
 * @param {{ total: number, done: number, undone: number }} items
 */
function progressOf({ total, done, undone }) {
  if (total === 0) return 'no items';
  const all = `${total} ${total === 1 ? 'item' : 'items'}`;
  return undone > 0 ? `${undone} of ${all} undone${done > 0 ? `, ${done} still done` : ''}` : `${done} of ${all} done`;
}

/**
 * The steps of a saga. A line goes down from step to step. If the saga is undone, a second line comes back up. What is still to come is
 * dotted. After the point of no return, nothing is undone.
 */
export function SagaSteps({ saga, plan, history }) {
  const steps = stepsOf(saga, plan, history);
  const isUndone = saga.direction === 'backward';
  return html`<table class=${isUndone ? 'steps' : 'steps one-way'}>
    <thead><tr><th><span class="hidden">Progress</span></th><th>Step</th><th>Result</th>
      ${isUndone ? html`<th class="w1">Undo</th>` : html`<td class="w1"></td>`}</tr></thead>
    <tbody>${steps.map((step, i) => html`<${Step} key=${step.name} saga=${saga} steps=${steps} index=${i} />`)}</tbody>
  </table>`;
}

function Step({ saga, steps, index: i }) {
  const step = steps[i];
  const isUndone = saga.direction === 'backward';
  const isOver = isUndone || saga.status === 'terminated';
  const reached = steps.findLastIndex(one => one.call);
  const isSkipped = step.status === 'skipped' && step.do;
  const rowClass = [
    step.class === 'pivot' && i < steps.length - 1 && 'pivot',
    (i > reached || isSkipped) && 'ahead',
    (step.when ?? step.unless) && 'branch',
    step.group && 'parallel',
    step.group && steps[i - 1]?.group !== step.group && 'first',
    step.group && steps[i + 1]?.group !== step.group && 'last',
    isUndone && i === reached && 'turn',
  ].filter(Boolean).join(' ');
  const isHold = step.class === 'hold';
  const own = saga.result?.[step.name];
  const result = step.class === 'condition' || isHold || step.anyOf ? null : own;
  const signalName = step.anyOf ? own : step.until;
  const signal = signalName ? saga.result?.[signalName] : undefined;
  const name = html`<div class="step-name">${step.name}${noteOf(step) && html`<small>${noteOf(step)}</small>`}</div>`;
  const holds = holdsOf(steps, step);
  const notRun = step.class === 'compensation' ? '' : isSkipped ? 'skipped' : isOver ? 'not run' : 'pending';
  return html`<tr class=${rowClass}>
    <td class="path">${pathLines(saga, steps, i)}</td>
    <th scope="row"><div class="holds">${holds.map(hold => html`
      <span key=${hold} class="held" title=${`Under the lock of ${hold}`}><span class="hidden">In ${hold}: </span></span>`)}
      ${name}</div></th>
    <td>${step.call ? html`<${Call} call=${step.call} />` : html`<span class="soft">${notRun}</span>`}
      ${isHold && html`<${Lock} saga=${saga} name=${step.name} result=${own} />`}
      <${OpenChildren} calls=${saga.calls} name=${step.name} />
      ${step.items && html`<div class="soft">${progressOf(step.items)}</div>`}
      ${result !== undefined && result !== null && html`<details class="result"><summary>Result</summary><${Json} value=${result} /></details>`}
      ${signal !== undefined && html`<details class="result"><summary>Signal ${signalName}</summary><${Json} value=${signal} /></details>`}
      ${step.undo && html`<div class="w0"><small>undo</small> <${Call} call=${step.undo} /></div>`}</td>
    <td class="w1">${step.undo && html`<${Call} call=${step.undo} />`}</td>
  </tr>`;
}

/** The two lines, each with a part above and below the icon of this step. */
function pathLines(saga, steps, i) {
  const isUndone = saga.direction === 'backward';
  const reached = steps.findLastIndex(one => one.call);
  const firstUndo = isUndone ? steps.findIndex(one => one.undo) : -1;
  const current = steps.findIndex(one => one.name === saga.step);
  const down = at => at <= reached ? 'done' : isUndone || saga.status === 'terminated' ? 'none' : 'pending';
  const up = at => firstUndo < 0 || at <= firstUndo || at > reached ? 'none' : current >= 0 && at <= current ? 'to-undo' : 'undone';
  const parts = line => `above-${i > 0 ? line(i) : 'none'} below-${i < steps.length - 1 ? line(i + 1) : 'none'}`;
  const { call, undo } = steps[i];
  const ahead = isUndone || steps[i].status === 'skipped' ? 'none' : 'pending';
  return html`<span class=${`down ${parts(down)}`}><${StatusIcon} status=${call?.status ?? ahead} /></span>
    <span class=${`up ${parts(up)}`}>${undo && html`<${StatusIcon} status=${undo.status} />`}</span>`;
}

function Call({ call: { status, text, took, attempt, attemptsMax, code, detail, at, item, why } }) {
  return html`<span class=${status === 'pending' ? 'soft' : undefined} title=${at && fullTime(at)}>${text}</span>
    ${item !== undefined && html` at <b>item ${item}</b>`}
    ${took !== undefined && html` <small>${duration(took)}</small>`}
    ${attempt > 1 && html` <small>attempt ${attempt}${attemptsMax ? ` of ${attemptsMax}` : ''}</small>`}
    ${code && html`<p class=${`code is-${status}`}><b>${code}</b> ${detail}</p>`}
    ${why && html`<p class="soft">${why}</p>`}`;
}
