import { useData } from '../lib/data.js';
import { duration, Since } from '../lib/time.js';
import { html } from '../lib/ui.js';
import { Problem } from './feedback.js';
import { FindingList, useFindings } from './findings.js';
import { Status } from './status.js';

/**
 * @typedef {object} Database
 * @property {string} id
 * @property {string} role
 * @property {string} slots
 * @property {number} slotCount
 * @property {string} lockSlots
 * @property {number} lockSlotCount
 * @property {boolean} healthy
 * @property {string | null} [fault]
 * @property {{ records: Size, receipts: Size, events: Size } | null} [sizes]
 * @property {number | null} [freeBytes]
 * @property {number | null} [oldestTransactionSeconds]
 */
/** @typedef {{ rows: number, bytes: number }} Size */
/** @typedef {{ from: string, to: string, slots: string, lockSlots: string, stage: string }} Move */
/**
 * @typedef {object} Plan
 * @property {string} action
 * @property {string} database
 * @property {number} moved
 * @property {number} total
 * @property {string} startedAt
 * @property {boolean} cancelled
 * @property {Move | null} [move]
 */
/**
 * @typedef {object} Store
 * @property {Database[]} databases
 * @property {string | null} [recoveredAt]
 * @property {string | null} [backupAt]
 * @property {Plan | null} [plan]
 */

const slotsInAll = 1024;

/** @type {Record<string, string>} */
const stages = { copying: 'Copying', paused: 'Comparing', given: 'Switching' };

export const useStore = (seconds = 5) => useData('/v1/store', seconds);

/**
 * A sentence about the last backup. Without a database that answers, nothing is known.
 * @param {{ store: Store | undefined }} props
 */
export function LastBackup({ store }) {
  if (store?.backupAt) return html`Last backup <${Since} at=${store.backupAt} suffix=" ago" />.`;
  return store?.databases.some(database => database.healthy) ? 'No backup is recorded.' : null;
}

/** The databases with their slots, the plan, the last backup and the last recovery. */
export function StoreSection() {
  const { data: store, problem, state } = useStore(2);
  const findings = useFindings().findings.filter(finding => finding.subject.kind === 'store');
  return html`<div class="second store"><h2>Store</h2>${store && html`<${Facts} store=${store} />`}
      <${FindingList} findings=${findings} label="Findings about the store" /></div>
    <${Problem} problem=${problem} />
    ${store && html`<div class="scroll"><table>
      <thead><tr><th>Database</th><th>Role</th><th class="w1">Slots</th><th class="w2">Slots of locks</th><th>Status</th></tr></thead>
      <tbody>${store.databases.map((/** @type {Database} */ one) => databaseRow(one, store.plan?.move, state === 'current'))}</tbody>
    </table></div>`}
    ${store && html`<${Sizes} databases=${store.databases} />`}`;
}

/** @param {{ databases: Database[] }} props */
function Sizes({ databases }) {
  const lines = databases.map(({ id, sizes, freeBytes, oldestTransactionSeconds }) => sizes && html`<p><b>${id}</b> has about
    ${' '}${sizeText(sizes.records, 'records')}, ${sizeText(sizes.receipts, 'receipts')} and ${sizeText(sizes.events, 'events')}.
    ${typeof freeBytes === 'number' && ` Its disk has ${bytesText(freeBytes)} left.`}
    ${oldestTransactionSeconds ? ` Its oldest transaction has been open for ${duration(oldestTransactionSeconds * 1000)}.` : ''}</p>`);
  return html`<div class="store-sizes">${lines}</div>`;
}

/**
 * @param {Size} size
 * @param {string} what
 */
const sizeText = ({ rows, bytes }, what) => `${rows.toLocaleString('en')} ${what} (${bytesText(bytes)})`;

/** @param {number} bytes */
function bytesText(bytes) {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
  const unit = Math.min(Math.floor(Math.log2(Math.max(bytes, 1)) / 10), units.length - 1);
  return `${Number((bytes / 1024 ** unit).toFixed(1))} ${units[unit]}`;
}

/** @param {{ store: Store }} props */
function Facts({ store }) {
  return html`<p><${LastBackup} store=${store} /></p>
    ${store.recoveredAt && html`<p>Recovered from a restore <${Since} at=${store.recoveredAt} suffix=" ago" />.</p>`}
    ${store.plan && html`<${PlanProgress} plan=${store.plan} />`}`;
}

/** @param {{ plan: Plan }} props */
function PlanProgress({ plan }) {
  const title = `${plan.action === 'drain' ? 'Draining' : 'Adding'} ${plan.database}`;
  return html`<div class="store-plan">
    <p><b>${title}</b>${plan.cancelled && ' was cancelled'}: ${plan.moved} of ${plan.total} slots have moved.
      ${' '}<span class="soft">Started <${Since} at=${plan.startedAt} suffix=" ago" />.</span></p>
    <progress aria-label=${title} max=${plan.total} value=${plan.moved}></progress>
    <p class="soft">${plan.move ? moveText(plan.move) : 'No slot is moving at the moment.'}</p>
  </div>`;
}

/** @param {Move} move */
function moveText({ from, to, slots, lockSlots, stage }) {
  const parts = [slots && `slots ${spaced(slots)}`, lockSlots && `the locks of slots ${spaced(lockSlots)}`].filter(Boolean);
  return `${stages[stage] ?? 'Moving'} ${parts.join(' and ')}, from ${from} to ${to}.`;
}

/**
 * @param {Database} database
 * @param {Move | null | undefined} move
 * @param {boolean} isCurrent
 */
function databaseRow(database, move, isCurrent) {
  const { id, role, healthy, fault } = database;
  const moving = move && [move.from, move.to].includes(id) ? move : null;
  // Nothing needs a database that was removed.
  const downStatus = role === 'removed' ? 'none' : 'attention';
  const [icon, text] = healthy ? ['active', 'up'] : [downStatus, 'down'];
  return html`<tr>
    <td class="name plain">${id || 'unknown'}</td><td>${role}</td>
    <td class="w1 slots"><${Slots} slots=${database.slots} count=${database.slotCount} moving=${moving?.slots} /></td>
    <td class="w2 slots"><${Slots} slots=${database.lockSlots} count=${database.lockSlotCount} moving=${moving?.lockSlots} /></td>
    <td class="fault"><${Status} status=${isCurrent ? icon : 'none'}>${isCurrent ? text : 'unknown'}<//>
      ${' '}<span class="soft">${fault}</span></td>
  </tr>`;
}

/**
 * A map of all slots, with those of one database and those that it is giving or getting.
 * @param {{ slots: string, count: number, moving?: string }} props
 */
const Slots = ({ slots, count, moving = '' }) => html`
  <svg class="slot-map" viewBox=${`0 0 ${slotsInAll} 1`} preserveAspectRatio="none" aria-hidden="true">
    ${marks(slots, 'held')}${marks(moving, 'moving')}
  </svg>
  ${count} <small>${spaced(slots)}</small>`;

/**
 * @param {string} slots Such as '0-511,700'.
 * @param {string} name The class of the marks.
 */
const marks = (slots, name) => slots.split(',').filter(Boolean).map(range => {
  const [first = 0, last = first] = range.split('-').map(Number);
  return html`<rect class=${name} x=${first} width=${last - first + 1} height="1" />`;
});

/** @param {string} slots */
const spaced = slots => slots.replaceAll(',', ', ');
