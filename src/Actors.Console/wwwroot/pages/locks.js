import { Choice, FilterField } from '../components/controls.js';
import { Empty } from '../components/feedback.js';
import { JsonPreview } from '../components/json.js';
import { ListHeader, RowLink, Split } from '../components/layout.js';
import { ListTable, useList } from '../components/list.js';
import { Status, StatusRow } from '../components/status.js';
import { useOverview } from '../lib/catalog.js';
import { useObservable } from '../lib/observable.js';
import { route, setFilter } from '../lib/route.js';
import { curl } from '../lib/shell.js';
import { Since } from '../lib/time.js';
import { html } from '../lib/ui.js';
import { Lock } from './lock.js';

export function Locks() {
  const { names: [name], filter } = useObservable(route);
  return html`<${Split} list=${html`<${List} filter=${filter} />`}>${name && html`<${Lock} key=${name} name=${name} />`}<//>`;
}

function List({ filter: { state = 'held', prefix } }) {
  const counts = useOverview().data?.locks;
  const list = useList('/v1/locks', { state: state === 'all' ? '' : state, prefix }, 1);
  return html`
    <${ListHeader} title="Locks">
      <${Choice} label="State" value=${state} onChange=${next => setFilter({ state: next })} options=${[
        { value: 'held', text: 'Held', count: counts?.held },
        { value: 'contended', text: 'With a queue', count: counts?.contended },
        { value: 'all', text: 'All' },
      ]} />
      <${FilterField} value=${prefix} label="Name begins with" onChange=${next => setFilter({ prefix: next })} />
    <//>
    <${ListTable} list=${list} empty=${html`<${NoLocks} state=${state} prefix=${prefix} />`} columns=${html`
      <th>Lock</th><th>Holders and queue</th><th class="number">Held for</th><th class="w2 number">Token</th><th class="w2">Holder</th><th class="w3">Metadata</th>`}>
      ${lock => html`<${Row} key=${lock.name} lock=${lock} />`}
    <//>`;
}

function Row({ lock: { name, state, holders, waiting, permits, lastToken } }) {
  const [first, ...others] = holders;
  return html`<tr>
    <td class="name"><${RowLink} names=${[name]}>${name}<//></td>
    <td>${state === 'free'
      ? html`<${Status} status="none">free<//>`
      : html`<${StatusRow} statuses=${[['active', holders.length], ['pending', waiting ?? 0]]} label=${`${holders.length} holding, ${waiting ?? 'an unknown number'} waiting`} />`}
      ${waiting > 0 && html` <small>${waiting} waiting</small>`}</td>
    <td class="number soft">${first && html`<${Since} at=${first.acquiredAt} />`}</td>
    <td class="w2 number token">${lastToken}</td>
    <td class="w2 cut">${first?.owner}${others.length > 0 && html` <small>and ${others.length} more${permits ? ` of ${permits}` : ''}</small>`}</td>
    <td class="w3 cut rest">${first && others.length === 0 && html`<${JsonPreview} value=${first.metadata} />`}</td>
  </tr>`;
}

const NoLocks = ({ state, prefix }) => prefix
  ? html`<${Empty} title="No match">No ${state === 'all' ? '' : state} lock has a name that begins with “${prefix}”.<//>`
  : state === 'contended'
    ? html`<${Empty} title="No queues">No request waits for a lock.<//>`
    : html`<${Empty} title="No locks" command=${curl('POST', '/v1/locks/report/leases', '{"owner":"me","ttlSeconds":30}')}>
        Acquire a lock for 30 seconds:<//>`;
