import { link } from '../lib/route.js';

const statuses = {
  'lock-broken': 'stopped',
  'lock-expired': 'attention',
  'lock-revoked': 'stopped',
  'lock-revoke-requested': 'waiting',
  'lock-overheld': 'waiting',
  'lock-session-ended': 'attention',
  'leader-elected': 'active',
  'leader-resigned': 'done',
  'leader-expired': 'attention',
  'leader-broken': 'stopped',
  'leader-yield-requested': 'waiting',
  'leader-handover-requested': 'waiting',
  'saga-started': 'active',
  'saga-completed': 'done',
  'saga-compensating': 'undoing',
  'saga-compensated': 'undone',
  'saga-stuck': 'attention',
  'saga-waiting': 'waiting',
  'saga-retried': 'waiting',
  'saga-cancelled': 'undoing',
  'saga-compensation-forced': 'undoing',
  'saga-terminated': 'stopped',
  'schedule-run-failed': 'attention',
  'schedule-run-skipped': 'waiting',
  'timer-failed': 'attention',
};

export const eventStatus = event => statuses[event.type] ?? 'none';

/** Entities that Actors keeps for itself. They have no page. */
const internalTypes = ['access-token', 'service-keys', 'used-token'];

/** Returns the address of what an event is about. */
export function eventLink({ kind, key }) {
  const [root, type] = kind.split('/');
  const links = {
    lock: () => link('locks', [key]),
    role: () => link('leaders', [key]),
    'partition-group': () => link('leaders', ['groups', key]),
    saga: () => link('sagas', [type, key]),
    schedule: () => link('schedules', [key]),
    subscription: () => link('events', [key]),
    entity: () => internalTypes.includes(type) ? undefined : link('entities', [type, key]),
  };
  return links[root]?.();
}

/** The events of the overview. Sagas start, complete and are undone all the time. */
export const notableTypes = Object.keys(statuses)
  .filter(type => type === 'leader-elected' || ['attention', 'stopped', 'waiting'].includes(statuses[type]));

/** Describes the data of a built-in event in a few words. Returns undefined for other events. */
export function describeEvent({ kind, type, data }) {
  // An entity can give its own events any name and any data.
  const isOwn = /^(entity|stream)\b/.test(kind) && type !== 'timer-failed';
  if (isOwn || !data) return undefined;
  if (type.startsWith('leader-')) return join([data.leader, data.term && `term ${data.term}`, data.reason]);
  if (type.startsWith('lock-')) return join([data.owner, data.fencingToken && `token ${data.fencingToken}`, data.reason]);
  if (type.startsWith('schedule-run-')) return join([data.run, data.code, data.reason]);
  if (/^(schedule|subscription)-(paused|resumed|run-requested)$/.test(type)) return data.reason ?? '';
  if (type === 'timer-failed') return join([data.timer, data.code]);
  if (type === 'saga-defined' || type === 'saga-definition-deleted') return `version ${data.version}`;
  if (type.startsWith('saga-')) return data.error ? join([data.error.step, data.error.detail], ': ') : data.step ?? '';
  return undefined;
}

const join = (parts, separator = ', ') => parts.filter(Boolean).join(separator);
