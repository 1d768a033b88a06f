import { outage } from '../lib/data.js';
import { useObservable } from '../lib/observable.js';
import { Time } from '../lib/time.js';
import { html } from '../lib/ui.js';
import { CommandLine } from './controls.js';

/** A problem document of the API. */
export const Problem = ({ problem }) => problem && html`<div class="problem" role="alert">
  <strong>${problem.title}</strong> <span>${problem.detail}</span>${problem.more && html`<div>${problem.more}</div>`}
  ${problem.traceId && html`<small>${problem.code ? `Code ${problem.code}, trace id` : 'Trace id'} <code>${problem.traceId}</code></small>`}
</div>`;

/**
 * Says above every page that some of its data is old or missing.
 * @param {{ finding?: { cause: string } }} props What the server knows about the cause.
 */
export function Outage({ finding }) {
  const { cause, oldSince } = useObservable(outage) ?? {};
  return cause && html`<div class="outage" role="alert">
    <strong>${oldSince ? html`This page shows the state at <${Time} at=${oldSince} />.` : 'This page is incomplete.'}</strong>
    ${' '}${finding ? `${finding.cause}.` : html`${cause.title} <span>${cause.detail}</span>`}</div>`;
}

/**
 * Shown instead of data that a view does not have.
 * @param {{ view: import('../lib/data.js').View }} props
 */
export const NoData = ({ view: { state, problem } }) => state === 'loading' ? html`<${Loading} />` : html`<${Problem} problem=${problem} />`;

/** Appears only if loading takes noticeably long. */
export const Loading = () => html`<p class="loading">Loading…</p>`;

/** Shown instead of an empty list: why it is empty, and how to add the first item. */
export const Empty = ({ title, children, command }) => html`<div class="empty">
  <h2>${title}</h2><p>${children}</p>${command && html`<${CommandLine} text=${command} />`}
</div>`;
