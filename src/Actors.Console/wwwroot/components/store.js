import { useData } from '../lib/data.js';
import { duration, Since } from '../lib/time.js';
import { html } from '../lib/ui.js';
import { Problem } from './feedback.js';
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
 * @property {string | null} [writeFault]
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
 * @property {string | null} [obstacle]
 * @property {Move | null} [move]
 */
/**
 * @typedef {object} Store
 * @property {Database[]} databases
 * @property {number} holdSeconds
 * @property {boolean} [paused]
 * @property {string | null} [recoveredAt]
 * @property {string | null} [backupAt]
 * @property {number | null} [backupAgeSeconds]
 * @property {Plan | null} [plan]
 * @property {string | null} [fault]
 * @property {{ lacksVolume?: boolean } | null} [setup]
 */
/** @typedef {{ title: string, detail: string, since?: string | null }} Finding */

/** A daily backup, and time to finish it. The alert ActorsBackupOld and 'actors doctor' use the same age. */
const backupAgeMax = 26 * 3600;

/** The alerts ActorsStoreDiskLow and ActorsTransactionOld, and 'actors doctor', use the same limits. */
const freeBytesMin = 256 * 1024 * 1024;
const transactionAgeMax = 15 * 60;

const pauseText = "Timers, schedules, sagas, deliveries and leases wait for 'actors store resume'. Its --dry-run lists what is due.";

/** @type {Finding} */
export const noVolume = {
  title: 'The data folder is not on a persistent volume',
  detail: 'All state is lost when the container is replaced. Keep it in your PostgreSQL with UsePostgres, or mount a named volume.',
};

const slotsInAll = 1024;

/** @type {Record<string, string>} */
const stages = { copying: 'Copying', paused: 'Comparing', given: 'Switching' };

export const useStore = (seconds = 5) => useData('/v1/store', seconds);

/**
 * What needs attention.
 * @param {Store | undefined} store
 * @returns {Finding[]}
 */
export function storeFindings(store) {
  if (!store) return [];
  /** @type {Finding[]} */
  const findings = store.databases.filter(isDown)
    .map(({ id, fault }) => ({ title: id ? `The database ${id} is down` : 'A database is down', detail: fault ?? '' }));
  findings.push(...store.databases.flatMap(usageFindings));
  if (store.fault) findings.push({ title: 'Some slots cannot be used', detail: store.fault });
  if (store.plan?.obstacle) {
    findings.push({ title: `The plan to ${store.plan.action} ${store.plan.database} has an obstacle`, detail: store.plan.obstacle });
  }

  if (store.paused) findings.push({ title: 'The store is paused', detail: pauseText, since: store.recoveredAt });
  else if (store.holdSeconds > 0) findings.push({ title: 'The store was restored', detail: holdText(store), since: store.recoveredAt });
  if (isBackupOld(store)) {
    findings.push({ title: 'The last backup is old', detail: "Check the job that runs 'actors store backup'.", since: store.backupAt });
  }

  return findings;
}

/**
 * @param {Database} database
 * @returns {Finding[]}
 */
function usageFindings({ id, role, writeFault, freeBytes, oldestTransactionSeconds }) {
  if (role === 'removed') return [];
  /** @type {Finding[]} */
  const findings = [];
  if (writeFault) findings.push({ title: `The database ${id} cannot be written`, detail: writeFault });
  else if (typeof freeBytes === 'number' && freeBytes < freeBytesMin) {
    findings.push({ title: `The database ${id} has only ${bytesText(freeBytes)} left on its disk`, detail: 'Free some space.' });
  }

  if (oldestTransactionSeconds && oldestTransactionSeconds > transactionAgeMax) {
    findings.push({
      title: `The database ${id} has a transaction that has been open for ${duration(oldestTransactionSeconds * 1000)}`,
      detail: 'It makes writes slower. Unless it is a backup, find it in pg_stat_activity or pg_prepared_xacts, and end it.',
    });
  }

  return findings;
}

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
  const { data: store, problem } = useStore(2);
  return html`<div class="second store"><h2>Store</h2>${store && html`<${Facts} store=${store} />`}</div>
    <${Problem} problem=${problem} />
    ${store && html`<div class="scroll"><table>
      <thead><tr><th>Database</th><th>Role</th><th class="w1">Slots</th><th class="w2">Slots of locks</th><th>Status</th></tr></thead>
      <tbody>${databaseRows(store)}</tbody>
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
  const backup = html`<${LastBackup} store=${store} />`;
  return html`<p>${isBackupOld(store) ? html`<${Status} status="attention">${backup}<//>` : backup}</p>
    ${store.recoveredAt && html`<p>Recovered from a restore <${Since} at=${store.recoveredAt} suffix=" ago" />.</p>`}
    ${store.paused && html`<p><${Status} status="attention">The store is paused. ${pauseText}<//></p>`}
    ${!store.paused && store.holdSeconds > 0 && html`<p><${Status} status="waiting">${holdText(store)}<//></p>`}
    ${store.databases.flatMap(usageFindings).map(one => html`<p><${Status} status="attention">${one.title}. ${one.detail}<//></p>`)}
    ${store.setup?.lacksVolume && html`<p><${Status} status="waiting">${noVolume.title}. ${noVolume.detail}<//></p>`}
    ${store.fault && html`<p><${Status} status="attention">${store.fault}<//></p>`}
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
    ${plan.obstacle && html`<p><${Status} status="attention">${plan.obstacle}<//></p>`}
  </div>`;
}

/** @param {Move} move */
function moveText({ from, to, slots, lockSlots, stage }) {
  const parts = [slots && `slots ${spaced(slots)}`, lockSlots && `the locks of slots ${spaced(lockSlots)}`].filter(Boolean);
  return `${stages[stage] ?? 'Moving'} ${parts.join(' and ')}, from ${from} to ${to}.`;
}

/** @param {Store} store */
const databaseRows = ({ databases, plan }) => databases.map(database => databaseRow(database, plan?.move));

/**
 * @param {Database} database
 * @param {Move | null | undefined} move
 */
function databaseRow(database, move) {
  const { id, role, healthy, fault } = database;
  const moving = move && [move.from, move.to].includes(id) ? move : null;
  const downStatus = isDown(database) ? 'attention' : 'none';
  return html`<tr>
    <td class="name plain">${id || 'unknown'}</td><td>${role}</td>
    <td class="w1 slots"><${Slots} slots=${database.slots} count=${database.slotCount} moving=${moving?.slots} /></td>
    <td class="w2 slots"><${Slots} slots=${database.lockSlots} count=${database.lockSlotCount} moving=${moving?.lockSlots} /></td>
    <td class="fault"><${Status} status=${healthy ? 'active' : downStatus}>${healthy ? 'up' : 'down'}<//>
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

/**
 * Nothing needs a database that was removed.
 * @param {Database} database
 */
const isDown = database => !database.healthy && database.role !== 'removed';

/** @param {Store} store */
const isBackupOld = store => (store.backupAgeSeconds ?? 0) > backupAgeMax;

/** @param {Store} store */
const holdText = store => `No lock, role or partition is granted for about ${duration(store.holdSeconds * 1000)}.`;
