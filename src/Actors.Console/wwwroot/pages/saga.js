import { confirmAction } from '../components/action-dialog.js';
import { ActionButton, ApiCall, Context, CopyButton } from '../components/controls.js';
import { Loading } from '../components/feedback.js';
import { Json } from '../components/json.js';
import { DetailsHeader, DetailsTable, NoDetails } from '../components/layout.js';
import { RecentEvents } from '../components/recent-events.js';
import { CallList, SagaCalls, adviceOnError } from '../components/saga-calls.js';
import { Consequences, LockNote, ParentNote, SagaChildren } from '../components/saga-family.js';
import { SagaSteps } from '../components/saga-steps.js';
import { Status, sagaStatus } from '../components/status.js';
import { execute, useData } from '../lib/data.js';
import { readTypedJson, writeJson } from '../lib/json.js';
import { useRefusal } from '../lib/rights.js';
import { encode, link, navigate } from '../lib/route.js';
import { Since, Time, duration } from '../lib/time.js';
import { html, useEffect } from '../lib/ui.js';
import { PurgeSaga } from './purge-actions.js';

const invalid = Symbol('invalid');
const text = value => writeJson(value, 2);
const parse = json => {
  try {
    return readTypedJson(json);
  } catch {
    return invalid;
  }
};

const finalStatuses = ['completed', 'compensated', 'terminated'];

/** A saga: its steps, its data, and what an operator can do. */
export function Saga({ definition, id }) {
  const path = `/v1/sagas/${encode(definition)}/${encode(id)}`;
  const { data: saga, problem } = useData(path, 2);
  const refusal = useRefusal(`sagas:read:${definition}/${id}`);
  const history = useData(refusal ? null : `${path}/history`, 2).data?.items;
  const planned = useData(`${path}/plan`, 2);
  const isJob = Boolean(saga?.jobStatus);

  // Locks, schedules and events know a job only by its saga, and link to this page.
  useEffect(() => {
    if (isJob) navigate(link('jobs', [definition, id]), { replace: true });
  }, [isJob]);
  if (isJob) return html`<${Loading} />`;
  if (!saga) return html`<${NoDetails} kind=${`Saga ${definition}`} name=${id} problem=${problem} />`;
  const { status, text: statusText } = sagaStatus(saga);
  const isFinal = finalStatuses.includes(saga.status);
  const plan = planned.data ?? (planned.problem && history && planFrom(history, saga.step));
  return html`
    <${DetailsHeader} kind=${html`Saga <a href=${link('sagas', [], { definition })}>${definition}</a>`} name=${id} status=${html`
      <${Status} status=${status}><b>${statusText}</b><//>${saga.step && html` at <b>${placeOf(saga)}</b>`}
      ${' '}${isFinal ? html`after ${duration(Date.parse(saga.updatedAt) - Date.parse(saga.startedAt))}, <${Since} at=${saga.updatedAt} suffix=" ago" />` : html`for <${Since} at=${saga.updatedAt} />`}
      ${saga.nextAttemptAt && html`. ${waitsAt(saga, plan) ? 'Waits until' : 'Next attempt at'} <${Time} at=${saga.nextAttemptAt} />`}${signalNote(saga)}${saga.deadlineAt && html`. Deadline: <${Time} at=${saga.deadlineAt} />`}`}>
      ${!isFinal && html`<${Actions} path=${path} saga=${saga} plan=${plan} />`}
      ${isFinal && !saga.purged && html`<${PurgeSaga} definition=${definition} id=${id} path=${path} />`}
    <//>
    <${ParentNote} parent=${saga.parent} />
    <${Origin} saga=${saga} />
    ${saga.purged && html`<p class="soft">This saga was purged. Its input, results and steps are gone.</p>`}
    ${saga.error && html`<p class=${`error is-${status}`}><b>${saga.error.code}</b> ${saga.error.detail}</p>`}
    ${adviceOnError(saga) && html`<p class="advice">${adviceOnError(saga)}</p>`}
    ${saga.error?.code === 'child-stuck' && html`<${SagaChildren} saga=${saga} />`}
    <${SagaCalls} saga=${saga} />
    ${refusal && saga.locks?.map(lock => html`<${LockNote} key=${lock.step} lock=${lock} />`)}
    ${planned.problem?.status === 404 && !saga.purged && html`<p class="soft">This version of the server does not have the saga's definition, so later steps are not shown.</p>`}
    ${refusal ? html`<p class="soft">You may not read the steps and data of this saga. ${refusal}</p>` : !saga.purged && html`
      ${plan && history ? html`<${SagaSteps} saga=${saga} plan=${plan} history=${history} />` : html`<${Loading} />`}
      <${Context} values=${saga.context} />
      ${saga.input !== undefined && html`<section class="block"><h2>Input</h2><${Json} value=${saga.input} /></section>`}`}
    ${saga.error?.code !== 'child-stuck' && html`<${SagaChildren} saga=${saga} />`}
    ${history && html`<${History} items=${history} />`}
    <${RecentEvents} kind=${`saga/${definition}`} name=${id} onlyByCallers />
    <${ApiCall} path=${path} /><${ApiCall} path=${`${path}/history`} /><${ApiCall} path=${`${path}/plan`} />`;
}

const Origin = ({ saga: { startedAt, startedBy, traceId, tags = [] } }) => html`
  <p class="origin soft">Started at <${Time} at=${startedAt} />${startedBy && html` by <b>${startedBy}</b>`}</p>
  ${traceId && html`<p class="origin trace soft">Trace <code>${traceId}</code>
    <${CopyButton} text=${traceId} label="Copy the trace id" /></p>`}
  ${tags.length > 0 && html`<p class="tags">${tags.map(tag => html`<a key=${tag} href=${link('sagas', [], { tag })}>${tag}</a>`)}</p>`}`;

/**
 * The signal that would end the retries of the current step.
 * @param {{ waitsFor?: string, awaitedSignal?: string }} saga
 */
const signalNote = ({ waitsFor, awaitedSignal }) => waitsFor === 'retry' && awaitedSignal
  && html`, unless the signal <b>${awaitedSignal}</b> arrives`;

/** The current step, and in a loop its current item. */
const placeOf = ({ step, items }) => items?.current === undefined ? step : `${step}, item ${items.current}`;

/** The step at which the saga waits for a signal or a time, if it does. */
const waitsAt = (saga, plan) => plan?.steps.find(step => step.class === 'wait' && step.name === saga.step);

/**
 * The signals that the current step waits for, or that end its attempts.
 * @returns {string[]}
 */
function signalsAt(saga, plan) {
  const step = plan?.steps.find(one => one.name === saga.step);
  return step?.anyOf ?? [step?.do === 'signal' ? step.name : step?.until].filter(Boolean);
}

/** The steps that are known from the history, for a saga whose definition the server does not have. */
const planFrom = (history, step) => ({
  steps: [...new Set([...history.map(entry => entry.step), step])].filter(Boolean).map(name => ({ name, do: name })),
});

const History = ({ items }) => html`<details class="block"><summary><h2>History</h2> <small>${items.length}</small></summary>
  <${DetailsTable} label="History">
    <thead><tr><th>Time</th><th>Step</th><th>Outcome</th><th class="number">Attempt</th><th class="w1">Error</th></tr></thead>
    <tbody>${items.map((entry, i) => html`<tr key=${i}>
      <td class="soft"><${Time} at=${entry.at} /></td><td>${entry.step}${entry.item !== undefined && `, item ${entry.item}`}</td><td>${entry.op} ${entry.outcome}${entry.by && ` by ${entry.by}`}</td><td class="number">${entry.attempt || ''}</td>
      <td class="w1 soft">${[entry.code, entry.detail].filter(Boolean).join(': ')}</td></tr>`)}</tbody>
  <//>
</details>`;

const retryText = 'The saga repeats this step and then continues. The step is not carried out twice. '
  + 'If the cause still exists, the step fails again.';

/** Ends a doubt, so it is never ticked in advance. */
const NotExecuted = ({ saga, isRequired }) => html`<${CallList} saga=${saga} />
  <label class="check"><input type="checkbox" name="notExecuted" value=${saga.step} required=${isRequired} />
    ${saga.calls?.filter(call => call.inDoubt).length > 1 ? 'None of these calls was executed' : 'This call was not executed'}</label>
  ${saga.error?.code?.startsWith('http-5') && html`<label class="check"><input type="checkbox" name="newKey" />
    Send it with a new key, because the service repeats a stored error</label>`}`;

function Actions({ path, saga, plan }) {
  const indexOf = find => plan?.steps.findIndex(find) ?? -1;
  const pivot = indexOf(step => step.class === 'pivot');
  const isPastPivot = pivot >= 0 && indexOf(step => step.name === saga.step) >= pivot;
  const isStuckAtPivot = saga.status === 'stuck' && plan?.steps[pivot]?.name === saga.step;
  const stuckCode = saga.status === 'stuck' ? saga.error?.code : undefined;
  const isRestored = stuckCode === 'restored';
  const isExpired = stuckCode === 'doubt-expired';
  const canCompensate = isStuckAtPivot || (isRestored && saga.direction === 'forward' && !isPastPivot);
  const isDelayed = saga.nextAttemptAt && saga.status !== 'waiting' && !waitsAt(saga, plan);
  const canContinue = ['stuck', 'paused'].includes(saga.status);
  const signals = saga.direction === 'forward' ? signalsAt(saga, plan) : [];
  const part = saga.items ? 'item' : 'step';
  const confirm = (action, options) => () => confirmAction({
    reason: 'required',
    ...options,
    run: async ({ reason, input, result, notExecuted, newKey }) => {
      const edited = input && input !== text(saga.input) ? parse(input) : undefined;
      const given = result ? parse(result) : undefined;
      if (edited === invalid || given === invalid) return { problem: { title: 'This is not valid JSON.' } };
      const values = { reason: reason || undefined, input: edited, result: given, notExecuted, newKey: newKey && true, ...options.body };
      return execute('POST', `${path}/actions/${action}`, values, { 'If-Match': `"${saga.version}"` });
    },
  });
  const retry = confirm('retry', {
    title: `Retry ${saga.step}`,
    text: html`<p>${adviceOnError(saga) ?? retryText}</p>
      ${saga.waitsAfterRefusal && html`<p>The step was refused, so this uses one of the attempts that it has left.</p>`}`,
    fields: html`
      ${saga.input !== undefined && html`<label>Input${' '}
        <textarea name="input" rows="6" spellcheck="false">${text(saga.input)}</textarea></label>`}
      ${stuckCode && (saga.inDoubt || isExpired) && html`<${NotExecuted} saga=${saga} isRequired=${isExpired} />`}`,
    body: { afterRestore: isRestored || undefined },
    reason: 'optional',
    button: 'Retry',
    done: 'The saga is retried.',
  });
  const pause = confirm('pause', {
    title: `Pause ${saga.id}`,
    text: html`<p>The saga does nothing more until you resume it.</p>`,
    button: 'Pause',
    done: 'The saga is paused.',
  });
  const resume = confirm('resume', { title: `Resume ${saga.id}`, text: html`<p>The saga continues.</p>`, reason: 'optional', button: 'Resume', done: 'The saga continues.' });
  const markDone = confirm('mark-done', {
    title: saga.items ? `Mark item ${saga.items.current} of ${saga.step} as done` : `Mark ${saga.step} as done`,
    text: html`<p>The saga continues as if this ${part} was ${saga.direction === 'backward' ? 'undone' : 'carried out'}. Do this if you have done it yourself${saga.direction === 'backward' ? ', or if it is not needed' : ''}.</p>`,
    fields: saga.direction === 'forward' && html`<label>Result as JSON, if later steps need it <textarea name="result" rows="3" spellcheck="false"></textarea></label>`,
    body: { step: saga.step, item: saga.items?.current },
    button: 'Mark as done',
    done: 'The saga continues.',
  });
  const signal = (/** @type {string} */ signalName) => () => confirmAction({
    title: `Send the signal ${signalName}`,
    text: html`<p>${waitsAt(saga, plan) ? 'The saga waits for this signal.' : `It ends the attempts of ${saga.step}.`}</p>`,
    fields: html`<label>Payload as JSON <textarea name="payload" rows="4" spellcheck="false" required autofocus></textarea></label>`,
    run: async ({ payload }) => parse(payload) === invalid ? { problem: { title: 'This is not valid JSON.' } }
      : execute('POST', `${path}/signals/${encode(signalName)}`, { payload: parse(payload) }),
    button: 'Send',
    done: 'The signal was sent.',
  });
  const cancel = confirm('cancel', {
    title: `Cancel ${saga.id}`,
    text: html`<p>${saga.undo ? html`These steps are undone: <b>${saga.undo.join(', ')}</b>.` : 'There is nothing to undo yet.'}</p>
      <${Consequences} saga=${saga} isCancelled />`,
    button: 'Cancel saga',
    done: 'The saga is being undone.',
  });
  const compensate = confirm('compensate', {
    title: `Compensate ${saga.id}`,
    text: html`${isStuckAtPivot
      ? html`<p>The steps before <b>${saga.step}</b> are undone. That step itself cannot be undone,
        so first make sure that it was not carried out.</p>`
      : html`<p>The saga undoes its steps. First make sure that it did not pass its point of no return in the time that was lost.</p>`}
      <${CallList} saga=${saga} />`,
    button: 'Compensate',
    isDangerous: true,
    done: 'The saga is being undone.',
  });
  const terminate = confirm('terminate', {
    title: `Terminate ${saga.id}`,
    text: html`<p>The saga ends as it is. Nothing is undone, and the remaining steps are not carried out.</p>
      <${Consequences} saga=${saga} />`,
    button: 'Terminate',
    isDangerous: true,
    done: 'The saga was terminated.',
  });
  const needs = `sagas:operate:${saga.definition}/${saga.id}`;
  const write = `sagas:write:${saga.definition}/${saga.id}`;
  const mayWrite = !useRefusal(write);
  const signalNeeds = (/** @type {string} */ name) => mayWrite ? write : `signals:write:${saga.definition}/${name}/${saga.id}`;
  const markNeeds = mayWrite || saga.direction === 'backward' ? needs : write;
  return html`
    ${['running', 'stuck'].includes(saga.status) && signals.map(name => html`<${ActionButton} key=${name}
      needs=${signalNeeds(name)} class=${saga.status === 'running' && signals.length === 1 ? 'primary' : undefined}
      onClick=${signal(name)}>${signals.length === 1 ? 'Signal…' : `Signal ${name}…`}<//>`)}
    ${saga.status === 'stuck' && html`<${ActionButton} needs=${needs} class="primary" onClick=${retry}>Retry…<//>`}
    ${isDelayed && html`<${ActionButton} needs=${needs} onClick=${retry}>Retry now…<//>`}
    ${canCompensate && html`<${ActionButton} needs=${needs} onClick=${compensate}>Compensate…<//>`}
    ${saga.status === 'paused' && html`<${ActionButton} needs=${needs} class="primary" onClick=${resume}>Resume…<//>`}
    ${canContinue ? html`<${ActionButton} needs=${markNeeds} onClick=${markDone}>Mark as done…<//>` : html`<${ActionButton} needs=${needs} onClick=${pause}>Pause…<//>`}
    <${ActionButton} needs=${needs} disabled=${isPastPivot || isRestored || saga.direction === 'backward'}
      title=${isPastPivot ? 'The saga has reached the point of no return.' : undefined} onClick=${cancel}>Cancel…<//>
    <${ActionButton} needs=${needs} class="danger" onClick=${terminate}>Terminate…<//>`;
}
