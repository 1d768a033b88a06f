import { html } from '../lib/ui.js';

// Each status has its own shape, so that it does not depend on the colour.
const square = html`<rect x="1" y="1" width="10" height="10" rx="1" fill="currentColor" />`;
const outline = html`<rect x="1.75" y="1.75" width="8.5" height="8.5" rx=".6" fill="none" stroke="currentColor" stroke-width="1.5" />`;
const shapes = {
  active: square,
  done: square,
  pending: outline,
  waiting: html`${outline}<rect x="1.75" y="6" width="8.5" height="4.25" fill="currentColor" />`,
  attention: html`<path d="M6 0l6 6-6 6-6-6z" fill="currentColor" />`,
  undoing: html`<path d="M11 .6v10.8L1 6z" fill="currentColor" />`,
  undone: html`<path d="M10.2 2.2v7.6L3 6z" fill="none" stroke="currentColor" stroke-width="1.5" stroke-linejoin="round" />`,
  vacant: html`<path d="M1.7 4.5l2.8-2.8M1.7 8.7l7-7M3.3 10.3l7-7M7.5 10.3l2.8-2.8" stroke="currentColor" stroke-width="1.4" />`,
  stopped: html`<path d="M2.2 2.2l7.6 7.6M9.8 2.2L2.2 9.8" stroke="currentColor" stroke-width="1.8" />`,
  none: html`<circle cx="6" cy="6" r="1.3" fill="currentColor" />`,
};

/** For the help. */
export const statusMeanings = [
  ['active', 'Holds, leads or runs now'],
  ['pending', 'Waits in the queue, or is a later step'],
  ['waiting', 'Continues automatically: retries, or waits'],
  ['attention', 'Needs attention'],
  ['vacant', 'Has no holder or leader'],
  ['undoing', 'Is being undone'],
  ['undone', 'Was undone'],
  ['done', 'Ended normally'],
  ['stopped', 'Was ended by an operator, or refused'],
];

/** An icon that means nothing to a screen reader. Put text beside it. */
export const StatusIcon = ({ status }) => html`
  <svg class=${`status-icon is-${status}`} viewBox="0 0 12 12" aria-hidden="true">${shapes[status]}</svg>`;

/** An icon with its text. */
export const Status = ({ status, children }) => html`
  <span class=${`status is-${status}`}><${StatusIcon} status=${status} /><span>${children}</span></span>`;

/**
 * One icon for each of several things, in their order, such as the holders of a lock and its queue.
 * @param {{ statuses: [string, number][], label: string, max?: number }} props Each status with its number.
 */
export function StatusRow({ statuses, label, max = 9 }) {
  const icons = statuses.flatMap(([status, count]) => Array(Math.min(count, max + 1)).fill(status));
  const total = statuses.reduce((sum, [, count]) => sum + count, 0);
  const shown = total > max ? max - 1 : total;
  return html`<span class="status-row" role="img" aria-label=${label}>
    ${icons.slice(0, shown).map((status, i) => html`<${StatusIcon} key=${i} status=${status} />`)}
    ${total > shown && html`<small>+${total - shown}</small>`}
  </span>`;
}

export const jobStatuses = {
  failed: 'attention',
  retrying: 'waiting',
  running: 'active',
  scheduled: 'pending',
  succeeded: 'done',
  cancelled: 'stopped',
};

/** @param {{ status: string }} props */
export const JobStatus = ({ status }) => html`<${Status} status=${jobStatuses[status] ?? 'none'}>${status}<//>`;

const sagaStatuses = {
  running: 'active',
  waiting: 'waiting',
  paused: 'waiting',
  compensating: 'undoing',
  stuck: 'attention',
  completed: 'done',
  compensated: 'undone',
  terminated: 'stopped',
};

const waits = new Map([
  ['signal', 'awaits a signal'], ['timer', 'awaits a timer'], ['child', 'awaits a child'], ['lock', 'awaits a lock'], ['retry', 'retrying'],
]);

/**
 * Returns a saga's icon and text. For a running saga, they say what it waits for.
 * @param {{ status: string, waitsFor?: string, error?: { code?: string }, inDoubt?: boolean }} saga
 */
export function sagaStatus({ status, waitsFor, error, inDoubt }) {
  const wait = waits.get(waitsFor ?? (status === 'running' && error ? 'retry' : ''));
  if (waitsFor === 'child' && error?.code === 'child-stuck') return { status: 'attention', text: 'awaits a stuck child' };
  const isWaiting = wait && status === 'running';
  const text = [isWaiting ? wait : status, !isWaiting && wait, inDoubt && 'in doubt'].filter(Boolean).join(', ');
  return { status: isWaiting ? 'waiting' : sagaStatuses[status] ?? 'none', text };
}
