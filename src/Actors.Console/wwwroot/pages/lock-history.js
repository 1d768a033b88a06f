import { DetailsTable } from '../components/layout.js';
import { Status } from '../components/status.js';
import { TimeAxis, Timeline, periodSince } from '../components/timeline.js';
import { useObservable } from '../lib/observable.js';
import { clock, duration, since } from '../lib/time.js';
import { html, useMemo } from '../lib/ui.js';

const ends = {
  released: ['done', 'released'],
  expired: ['attention', 'expired'],
  broken: ['stopped', 'broken'],
  revoked: ['stopped', 'revoked'],
  'session-ended': ['attention', 'session ended'],
};

/** The current and past leases of a lock on one timeline, newest first. */
export function LockHistory({ lock: { holders, history } }) {
  const now = useObservable(clock, at => Math.floor(at / 5000));
  const leases = useMemo(() => [...holders, ...history].sort((a, b) => b.fencingToken - a.fencingToken), [holders, history]);
  const shown = useMemo(() => periodSince(leases.map(lease => lease.acquiredAt)), [leases, now]);
  if (leases.length === 0) return null;
  return html`<section class="block">
    <h2>History</h2>
    <${DetailsTable} label="History" kind="timelines">
      <thead><tr><th class="number">Token</th><th>Holder</th><th class="w1">Ended</th><th class="number">Held for</th><th class="grow"><${TimeAxis} of=${shown} /></th></tr></thead>
      <tbody>${leases.map(lease => html`<${Lease} key=${lease.fencingToken} lease=${lease} shown=${shown} />`)}</tbody>
    <//>
  </section>`;
}

function Lease({ lease: { fencingToken, owner, acquiredAt, endedAt, how, reason }, shown }) {
  const [status, text] = ends[how] ?? ['active', 'holds it'];
  const from = Date.parse(acquiredAt);
  const to = endedAt && Date.parse(endedAt);
  const kind = how ? (how === 'released' ? 'done' : 'lost') : 'active';
  return html`<tr>
    <td class="number token">${fencingToken}</td><td class="cut">${owner}</td>
    <td class="w1"><${Status} status=${status}>${text}<//></td>
    <td class="number soft">${to ? duration(to - from) : since(acquiredAt)}</td>
    <td class="grow"><${Timeline} of=${shown} label=${`${owner}, ${text}`} bars=${[{ from, to, kind, text: owner, detail: reason }]} /></td>
  </tr>${reason && html`<tr class="reason"><td></td><td colspan="4">${reason}</td></tr>`}`;
}
