import { ApiCall, Context, CopyButton } from '../components/controls.js';
import { Loading, NoData } from '../components/feedback.js';
import { RecordEvents } from '../components/history.js';
import { Json } from '../components/json.js';
import { DetailsHeader, DetailsTable, NoDetails } from '../components/layout.js';
import { SagaCalls, adviceOnError } from '../components/saga-calls.js';
import { LockNote, ParentNote, SagaChildren } from '../components/saga-family.js';
import { SagaSteps } from '../components/saga-steps.js';
import { Status, sagaStatus } from '../components/status.js';
import { useData } from '../lib/data.js';
import { useRefusal } from '../lib/rights.js';
import { encode, link, navigate } from '../lib/route.js';
import { Since, Time, duration } from '../lib/time.js';
import { html, useEffect } from '../lib/ui.js';
import { PurgeSaga } from './purge-actions.js';
import { SagaActions, waitsAt } from './saga-actions.js';

const finalStatuses = ['completed', 'compensated', 'terminated'];

/** A saga: its steps, its data, and what an operator can do. */
export function Saga({ definition, id }) {
  const path = `/v1/sagas/${encode(definition)}/${encode(id)}`;
  const view = useData(path, 2);
  const { data: saga } = view;
  const refusal = useRefusal(`sagas:read:${definition}/${id}`);
  const historyView = useData(refusal ? null : `${path}/history`, 2);
  const history = historyView.data?.items;
  const planned = useData(`${path}/plan`, 2);
  const isJob = Boolean(useData(view.problem ? `/v1/jobs/${encode(definition)}/${encode(id)}` : null, 2).data);

  // Locks, schedules and events name a job as they name a saga, and link to this page.
  useEffect(() => {
    if (isJob) navigate(link('jobs', [definition, id]), { replace: true });
  }, [isJob]);
  if (isJob) return html`<${Loading} />`;
  if (!saga) return html`<${NoDetails} kind=${`Saga ${definition}`} name=${id} view=${view} />`;
  const { status, text: statusText } = sagaStatus(saga);
  const isFinal = finalStatuses.includes(saga.status);
  const plan = planned.data ?? (planned.problem && history && planFrom(history, saga.step));
  return html`
    <${DetailsHeader} kind=${html`Saga <a href=${link('sagas', [], { definition })}>${definition}</a>`} name=${id} status=${html`
      <${Status} status=${status}><b>${statusText}</b><//>${saga.step && html` at <b>${placeOf(saga)}</b>`}
      ${' '}${isFinal ? html`after ${duration(Date.parse(saga.updatedAt) - Date.parse(saga.startedAt))}, <${Since} at=${saga.updatedAt} suffix=" ago" />` : html`for <${Since} at=${saga.updatedAt} />`}
      ${saga.nextAttemptAt && saga.status !== 'paused' && html`. ${waitsAt(saga, plan) ? 'Waits until' : 'Next attempt at'} <${Time} at=${saga.nextAttemptAt} />`}${signalNote(saga)}${saga.deadlineAt && html`. Deadline: <${Time} at=${saga.deadlineAt} />`}`}>
      ${!isFinal && html`<${SagaActions} path=${path} saga=${saga} plan=${plan} />`}
      ${isFinal && !saga.purged && html`<${PurgeSaga} definition=${definition} id=${id} path=${path} />`}
    <//>
    <${ParentNote} parent=${saga.parent} />
    <${Origin} saga=${saga} />
    ${saga.purged && html`<p class="soft">This saga was purged. Its input, results and steps are gone.</p>`}
    ${saga.error && html`<p class=${`error is-${status}`}><b>${saga.error.code}</b> ${saga.error.detail}</p>`}
    ${adviceOnError(saga) && html`<p class="advice">${adviceOnError(saga)}</p>`}
    ${saga.error?.code === 'child-stuck' && html`<${SagaChildren} saga=${saga} />`}
    <${SagaCalls} saga=${saga} />
    ${refusal && saga.locks?.map(lock => html`<${LockNote} key=${lock.step} lock=${lock} />`)}
    ${planned.problem?.status === 404 && !saga.purged && html`<p class="soft">This version of the server does not have the saga's definition, so later steps are not shown.</p>`}
    ${refusal ? html`<p class="soft">You may not read the steps and data of this saga. ${refusal}</p>` : !saga.purged && html`
      ${plan && history ? html`<${SagaSteps} saga=${saga} plan=${plan} history=${history} />` : html`<${NoData} view=${history ? planned : historyView} />`}
      <${Context} values=${saga.context} />
      ${saga.input !== undefined && html`<section class="block"><h2>Input</h2><${Json} value=${saga.input} /></section>`}`}
    ${saga.error?.code !== 'child-stuck' && html`<${SagaChildren} saga=${saga} />`}
    ${history && !saga.purged && html`<${History} items=${history} />`}
    <${RecordEvents} kind=${`saga/${definition}`} name=${id} />
    <${ApiCall} path=${path} /><${ApiCall} path=${`${path}/history`} /><${ApiCall} path=${`${path}/plan`} />`;
}

const Origin = ({ saga: { startedAt, startedBy, traceId, tags = [] } }) => html`
  <p class="origin soft">Started at <${Time} at=${startedAt} />${startedBy && html` by <b>${startedBy}</b>`}</p>
  ${traceId && html`<p class="origin trace soft">Trace <code>${traceId}</code>
    <${CopyButton} text=${traceId} label="Copy the trace id" /></p>`}
  ${tags.length > 0 && html`<p class="tags">${tags.map(tag => html`<a key=${tag} href=${link('sagas', [], { tag })}>${tag}</a>`)}</p>`}`;

/**
 * The signal that would end the retries of the current step.
 * @param {{ waitsFor?: string, awaitedSignal?: string }} saga
 */
const signalNote = ({ waitsFor, awaitedSignal }) => waitsFor === 'retry' && awaitedSignal
  && html`, unless the signal <b>${awaitedSignal}</b> arrives`;

/** The current step, and in a loop its current item. */
const placeOf = ({ step, items }) => items?.current === undefined ? step : `${step}, item ${items.current}`;

/** The steps that are known from the history, for a saga whose definition the server does not have. */
const planFrom = (history, step) => ({
  steps: [...new Set([...history.map(entry => entry.step), step])].filter(Boolean).map(name => ({ name, do: name })),
});

const History = ({ items }) => html`<details class="block"><summary><h2>History</h2> <small>${items.length}</small></summary>
  <${DetailsTable} label="History">
    <thead><tr><th>Time</th><th>Step</th><th>Outcome</th><th class="number">Attempt</th><th class="w1">Error</th></tr></thead>
    <tbody>${items.map((entry, i) => html`<tr key=${i}>
      <td class="soft"><${Time} at=${entry.at} /></td><td>${entry.step}${entry.item !== undefined && `, item ${entry.item}`}</td><td>${entry.op} ${entry.outcome}${entry.by && ` by ${entry.by}`}</td><td class="number">${entry.attempt || ''}</td>
      <td class="w1 soft">${[entry.code, entry.detail].filter(Boolean).join(': ')}</td></tr>`)}</tbody>
  <//>
</details>`;
