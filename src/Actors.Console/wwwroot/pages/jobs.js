import { confirmAction } from '../components/action-dialog.js';
import { ActionButton, Choice, FilterField } from '../components/controls.js';
import { Empty } from '../components/feedback.js';
import { ListHeader, RowLink, Split } from '../components/layout.js';
import { ListTable, useList } from '../components/list.js';
import { JobStatus, jobStatuses } from '../components/status.js';
import { execute, useData } from '../lib/data.js';
import { useObservable } from '../lib/observable.js';
import { query, route, setFilter } from '../lib/route.js';
import { Since } from '../lib/time.js';
import { html } from '../lib/ui.js';
import { Job } from './job.js';

/** @typedef {Record<string, string | undefined>} Filter */

const filterBy = (/** @type {string} */ key) => (/** @type {string} */ value) => setFilter({ [key]: value });
const chooseName = (/** @type {{ target: HTMLSelectElement }} */ event) => setFilter({ name: event.target.value });

export function Jobs() {
  const { names: [name, id], filter } = useObservable(route);
  return html`<${Split} list=${html`<${List} filter=${filter} />`}>
    ${id && html`<${Job} key=${`${name}/${id}`} name=${name} id=${id} />`}<//>`;
}

/** @param {{ filter: Filter }} props */
function List({ filter }) {
  const { status = 'all', name, code, tag, prefix } = filter;
  const others = { name, code, tag, prefix };
  const isFiltered = Object.values(others).some(Boolean);
  const overview = useData('/v1/overview', 2).data;
  const matching = useData(isFiltered ? `/v1/jobs/count${query(others)}` : null, 5).data?.byStatus;
  const counts = isFiltered ? matching : overview?.jobs;
  const wanted = { ...others, status: status === 'all' ? '' : status };
  const newest = useList('/v1/jobs', { ...wanted, order: 'newest' }, 2);

  // A store without an index of start times refuses the order for many jobs.
  const isUnordered = newest.problem?.status === 400;
  const byId = useList(isUnordered ? '/v1/jobs' : null, wanted, 2);
  const names = [...new Set([...overview?.jobNames ?? [], name].filter(Boolean))];
  const options = Object.keys(jobStatuses).map(value => ({ value, text: value[0].toUpperCase() + value.slice(1), count: counts?.[value] }));
  return html`
    <${ListHeader} title="Jobs">
      <${Choice} label="Status" value=${status} onChange=${filterBy('status')}
        options=${[{ value: 'all', text: 'All' }, ...options]} />
      <div class=${isFiltered ? 'filters used' : 'filters'}>
        <label>Name <select value=${name ?? ''} onChange=${chooseName}>
          <option value="">all</option>${names.map(one => html`<option key=${one}>${one}</option>`)}</select></label>
        <${FilterField} value=${prefix} label="Id begins with" onChange=${filterBy('prefix')} />
        <${FilterField} value=${code} label="Error code" onChange=${filterBy('code')} />
        <${FilterField} value=${tag} label="Tag" onChange=${filterBy('tag')} />
        ${status === 'failed' && counts?.failed > 1 && html`<${ActionButton} class="end" onClick=${() => retryAll(counts.failed, others)}
          needs=${`sagas:operate:${name ? `${name}/${prefix ?? ''}` : ''}*`}>Retry all ${counts.failed}…<//>`}
      </div>
    <//>
    <${ListTable} list=${isUnordered ? byId : newest} empty=${html`<${NoJobs} status=${status} isFiltered=${isFiltered} />`}
      columns=${html`<th>Job</th><th>Status</th><th class="w2">Error or progress</th><th class="w1 number">Enqueued</th>`}>
      ${(/** @type {import('./job.js').JobBody} */ job) => html`<${Row} key=${`${job.name}/${job.id}`} job=${job} />`}
    <//>`;
}

/** @param {{ job: import('./job.js').JobBody }} props */
function Row({ job }) {
  const progress = job.status === 'running' && job.progress ? `${job.progress.percent}% ${job.progress.message ?? ''}` : undefined;
  const note = progress ?? job.error?.detail;
  return html`<tr>
    <td class="name"><${RowLink} names=${[job.name, job.id]}>${job.id}<small>${job.name}</small><//></td>
    <td><${JobStatus} status=${job.status} /></td>
    <td class="w2 cut rest soft" title=${note}>${note}</td>
    <td class="w1 number soft"><${Since} at=${job.enqueuedAt} /></td>
  </tr>`;
}

/** @param {{ status: string, isFiltered: boolean }} props */
const NoJobs = ({ status, isFiltered }) => isFiltered
  ? html`<${Empty} title="No match">Remove a filter to see more.<//>`
  : html`<${Empty} title="No jobs">${status === 'all' ? 'No job has been enqueued yet.' : `No job has the status ${status}.`}<//>`;

/**
 * Retries all failed jobs that match the filter, also those that the list does not show.
 * @param {number} count
 * @param {Filter} filter
 */
const retryAll = (count, filter) => confirmAction({
  title: `Retry ${count} jobs`,
  text: html`<p>Each job runs again, and gets all its attempts again. If the cause still exists, it fails again.</p>`,
  reason: 'optional',
  button: 'Retry all',
  run: async ({ reason }) => {
    let cursor;
    const left = [];
    do {
      const { data, problem } = await execute('POST', `/v1/jobs/actions/retry${query({ ...filter, cursor })}`, reason ? { reason } : {});
      if (problem) return { problem };
      cursor = data.nextCursor;
      left.push(...data.notRetried);
    } while (cursor);

    if (left.length === 0) return {};
    return { problem: { title: `Jobs that were not retried: ${left.length}.`, detail: `One is ${left[0].id}. ${left[0].detail}` } };
  },
  done: 'All jobs are retried.',
});
