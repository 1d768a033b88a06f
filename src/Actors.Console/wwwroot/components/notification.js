import { observable, useObservable } from '../lib/observable.js';
import { html } from '../lib/ui.js';

const notificationTime = 8000;
const notification = observable(/** @type {{ text: string } | null} */ (null));

/**
 * Shows a message for a few seconds. Screen readers read it out.
 * @param {string} text
 */
export function notify(text) {
  const shown = { text };
  notification.set(shown);
  setTimeout(() => notification.get() === shown && notification.set(null), notificationTime);
}

/** @param {import('../lib/api.js').Problem} problem */
export const notifyOf = ({ title, detail }) => notify([title, detail].filter(Boolean).join(' '));

export const Notification = () => html`<div class="notification" role="status">${useObservable(notification)?.text}</div>`;
