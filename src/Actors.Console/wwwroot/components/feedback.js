import { observable, useObservable } from '../lib/observable.js';
import { html } from '../lib/ui.js';
import { CommandLine } from './controls.js';

const notificationTime = 6000;
const notification = observable(null);

/** Shows a message for a few seconds. Screen readers read it out. */
export function notify(text) {
  const shown = { text };
  notification.set(shown);
  setTimeout(() => notification.get() === shown && notification.set(null), notificationTime);
}

export const Notification = () => html`<div class="notification" role="status">${useObservable(notification)?.text}</div>`;

/** A problem document of the API. */
export const Problem = ({ problem }) => problem && html`<div class="problem" role="alert">
  <strong>${problem.title}</strong> <span>${problem.detail}</span>
  ${problem.traceId && html`<small>${problem.code ? `Code ${problem.code}, trace id` : 'Trace id'} <code>${problem.traceId}</code></small>`}
</div>`;

/** Appears only if loading takes noticeably long. */
export const Loading = () => html`<p class="loading">Loading…</p>`;

/** Shown instead of an empty list: why it is empty, and how to add the first item. */
export const Empty = ({ title, children, command }) => html`<div class="empty">
  <h2>${title}</h2><p>${children}</p>${command && html`<${CommandLine} text=${command} />`}
</div>`;
