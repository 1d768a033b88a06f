import { useData } from '../lib/data.js';
import { useRefusal } from '../lib/rights.js';
import { link, query } from '../lib/route.js';
import { html } from '../lib/ui.js';
import { Status, sagaStatus } from './status.js';

/** @typedef {{ step: string, held: boolean, name?: string, fencingToken?: number }} SagaLock */
/** @typedef {{ definition: string, id: string, step: string, item?: number }} Parent */
/** @typedef {{ childTag?: string, locks?: SagaLock[], calls?: { kind: string }[], error?: { code: string } }} Saga */

const childrenMax = 20;

/**
 * The definition of the child that a step or a call starts, if it starts one.
 * @param {string} [kind]
 */
export const childOf = kind => kind?.match(/^saga\/(.+)/)?.[1];

/** @param {{ definition: string, id: string }} props */
export const SagaLink = ({ definition, id }) => html`<a href=${link('sagas', [definition, id])}>${id}</a>`;

/** @param {{ parent?: Parent }} props */
export const ParentNote = ({ parent }) => parent && html`<p class="origin soft">Child of ${parent.definition}${' '}
  <${SagaLink} ...${parent} />, at <b>${parent.step}${parent.item !== undefined && `, item ${parent.item}`}</b></p>`;

/**
 * A lock that a saga holds or waits for. Without the right to read the saga, it has no name.
 * @param {{ lock: SagaLock }} props
 */
export function LockNote({ lock: { step, held, name, fencingToken } }) {
  const which = name === undefined ? `the lock of ${step}` : html`<a href=${link('locks', [name])}>${name}</a>`;
  return html`<div class="lock-note"><${Status} status=${held ? 'active' : 'pending'}>${held ? 'Holds' : 'Waiting for'} ${which}
    ${fencingToken !== undefined && html`${' '}<small>token ${fencingToken}</small>`}<//></div>`;
}

/**
 * The children of a saga, also those that have ended. If one is stuck, it comes first.
 * @param {{ saga: Saga }} props
 */
export function SagaChildren({ saga: { childTag: tag, error } }) {
  const mayList = [useRefusal('sagas:read:*'), useRefusal('sagas:operate:*')].some(refusal => !refusal);
  /** @param {object} filter */
  const pathOf = filter => tag && mayList ? `/v1/sagas${query({ tag, view: 'summary', limit: childrenMax, ...filter })}` : null;
  const page = useData(pathOf({}), 2).data;
  const stuck = useData(error?.code === 'child-stuck' && page?.nextCursor ? pathOf({ status: 'stuck' }) : null, 2).data;
  if (!tag) return null;

  const byName = new Map([...stuck?.items ?? [], ...page?.items ?? []].map(child => [`${child.definition}/${child.id}`, child]));
  const rank = (/** @type {{ status: string }} */ child) => sagaStatus(child).status === 'attention' ? 0 : 1;
  const children = [...byName].sort(([, one], [, other]) => rank(one) - rank(other));
  return html`<section class="block children"><h2>Children</h2>
    <ul>${children.map(([name, child]) => html`<li key=${name}>
      <${SagaLink} definition=${child.definition} id=${child.id} /> <small>${child.definition}</small>${' '}
      <${Status} status=${sagaStatus(child).status}>${sagaStatus(child).text}${child.step && ` at ${child.step}`}<//></li>`)}</ul>
    <p><a href=${link('sagas', [], { tag })}>List all children</a></p>
  </section>`;
}

/**
 * What a cancellation or a termination does to the children and the locks of a saga.
 * @param {{ saga: Saga, isCancelled?: boolean }} props
 */
export function Consequences({ saga: { calls = [], locks = [] }, isCancelled }) {
  const children = isCancelled
    ? 'Children that run are cancelled, and the saga waits for their end. '
      + 'One that is past its point of no return completes, and is then undone.'
    : 'Children that run are terminated too, with their own children.';
  const names = html`<b>${locks.map(lock => lock.name ?? lock.step).join(', ')}</b>`;
  return html`${calls.some(call => childOf(call.kind)) && html`<p>${children}</p>`}
    ${locks.length > 0 && (isCancelled
      ? html`<p>It gives up ${names} when no step that it has to undo needs that lock.</p>`
      : html`<p>It gives up ${names} at once. A request that is in flight can still arrive, with a stale fencing token.</p>`)}`;
}
