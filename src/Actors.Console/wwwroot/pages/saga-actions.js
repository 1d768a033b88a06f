import { JsonField } from '../components/action-fields.js';
import { Action } from '../components/action.js';
import { guard } from '../components/guarded.js';
import { CallList, adviceOnError } from '../components/saga-calls.js';
import { Consequences } from '../components/saga-family.js';
import { sagaStatus } from '../components/status.js';
import { useRefusal } from '../lib/rights.js';
import { encode } from '../lib/route.js';
import { html } from '../lib/ui.js';
import { InputField } from './job-actions.js';

/** @import { Confirmation } from '../components/action-dialog.js' */
/**
 * @typedef {import('../components/saga-calls.js').Saga & {
 *   version: number, input?: unknown, undo?: string[], nextAttemptAt?: string, waitsAfterRefusal?: boolean }} Saga
 */
/** @typedef {{ steps: { name: string, class?: string, do?: string, until?: string, anyOf?: string[] }[] } | undefined} Plan */
/** @typedef {Omit<Confirmation, 'run' | 'done'> & { done: string, body?: object }} Question */

/**
 * The step at which the saga waits for a signal or a time, if it does.
 * @type {(saga: Saga, plan: Plan) => unknown}
 */
export const waitsAt = (saga, plan) => plan?.steps.find(step => step.class === 'wait' && step.name === saga.step);

/**
 * The signals that the current step waits for, or that end its attempts.
 * @type {(saga: Saga, plan: Plan) => string[]}
 */
function signalsAt(saga, plan) {
  const step = plan?.steps.find(one => one.name === saga.step);
  const single = step?.do === 'signal' ? step.name : step?.until;
  return step?.anyOf ?? (single ? [single] : []);
}

/**
 * The actions on a saga that has not ended.
 * @param {{ path: string, saga: Saga, plan: Plan }} props
 */
export function SagaActions({ path, saga, plan }) {
  const steps = plan?.steps ?? [];
  const pivot = steps.findIndex(step => step.class === 'pivot');
  const isPastPivot = pivot >= 0 && steps.findIndex(step => step.name === saga.step) >= pivot;
  const isStuck = saga.status === 'stuck';
  const isStuckAtPivot = isStuck && pivot >= 0 && steps[pivot].name === saga.step;
  const isRestored = isStuck && saga.error?.code === 'restored';
  const isForward = saga.direction === 'forward';
  const canCompensate = isStuckAtPivot || (isRestored && isForward && !isPastPivot);
  const isPaused = saga.status === 'paused';
  const isDelayed = saga.nextAttemptAt && saga.status !== 'waiting' && !isPaused && !waitsAt(saga, plan);
  const signals = isForward && (isStuck || saga.status === 'running') ? signalsAt(saga, plan) : [];
  const cancelObstacle = (!isForward && 'It is being undone already.')
    || (isPastPivot && 'It has reached the point of no return.')
    || (isRestored && 'After a restore, retry or compensate it.');

  /** @type {(verb: string, question: Question) => () => Confirmation} */
  const ask = (verb, { body, ...question }) => () => {
    const ifUnchanged = guard(path, saga, describeNow);
    return {
      reason: 'required',
      ...question,
      run: ({ newKey, ...values }, { execute }) => ifUnchanged(precondition =>
        execute('POST', `${path}/actions/${verb}`, { ...values, newKey: newKey && true, ...body }, precondition)),
    };
  };

  /** @type {(name: string) => () => Confirmation} */
  const signal = name => () => ({
    title: `Send the signal ${name}`,
    text: html`<p>${waitsAt(saga, plan) ? 'The saga waits for this signal.' : `It ends the attempts of ${saga.step}.`}</p>`,
    fields: html`<${JsonField} name="payload" label="Payload as JSON" rows=${4} />`,
    run: (values, { execute }) => execute('POST', `${path}/signals/${encode(name)}`, values),
    button: 'Send',
    done: 'The signal was sent.',
  });

  const needs = `sagas:operate:${saga.definition}/${saga.id}`;
  const write = `sagas:write:${saga.definition}/${saga.id}`;
  const mayWrite = !useRefusal(write);
  const signalNeeds = (/** @type {string} */ name) => mayWrite ? write : `signals:write:${saga.definition}/${name}/${saga.id}`;
  const markNeeds = mayWrite || !isForward ? needs : write;
  const retry = ask('retry', retrying(saga));
  return html`
    ${signals.map(name => html`<${Action} name="saga-signal" key=${name} needs=${signalNeeds(name)} confirm=${signal(name)}
      class=${!isStuck && signals.length === 1 ? 'primary' : undefined}>${signals.length === 1 ? 'Signal…' : `Signal ${name}…`}<//>`)}
    ${isStuck && html`<${Action} name="saga-retry" needs=${needs} class="primary" confirm=${retry}>Retry…<//>`}
    ${isDelayed && html`<${Action} name="saga-retry-now" needs=${needs} confirm=${retry}>Retry now…<//>`}
    ${canCompensate && html`
      <${Action} name="saga-compensate" needs=${needs} confirm=${ask('compensate', compensating(saga, isStuckAtPivot))}>Compensate…<//>`}
    ${isPaused && html`<${Action} name="saga-resume" needs=${needs} class="primary" confirm=${ask('resume', resuming(saga))}>Resume…<//>`}
    ${isStuck || isPaused
      ? html`<${Action} name="saga-mark-done" needs=${markNeeds} confirm=${ask('mark-done', marking(saga))}>Mark as done…<//>`
      : html`<${Action} name="saga-pause" needs=${needs} confirm=${ask('pause', pausing(saga))}>Pause…<//>`}
    <${Action} name="saga-cancel" needs=${needs} obstacle=${cancelObstacle} confirm=${ask('cancel', cancelling(saga))}>Cancel…<//>
    <${Action} name="saga-terminate" needs=${needs} class="danger" confirm=${ask('terminate', terminating(saga))}>Terminate…<//>`;
}

/** @param {Saga} saga */
const describeNow = saga => html`Its status is now <b>${sagaStatus(saga).text}</b>${saga.step && html`, at <b>${saga.step}</b>`}.
  ${saga.error && ` Its error is ${saga.error.code}.`}${saga.undo && ` A cancellation would undo ${saga.undo.join(', ')}.`}`;

const retryText = 'The saga repeats this step and then continues. The step is not carried out twice. '
  + 'If the cause still exists, the step fails again.';

/** @type {(saga: Saga) => Question} */
function retrying(saga) {
  const stuckCode = saga.status === 'stuck' ? saga.error?.code : undefined;
  const isExpired = stuckCode === 'doubt-expired';
  return {
    title: `Retry ${saga.step}`,
    text: html`<p>${adviceOnError(saga) ?? retryText}</p>
      ${saga.waitsAfterRefusal && html`<p>The step was refused, so this uses one of the attempts that it has left.</p>`}`,
    fields: html`${saga.input !== undefined && html`<${InputField} input=${saga.input} />`}
      ${stuckCode && (saga.inDoubt || isExpired) && html`<${NotExecuted} saga=${saga} isRequired=${isExpired} />`}`,
    body: { afterRestore: stuckCode === 'restored' || undefined },
    reason: 'optional',
    button: 'Retry',
    done: 'The saga is retried.',
  };
}

/**
 * Ends a doubt, so it is never ticked in advance.
 * @param {{ saga: Saga, isRequired: boolean }} props
 */
const NotExecuted = ({ saga, isRequired }) => html`<${CallList} saga=${saga} />
  <label class="check"><input type="checkbox" name="notExecuted" value=${saga.step} required=${isRequired} />
    ${(saga.calls ?? []).filter(call => call.inDoubt).length > 1
      ? 'None of these calls was executed'
      : 'This call was not executed'}</label>
  ${saga.error?.code?.startsWith('http-5') && html`<label class="check"><input type="checkbox" name="newKey" />
    Send it with a new key, because the service repeats a stored error</label>`}`;

/** @type {(saga: Saga) => Question} */
const pausing = ({ id }) => ({
  title: `Pause ${id}`,
  text: html`<p>The saga does nothing more until you resume it.</p>`,
  button: 'Pause',
  done: 'The saga is paused.',
});

/** @type {(saga: Saga) => Question} */
const resuming = ({ id }) => ({
  title: `Resume ${id}`,
  text: html`<p>The saga continues.</p>`,
  reason: 'optional',
  button: 'Resume',
  done: 'The saga continues.',
});

/** @type {(saga: Saga) => Question} */
function marking({ step, items, direction }) {
  const part = items ? 'item' : 'step';
  const isForward = direction === 'forward';
  return {
    title: items ? `Mark item ${items.current} of ${step} as done` : `Mark ${step} as done`,
    text: isForward
      ? html`<p>The saga continues as if this ${part} was carried out. Do this if you have done it yourself.</p>`
      : html`<p>The saga continues as if this ${part} was undone. Do this if you have done it yourself, or if it is not needed.</p>`,
    fields: isForward && html`<${JsonField} name="result" label="Result as JSON, if later steps need it" rows=${3} isOptional />`,
    body: { step, item: items?.current },
    button: 'Mark as done',
    done: `The ${part} is marked as done.`,
  };
}

/** @type {(saga: Saga) => Question} */
const cancelling = saga => ({
  title: `Cancel ${saga.id}`,
  text: html`<p>${saga.undo ? html`These steps are undone: <b>${saga.undo.join(', ')}</b>.` : 'There is nothing to undo yet.'}</p>
    <${Consequences} saga=${saga} isCancelled />`,
  button: 'Cancel saga',
  done: 'The saga is being undone.',
});

/** @type {(saga: Saga, isStuckAtPivot: boolean) => Question} */
const compensating = (saga, isStuckAtPivot) => ({
  title: `Compensate ${saga.id}`,
  text: html`${isStuckAtPivot
    ? html`<p>The steps before <b>${saga.step}</b> are undone. That step itself cannot be undone,
      ${' '}so first make sure that it was not carried out.</p>`
    : html`<p>The saga undoes its steps. First make sure that it did not pass its point of no return in the time that was lost.</p>`}
    <${CallList} saga=${saga} />`,
  button: 'Compensate',
  isDangerous: true,
  done: 'The saga is being undone.',
});

/** @type {(saga: Saga) => Question} */
const terminating = saga => ({
  title: `Terminate ${saga.id}`,
  text: html`<p>The saga ends as it is. Nothing is undone, and the remaining steps are not carried out.</p>
    <${Consequences} saga=${saga} />`,
  button: 'Terminate',
  isDangerous: true,
  done: 'The saga was terminated.',
});
