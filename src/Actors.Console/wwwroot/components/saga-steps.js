import { duration, fullTime } from '../lib/time.js';
import { html } from '../lib/ui.js';
import { Json } from './json.js';
import { stepsOf } from './saga-history.js';
import { StatusIcon } from './status.js';

const notes = { compensation: 'only when undone', pivot: 'point of no return', retriable: 'never undone', condition: 'condition' };

const noteOf = ({ class: stepClass, group, when, unless, parallelism, until, continueOn, optional }) => [
  when && `if ${when}`,
  unless && `unless ${unless}`,
  group && `in parallel: ${group}`,
  parallelism && 'for each item',
  until && `until ${until}`,
  continueOn && `continues on ${continueOn.join(' or ')}`,
  optional && 'optional',
  notes[stepClass],
].filter(Boolean).join(', ');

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
  const result = step.class === 'condition' ? null : saga.result?.[step.name];
  const signal = step.until && saga.result?.[step.until];
  const notRun = step.class === 'compensation' ? '' : isSkipped ? 'skipped' : isOver ? 'not run' : 'pending';
  return html`<tr class=${rowClass}>
    <td class="path">${pathLines(saga, steps, i)}</td>
    <th scope="row">${step.name}${noteOf(step) && html`<small>${noteOf(step)}</small>`}</th>
    <td>${step.call ? html`<${Call} call=${step.call} />` : html`<span class="soft">${notRun}</span>`}
      ${step.items && html`<div class="soft">${progressOf(step.items)}</div>`}
      ${result !== undefined && result !== null && html`<details class="result"><summary>Result</summary><${Json} value=${result} /></details>`}
      ${signal !== undefined && html`<details class="result"><summary>Signal ${step.until}</summary><${Json} value=${signal} /></details>`}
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
