import { useRefusal } from '../lib/rights.js';
import { link } from '../lib/route.js';
import { html } from '../lib/ui.js';
import { CopyButton } from './controls.js';
import { SagaLink, childOf } from './saga-family.js';
import { Status } from './status.js';

/**
 * @typedef {object} Call
 * @property {string} step
 * @property {number} [item]
 * @property {boolean} undo
 * @property {boolean} inDoubt
 * @property {string} kind
 * @property {string} [method]
 * @property {string} [url]
 * @property {string} [idempotencyKey]
 * @property {string} [entityId]
 * @property {string} [command]
 * @property {string} [targetType]
 * @property {string} [grainKey]
 * @property {string} [childId]
 * @property {string} [fault]
 */
/**
 * @typedef {object} Saga
 * @property {string} definition
 * @property {string} id
 * @property {string} status
 * @property {string} direction
 * @property {string} [step]
 * @property {{ current?: number }} [items]
 * @property {{ code: string }} [error]
 * @property {boolean} [inDoubt]
 * @property {Call[]} [calls]
 */

/** @param {{ step?: string, item?: number, undo?: boolean }} call */
const nameOf = ({ step, item, undo }) => `${undo ? 'Undo of ' : ''}${step}${item === undefined ? '' : `, item ${item}`}`;

/**
 * The calls of a saga that have no result yet. If one is in doubt, it says how to find out what has happened.
 * @param {{ saga: Saga }} props
 */
export function SagaCalls({ saga }) {
  // The steps show the open children.
  if (!saga.inDoubt && (saga.calls ?? []).every(call => call.childId)) return null;
  return html`<section class=${saga.inDoubt ? 'calls in-doubt' : 'calls'}>
    <h2>${saga.inDoubt ? 'In doubt' : 'Open calls'}</h2>
    ${saga.inDoubt && html`<p>A call may or may not have been executed. ${!adviceOnError(saga) && adviceFor(saga)}</p>`}
    <${CallList} saga=${saga} />
  </section>`;
}

const adviceByCode = new Map([
  ['doubt-expired', 'The target has forgotten the call, so a repeat could execute it twice. Look it up there. '
    + 'If it was executed, mark the step as done. If not, retry, and confirm that it was not executed.'],
  ['request-changed', 'The request has changed since it was first sent, so it is not repeated. '
    + 'Restore its address, key and body, and retry. Or look it up at the service: if it was executed, mark the step as done. '
    + 'If not, retry, and confirm that it was not executed.'],
  ['lock-broken', 'Check what the lock protects before you go on. The saga then takes the lock again, with a new fencing token.'],
  ['child-terminated', 'The child has not finished its work, and has not undone it. Do one of these yourself, and mark the step as done.'],
  ['restored', 'The store was restored, and the saga may have done or undone steps in the time that was lost. Check its targets. '
    + 'A retry lets it go on, also after its deadline. Until it has begun to undo its steps, it can also be compensated.'],
]);

/**
 * What to do about a saga that is stuck with an error that a plain retry does not settle.
 * @param {Saga} saga
 */
export function adviceOnError({ status, direction, error }) {
  const advice = status === 'stuck' && error ? adviceByCode.get(error.code) : undefined;
  if (!advice || direction === 'forward' || error?.code === 'lock-broken') return advice;
  return `${advice} The saga compensates, so marking skips the undo: do that only if nothing is left to undo.`;
}

/** @param {Saga} saga */
function adviceFor({ status, direction, step, items, calls = [] }) {
  if (!['stuck', 'paused'].includes(status)) return 'The saga tries to find out by itself.';
  const target = calls.some(call => call.inDoubt && call.kind === 'http') ? 'Look up its key at the service' : 'Check its target';

  // While the saga compensates, "done" means undone.
  const when = direction === 'forward' ? 'it was executed, mark it' : 'nothing is left to undo, mark the undo';
  const which = calls.length > 1 ? ` Marking applies only to ${nameOf({ step, item: items?.current })}.` : '';
  return `${target}. If ${when} as done.${which} ${status === 'stuck' ? 'A retry' : 'Resuming'} sends the same call again.`;
}

/**
 * What each call sends to whom.
 * @param {{ saga: Saga }} props
 */
export function CallList({ saga }) {
  /** @param {string} verb */
  const rights = verb => `sagas:${verb}:${saga.definition}/${saga.id}`;
  const [cannotRead, cannotOperate] = [useRefusal(rights('read')), useRefusal(rights('operate'))];
  return html`<ul class="call-list">${saga.calls?.map(call => html`<li key=${nameOf(call)}>
    <p><b>${nameOf(call)}</b> ${call.inDoubt && html`<${Status} status="attention">in doubt<//>`}</p>
    <${Target} call=${call} />
    ${call.idempotencyKey && html`<p><span class="soft">Idempotency-Key</span> <code>${call.idempotencyKey}</code>
      <${CopyButton} text=${call.idempotencyKey} label=${`Copy the key of ${nameOf(call)}`} /></p>`}
    ${call.kind === 'http' && (cannotRead ?? cannotOperate) && html`<p class="soft">
      The ${cannotRead ? 'address and the key are' : 'key is'} hidden. ${cannotRead ?? cannotOperate}</p>`}
  </li>`)}</ul>`;
}

/** @param {{ call: Call }} props */
function Target({ call: { kind, method, url, entityId, command, targetType, grainKey, childId, fault } }) {
  if (fault) return html`<p class="soft">The definition cannot make this call: ${fault}</p>`;
  const child = childOf(kind);
  if (child) return html`<p>A child of the definition ${child}${childId && html`: <${SagaLink} definition=${child} id=${childId} />`}</p>`;
  if (kind === 'http') return url ? html`<p><code>${method} ${url}</code></p>` : null;
  if (grainKey) return html`<p>The grain <code>${targetType}</code> with the key <code>${grainKey}</code></p>`;
  if (targetType) return html`<p>A method of <code>${targetType}</code></p>`;
  if (kind === 'method') return html`<p class="soft">A method of the application</p>`;
  const type = kind.replace(/^entity\//, '');
  if (!command) return html`<p class="soft">A command to ${type}</p>`;
  return html`<p><code>${command}</code> to ${type} <a href=${link('entities', [type, entityId])}>${entityId}</a></p>`;
}
