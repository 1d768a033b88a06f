import { useData } from '../lib/data.js';
import { duration, Since } from '../lib/time.js';
import { html } from '../lib/ui.js';
import { Problem } from './feedback.js';
import { Status } from './status.js';

/** @typedef {{ id: string, slots: string, healthy: boolean, fault?: string | null }} Database */
/**
 * @typedef {object} Store
 * @property {Database[]} databases
 * @property {number} holdSeconds
 * @property {string | null} [recoveredAt]
 * @property {string | null} [backupAt]
 * @property {number | null} [backupAgeSeconds]
 */
/** @typedef {{ title: string, detail: string, since?: string | null }} Finding */

/** A daily backup, and time to finish it. The alert ActorsBackupOld and 'actors doctor' use the same age. */
const backupAgeMax = 26 * 3600;

export const useStore = () => useData('/v1/store', 5);

/**
 * What needs attention.
 * @param {Store | undefined} store
 * @returns {Finding[]}
 */
export function storeFindings(store) {
  if (!store) return [];
  /** @type {Finding[]} */
  const findings = store.databases.filter(database => !database.healthy)
    .map(({ id, fault }) => ({ title: `The database ${id} is down`, detail: fault ?? '' }));
  if (store.holdSeconds > 0) findings.push({ title: 'The store was restored', detail: holdText(store), since: store.recoveredAt });
  if (isBackupOld(store)) {
    findings.push({ title: 'The last backup is old', detail: "Check the job that runs 'actors store backup'.", since: store.backupAt });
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

/** The databases, the last backup and the last recovery. */
export function StoreSection() {
  const { data: store, problem } = useStore();
  return html`<div class="second store"><h2>Store</h2>${store && html`<${Facts} store=${store} />`}</div>
    <${Problem} problem=${problem} />
    ${store && html`<div class="scroll"><table>
      <thead><tr><th>Database</th><th class="w1">Slots</th><th>Status</th></tr></thead>
      <tbody>${store.databases.map(databaseRow)}</tbody>
    </table></div>`}`;
}

/** @param {{ store: Store }} props */
function Facts({ store }) {
  const backup = html`<${LastBackup} store=${store} />`;
  return html`<p>${isBackupOld(store) ? html`<${Status} status="attention">${backup}<//>` : backup}</p>
    ${store.recoveredAt && html`<p>Recovered from a restore <${Since} at=${store.recoveredAt} suffix=" ago" />.</p>`}
    ${store.holdSeconds > 0 && html`<p><${Status} status="waiting">${holdText(store)}<//></p>`}`;
}

/** @param {Database} database */
const databaseRow = ({ id, slots, healthy, fault }) => html`<tr key=${id}>
  <td class="name plain">${id}</td><td class="w1">${slots}</td>
  <td class="fault"><${Status} status=${healthy ? 'active' : 'attention'}>${healthy ? 'up' : 'down'}<//> <span class="soft">${fault}</span></td>
</tr>`;

/** @param {Store} store */
const isBackupOld = store => (store.backupAgeSeconds ?? 0) > backupAgeMax;

/** @param {Store} store */
const holdText = store => `No lock, role or partition is granted for about ${duration(store.holdSeconds * 1000)}.`;
