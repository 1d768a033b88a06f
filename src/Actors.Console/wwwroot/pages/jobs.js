import { Choice, FilterField } from '../components/controls.js';
import { Empty } from '../components/feedback.js';
import { ListHeader, RowLink, Split } from '../components/layout.js';
import { ListTable, useList } from '../components/list.js';
import { JobStatus, jobStatuses } from '../components/status.js';
import { useOverview } from '../lib/catalog.js';
import { useData } from '../lib/data.js';
import { useObservable } from '../lib/observable.js';
import { useRefusal } from '../lib/rights.js';
import { link, query, route, setFilter } from '../lib/route.js';
import { Since, Time } from '../lib/time.js';
import { html } from '../lib/ui.js';
import { BulkActions } from './job-actions.js';
import { JobClasses, useJobClasses } from './job-classes.js';
import { Job } from './job.js';

/** @typedef {Record<string, string | undefined>} Filter */

const tagsMax = 2;

const filterBy = (/** @type {string} */ key) => (/** @type {string} */ value) => setFilter({ [key]: value });
const choose = (/** @type {string} */ key) => (/** @type {{ target: HTMLSelectElement }} */ event) => filterBy(key)(event.target.value);

export function Jobs() {
  const { names: [name, id], filter } = useObservable(route);
  return html`<${Split} list=${html`<${List} filter=${filter} hasDetails=${Boolean(id)} />`}>
    ${id && html`<${Job} key=${`${name}/${id}`} name=${name} id=${id} />`}<//>`;
}

/** @param {{ filter: Filter, hasDetails: boolean }} props */
function List({ filter, hasDetails }) {
  const { status = 'all', code, tag, prefix, due } = filter;
  const { classes } = useJobClasses();

  // A caller with rights for some classes cannot list all jobs.
  const mayListAll = !useRefusal('sagas:see:*');
  const name = filter.name ?? (mayListAll ? undefined : classes[0]?.name);
  const others = { name, code, tag, prefix, due };
  const isFiltered = Object.values(others).some(Boolean);
  const overview = useOverview().data;
  const isCounted = useRefusal('cluster:see:*') || isFiltered;
  const matching = useData(isCounted ? `/v1/jobs/count${query(others)}` : null, 5).data;
  const counts = isCounted ? matching?.byStatus : overview?.jobs;
  const wanted = { ...others, status: status === 'all' ? '' : status };
  const newest = useList('/v1/jobs', { ...wanted, order: 'newest' }, 2);

  // A store without an index of start times refuses the order for many jobs.
  const isUnordered = newest.problem?.status === 400;
  const byId = useList(isUnordered ? '/v1/jobs' : null, wanted, 2);
  const names = [...new Set([...overview?.jobNames ?? [], ...classes.map(one => one.name), name].filter(Boolean))];

  // The numbers of a class would not be those of a narrower filter.
  const showsClasses = !hasDetails && !code && !tag && !prefix;
  const options = Object.keys(jobStatuses).map(value => ({ value, text: value[0].toUpperCase() + value.slice(1), count: counts?.[value] }));
  return html`
    <${ListHeader} title="Jobs">
      <${Choice} label="Status" value=${status} onChange=${filterBy('status')}
        options=${[{ value: 'all', text: 'All' }, ...options]} />
      <div class=${isFiltered ? 'filters used' : 'filters'}>
        <label>Name <select value=${name ?? ''} onChange=${choose('name')}>
          ${mayListAll && html`<option value="">all</option>`}${names.map(one => html`<option key=${one}>${one}</option>`)}</select></label>
        ${(due || ['scheduled', 'retrying'].includes(status)) && html`<label>Due <select value=${due ?? ''} onChange=${choose('due')}>
          <option value="">at any time</option><option value="true">now</option><option value="false">later</option></select></label>`}
        <${FilterField} value=${tag} label="Tag" onChange=${filterBy('tag')} />
        <${FilterField} value=${prefix} label="Id begins with" onChange=${filterBy('prefix')} />
        <${FilterField} value=${code} label="Error code" onChange=${filterBy('code')} />
        <${BulkActions} filter=${wanted} count=${status === 'all' ? matching?.count : counts?.[status]} />
      </div>
    <//>
    ${showsClasses && html`<${JobClasses} name=${name} />`}
    <${ListTable} list=${isUnordered ? byId : newest} empty=${html`<${NoJobs} status=${status} isFiltered=${isFiltered} />`}
      columns=${html`<th>Job and input</th><th class="w3">Tags</th><th>Status</th><th class="w2">Error or progress</th>
        <th class="w1 number">Enqueued</th>`}>
      ${(/** @type {import('./job.js').JobBody} */ job) => html`<${Row} key=${`${job.name}/${job.id}`} job=${job} wantedTag=${tag} />`}
    <//>
    ${!isFiltered && overview?.endedSagasCountedAt && html`<p class="more soft">
      The jobs that have ended were counted <${Since} at=${overview.endedSagasCountedAt} suffix=" ago" />.</p>`}`;
}

/** @param {{ job: import('./job.js').JobBody, wantedTag?: string }} props */
function Row({ job, wantedTag }) {
  const progress = job.status === 'running' && job.progress ? `${job.progress.percent}% ${job.progress.message ?? ''}` : undefined;
  const note = progress ?? job.error?.detail;
  const { inputStart = '' } = job;
  const tags = (job.tags ?? []).toSorted((one, other) => Number(other === wantedTag) - Number(one === wantedTag));
  const dueAt = ['scheduled', 'retrying'].includes(job.status) ? job.nextAttemptAt ?? job.dueAt : undefined;

  // Without an input to show, only the id tells jobs apart.
  const summary = summarize(inputStart) || job.id;
  return html`<tr>
    <td class="job" title=${`${job.id}\n${inputStart}`}><${RowLink} names=${[job.name, job.id]}>
      <b>${job.name}</b> <code class="cut">${summary}</code><//></td>
    <td class="w3 job-tags">${tags.slice(0, tagsMax).map(tag => html`
      <a key=${tag} class="cut" title=${tag} href=${link('jobs', [], { tag })}>${tag}</a>`)}
      ${tags.length > tagsMax && html`<small>+${tags.length - tagsMax}</small>`}</td>
    <td><${JobStatus} status=${job.status} />${dueAt && html`<small class="due">due <${Time} at=${dueAt} /></small>`}</td>
    <td class="w2 cut job-note soft" title=${note}>${note}</td>
    <td class="w1 number soft"><${Since} at=${job.enqueuedAt} /></td>
  </tr>`;
}

/** Makes the start of a JSON object shorter: {"order":4711,"to":"ada"} becomes order: 4711, to: "ada". */
function summarize(/** @type {string} */ json) {
  const members = json.startsWith('{') ? json.slice(1).replace(/\}$/, '') : json;
  return members.replace(/"((?:[^"\\]|\\.)*)(?:"(:)?|$)|,/g, (token, text, colon) => {
    if (colon) return `${text}: `;
    return token === ',' ? ', ' : token;
  });
}

/** @param {{ status: string, isFiltered: boolean }} props */
const NoJobs = ({ status, isFiltered }) => isFiltered
  ? html`<${Empty} title="No match">Remove a filter to see more.<//>`
  : html`<${Empty} title="No jobs">${status === 'all' ? 'No job has been enqueued yet.' : `No job has the status ${status}.`}<//>`;
