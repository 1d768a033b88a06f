import { Action } from '../components/action.js';
import { confirmBulk, total } from '../components/bulk.js';
import { Choice, FilterField } from '../components/controls.js';
import { Empty } from '../components/feedback.js';
import { ListHeader, RowLink, Split } from '../components/layout.js';
import { ListTable, useList } from '../components/list.js';
import { Status, sagaStatus } from '../components/status.js';
import { useCatalog, useOverview } from '../lib/catalog.js';
import { useData } from '../lib/data.js';
import { useObservable } from '../lib/observable.js';
import { useRefusal } from '../lib/rights.js';
import { query, route, setFilter } from '../lib/route.js';
import { Since } from '../lib/time.js';
import { html } from '../lib/ui.js';
import { countOf, formatCount } from '../lib/words.js';
import { PurgeTaggedSagas } from './purge-actions.js';
import { Saga } from './saga.js';

const statuses = ['stuck', 'paused', 'running', 'waiting', 'compensating', 'completed', 'compensated', 'terminated'];

export function Sagas() {
  const { names: [definition, id], filter } = useObservable(route);
  return html`<${Split} list=${html`<${List} filter=${filter} />`}>${id && html`<${Saga} key=${`${definition}/${id}`} definition=${definition} id=${id} />`}<//>`;
}

function List({ filter }) {
  const { status = 'all', step, code, tag, prefix } = filter;
  const { definitions } = useCatalog();

  // A caller with rights for some definitions cannot list all sagas.
  const mayListAll = !useRefusal('sagas:see:*');
  const definition = filter.definition ?? (mayListAll ? undefined : definitions[0]);
  const others = { definition, step, code, tag, prefix };
  const isFiltered = Object.values(others).some(Boolean);
  const overview = useOverview().data;
  const isCounted = useRefusal('cluster:see:*') || isFiltered;
  const matching = useData(isCounted ? `/v1/sagas/count${query(others)}` : null, 5).data?.byStatus;
  const counts = isCounted ? matching : overview?.sagas;
  const wanted = { ...others, status: status === 'all' ? '' : status, view: 'summary' };
  const newest = useList('/v1/sagas', { ...wanted, order: 'started-last' }, 2);

  // The server refuses the order for many sagas until it has indexed them, after an upgrade.
  const isUnordered = newest.problem?.status === 400;
  const byId = useList(isUnordered ? '/v1/sagas' : null, wanted, 2);
  const list = isUnordered ? byId : newest;
  const options = statuses.map(value => ({ value, text: value[0].toUpperCase() + value.slice(1), count: counts && (counts[value] ?? 0) }));
  return html`
    <${ListHeader} title="Sagas">
      <${Choice} label="Status" value=${status} onChange=${next => setFilter({ status: next })} options=${[{ value: 'all', text: 'All' }, ...options]} />
      <div class=${isFiltered ? 'filters used' : 'filters'}>
        <label>Definition <select value=${definition ?? ''} onChange=${event => setFilter({ definition: event.target.value })}>
          ${mayListAll && html`<option value="">all</option>`}${[...new Set([...definitions, definition].filter(Boolean))].map(name => html`<option key=${name}>${name}</option>`)}</select></label>
        <${FilterField} value=${prefix} label="Id begins with" onChange=${next => setFilter({ prefix: next })} />
        <${FilterField} value=${step} label="Current step" onChange=${next => setFilter({ step: next })} />
        <${FilterField} value=${code} label="Error code" onChange=${next => setFilter({ code: next })} />
        <${FilterField} value=${tag} label="Tag" onChange=${next => setFilter({ tag: next })} />
        ${tag && html`<${PurgeTaggedSagas} tag=${tag} definition=${definition} />`}
        ${status === 'stuck' && counts?.stuck > 1 && html`<${Action} name="sagas-retry"
          needs=${`sagas:operate:${definition ? `${definition}/${prefix ?? ''}` : ''}*`} class="end" confirm=${() => retryAll(others)}>Retry all ${formatCount(counts.stuck)}…<//>`}
      </div>
    <//>
    ${isUnordered && !list.problem && html`<p class="more soft">These sagas are in the order of their ids. ${newest.problem.detail}</p>`}
    <${ListTable} list=${list} empty=${html`<${NoSagas} status=${status} isFiltered=${isFiltered} />`}
      columns=${html`<th>Saga</th><th>Status</th><th class="w2">Step</th><th class="w2">Error</th><th class="w1 number">Changed</th>`}>
      ${saga => html`<${Row} key=${`${saga.definition}/${saga.id}`} saga=${saga} />`}
    <//>
    ${!isFiltered && overview?.endedSagasCountedAt && html`<p class="more soft">
      The sagas that have ended were counted <${Since} at=${overview.endedSagasCountedAt} suffix=" ago" />.</p>`}`;
}

function Row({ saga }) {
  const { status, text } = sagaStatus(saga);
  return html`<tr>
    <td class="name"><${RowLink} names=${[saga.definition, saga.id]}>${saga.id}<small>${saga.definition}</small><//></td>
    <td><${Status} status=${status}>${text}<//></td>
    <td class="w2 cut">${saga.step ?? saga.error?.step}</td>
    <td class="w2 cut rest soft" title=${saga.error?.detail}>${saga.error?.detail}</td>
    <td class="w1 number soft"><${Since} at=${saga.updatedAt} /></td>
  </tr>`;
}

const NoSagas = ({ status, isFiltered }) => isFiltered
  ? html`<${Empty} title="No match">Remove a filter to see more.<//>`
  : html`<${Empty} title="No sagas">${status === 'all' ? 'No saga has been started yet.' : `No saga is ${status}.`}<//>`;

/**
 * @param {number} count How many sagas were not retried.
 * @param {{ reason: string }[]} skipped
 */
function explain(count, skipped) {
  const codes = [...new Set(skipped.map(saga => saga.reason))].join(' or ');
  return [
    skipped.length > 0 && `Skipped with the error ${codes}: ${skipped.length}. Open each of them to decide.`,
    count > skipped.length && `Changed in the meantime, or without their definition: ${count - skipped.length}.`,
  ].filter(Boolean).join(' ');
}

/**
 * An operator can only have checked the calls of one step.
 * @param {{ definition?: string, step?: string, code?: string }} filter
 */
const mayConfirm = ({ definition, step, code }) => Boolean(definition && step) && code === 'doubt-expired';

/** Retries all stuck sagas that match the filter, also those that the list does not show. */
const retryAll = filter => confirmBulk({
  list: '/v1/sagas',
  verb: 'retry',
  filter: { ...filter, status: 'stuck' },
  ask: count => ({
    title: `Retry ${countOf(count, 'saga')}`,
    text: html`<p>Each saga repeats the step at which it is stuck. If the cause still exists, it gets stuck again.</p>
      ${mayConfirm(filter) ? html`<p>The target has forgotten these calls, so a repeat could execute them twice.</p>
        <p>Look them up there, and first mark those as done that were executed. A saga that compensates skips the undo of its call.</p>`
      : html`<p>Sagas with the error restored are skipped, unless you filter by that code.</p>
        <p>So are those with doubt-expired, unless you filter by that code, a definition and a step.</p>`}`,
    fields: mayConfirm(filter) && html`<label class="check"><input type="checkbox" name="notExecuted" value=${filter.step} required />
      None of these calls was executed</label>`,
    reason: 'optional',
    button: 'Retry all',
  }),
  body: values => values,
  report: pages => {
    const [retried, refused] = [total(pages, page => page.changed), total(pages, page => page.notChanged)];
    const skipped = pages.flatMap(page => page.skipped ?? []);
    return { text: `Retried: ${formatCount(retried)}. ${explain(refused, skipped)}`.trim(), handled: retried + refused };
  },
});
