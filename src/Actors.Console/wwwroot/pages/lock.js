import { Action } from '../components/action.js';
import { ApiCall } from '../components/controls.js';
import { RecordEvents } from '../components/history.js';
import { DetailsHeader, NoDetails } from '../components/layout.js';
import { StatusIcon } from '../components/status.js';
import { useData } from '../lib/data.js';
import { encode, link } from '../lib/route.js';
import { Since, Time } from '../lib/time.js';
import { html } from '../lib/ui.js';
import { countOf } from '../lib/words.js';
import { LockHistory } from './lock-history.js';

/** A lock: its holders, its queue and its past. */
export function Lock({ name }) {
  const path = `/v1/locks/${encode(name)}?include=waiters,history`;
  const view = useData(path, 0.4);
  const { data: lock } = view;
  if (!lock) return html`<${NoDetails} kind="Lock" name=${name} view=${view} />`;
  const { holders, waiters, permits } = lock;
  const isSingle = holders.length === 1;
  return html`
    <${DetailsHeader} kind="Lock" name=${name} status=${html`<${Summary} lock=${lock} />`}>
      ${isSingle && html`<${Actions} name=${name} holder=${holders[0]} />`}
    <//>
    ${lock.blockedBy && html`<${Note}>An open database transaction has checked the current token since <${Time} at=${lock.blockedSince} />. The lock cannot change until it ends.<//>`}
    ${lock.delayedUntil && html`<${Note}>The last holder was lost. The lock can be acquired again at <${Time} at=${lock.delayedUntil} />.<//>`}
    <ol class="queue" aria-label="Holders, then the queue">
      ${holders.map(holder => html`<li key=${holder.leaseId} class="holder"><${StatusIcon} status="active" />
        <div><${Holder} holder=${holder} permits=${permits} />${!isSingle && html`<div class="actions"><${Actions} name=${name} holder=${holder} /></div>`}</div></li>`)}
      ${holders.length === 0 && html`<li><${StatusIcon} status="vacant" /><div class="soft">No holder. The next fencing token is higher than ${lock.lastToken}.</div></li>`}
      ${waiters.map(waiter => html`<li key=${waiter.requestId}><${StatusIcon} status="pending" /><div>
        <strong><${Owner} of=${waiter} /></strong> <small>waiting for <${Since} at=${waiter.since} />${waiter.upgrades ? ', to upgrade' : modeOf(waiter, permits)}</small>
        <${Metadata} values=${waiter.metadata} /></div></li>`)}
    </ol>
    ${lock.waiting > waiters.length && html`<p class="soft">${countOf(lock.waiting - waiters.length, 'more is', 'more are')} waiting.</p>`}
    ${permits > holders.length && html`<p class="soft">Free permits: ${permits - holders.length} of ${permits}.</p>`}
    <${LockHistory} lock=${lock} />
    <${RecordEvents} kind="lock" name=${name} />
    <${ApiCall} path=${path} />`;
}

const Note = ({ children }) => html`<p class="note"><${StatusIcon} status="waiting" /><span>${children}</span></p>`;

/**
 * The owner of a lease or a request. A saga links to its page.
 * @param {{ of: { owner: string, claimant?: string } }} props
 */
function Owner({ of: { owner, claimant } }) {
  const [kind, ...names] = claimant?.split('/') ?? [];
  return kind === 'saga' ? html`<a href=${link('sagas', names)}>${owner}</a>` : owner;
}

const modeOf = ({ mode }, permits) => mode && mode !== 'exclusive' && !permits ? `, ${mode}` : '';

function Summary({ lock: { holders, permits, waiting } }) {
  const queue = waiting > 0 ? `${waiting} waiting.` : 'No queue.';
  if (holders.length === 0) return `Free. ${queue}`;
  if (holders.length === 1) return html`Held by <b>${holders[0].owner}</b> for <${Since} at=${holders[0].acquiredAt} />. ${queue}`;
  return `${holders.length}${permits ? ` of ${permits}` : ''} holders. ${queue}`;
}

const Metadata = ({ values }) => Object.keys(values).length > 0 && html`<span class="metadata">
  ${Object.entries(values).map(([key, value]) => html`<span key=${key}>${key} <b>${value}</b></span>`)}
</span>`;

function Holder({ holder, permits }) {
  const session = useData(holder.session ? `/v1/sessions/${encode(holder.session)}` : null, 5).data;
  const expiresAt = holder.session ? session?.expiresAt : holder.expiresAt;
  const expires = session ? `Session of ${session.owner} with ${countOf(session.leases, 'lock')}. Expires` : 'Expires';
  const expiry = expiresAt ? html`${expires} at <${Time} at=${expiresAt} /> unless it is renewed.` : 'Lasts as long as its session.';
  return html`<div>
    <strong><${Owner} of=${holder} /></strong> <small>token <b class="token">${holder.fencingToken}</b>${modeOf(holder, permits)}, for <${Since} at=${holder.acquiredAt} /></small>
    <${Metadata} values=${holder.metadata} />
    <small class="lease">${holder.claimant ? 'Does not expire. The saga releases it.' : expiry}</small>
    ${holder.revocation && html`<${Note}>Revoked <${Since} at=${holder.revocation.requestedAt} suffix=" ago" />: ${holder.revocation.reason}.
      ${' '}It cannot be renewed after <${Time} at=${holder.revocation.deadline} />, and ends when it is released or expires.
      ${' '}Only Break ends it at once.<//>`}
  </div>`;
}

function Actions({ name, holder: { owner, fencingToken, revocation, claimant } }) {
  const path = `/v1/locks/${encode(name)}`;
  const revoke = () => ({
    title: `Revoke the lock of ${owner}`,
    text: html`<p>${owner} is notified when it next renews the lock. It can go on renewing until the grace period ends.
      ${' '}The lock then stays held until it is released or expires.</p>`,
    fields: html`<label>Grace period in seconds<input name="grace" type="number" min="0" max="86400" defaultValue="60" required /></label>`,
    reason: 'required',
    button: 'Revoke',
    run: ({ reason, grace }, { execute }) => execute('POST', `${path}/revocations`, { fencingToken, reason, graceSeconds: Number(grace) }),
    done: `The lock was revoked. ${owner} holds it until it is released or expires.`,
  });
  const breakLock = () => ({
    title: `Break the lock of ${owner}`,
    text: claimant ? html`<p>${owner} begins no further step under the lock, and the next request in the queue gets it.
      <b>A step that was already sent may still take effect.</b></p>` : html`<p>The next request in the queue gets the lock immediately. <b>${owner} may continue to work</b> until it notices.
      Only resources that check fencing tokens are protected from it.</p>`,
    reason: 'required',
    button: 'Break lock',
    isDangerous: true,
    run: ({ reason }, { execute }) => execute('DELETE', `${path}/holder`, { reason }, { 'If-Match': `"${fencingToken}"` }),
    done: 'The lock was broken.',
  });
  const needs = `locks:operate:${name}`;
  return html`${!claimant && !revocation && html`<${Action} name="lock-revoke" needs=${needs} confirm=${revoke}>Revoke…<//>`}
    <${Action} name="lock-break" needs=${needs} class="danger" confirm=${breakLock}>Break…<//>`;
}
