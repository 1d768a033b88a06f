import { Action } from '../components/action.js';
import { ApiCall } from '../components/controls.js';
import { NoData } from '../components/feedback.js';
import { DetailsTable } from '../components/layout.js';
import { useData } from '../lib/data.js';
import { encode } from '../lib/route.js';
import { Time } from '../lib/time.js';
import { html } from '../lib/ui.js';

/** @typedef {{ tenant?: string, context?: Record<string, string> }} Sender */
/** @typedef {Sender & { id: string, target: string, name: string, attempts: number, code: string, detail?: string }} FailedMessage */
/**
 * @typedef {{ name: string, answering: boolean, failed: number, reportedAt: string, messages: FailedMessage[], unreadable?: string[] }}
 *   Outbox
 */

const path = '/v1/outboxes';

const silenceAdvice = 'Start its application. If that runs, see its log, and check its database.';

const unreadableAdvice = "Messages wait there, and failed ones are not listed. The application's log has the cause.";

/** The failed messages of all applications. The overview leads here. */
export function Outboxes() {
  // While messages have failed, each request makes every instance of their application read its database.
  const view = useData(path, 5);
  const { data } = view;
  return html`<article class="details outboxes">
    <header class="details-header"><h1>Failed outbox messages</h1>
      <p class="sentence">Applications have saved these messages with their own rows, and could not deliver them.</p></header>
    ${!data && html`<${NoData} view=${view} />`}
    ${data?.items.length === 0 && html`<p class="soft">No outbox has reported a failed message.</p>`}
    ${data?.items.map((/** @type {Outbox} */ outbox) => html`<section class="block" key=${outbox.name}><h2>${outbox.name}</h2>
      ${!outbox.answering && html`<${Silence} outbox=${outbox} />`}
      ${outbox.unreadable && html`<p class="problem"><strong>The outbox cannot read ${outbox.unreadable.join(', ')}.</strong>
        ${' '}${unreadableAdvice}</p>`}
      ${outbox.messages.length > 0 && html`<${Messages} outbox=${outbox} />`}</section>`)}
    <${ApiCall} path=${path} />
  </article>`;
}

/** @param {{ outbox: Outbox }} props */
const Silence = ({ outbox: { failed, reportedAt } }) => html`<p class="problem"><strong>The outbox does not answer.</strong>
  ${' '}At <${Time} at=${reportedAt} />, it had failed messages: ${failed.toLocaleString('en')}. ${silenceAdvice}</p>`;

/** @param {{ outbox: Outbox }} props */
const Messages = ({ outbox: { name, failed, messages } }) => html`
  ${failed > messages.length && html`<p class="soft">The oldest ${messages.length} of ${failed.toLocaleString('en')}.</p>`}
  <${DetailsTable} label=${`Failed messages of ${name}`}>
    <thead><tr><th>Message</th><th>Error</th><th class="w1 number">Attempts</th><th><span class="hidden">Actions</span></th></tr></thead>
    <tbody>${messages.map(message => html`<${Message} key=${message.id} outbox=${name} message=${message} />`)}</tbody><//>`;

/** A retry delivers these as new messages, which the checks that have stopped them would otherwise prevent. */
const retryRisks = new Map([
  ['message-too-old', 'An earlier attempt may have taken effect. Check the target first, or the message can take effect twice.'],
  ['target-purged', 'The target was purged. The message can create it again.'],
]);

/** @param {Sender} props */
function Sender({ tenant, context }) {
  const parts = Object.entries(context ?? {}).map(([key, value]) => `${key}: ${value}`);
  if (tenant) parts.unshift(`In the database of ${tenant}`);
  return parts.length > 0 && html`<div class="soft">${parts.join(', ')}</div>`;
}

/** @param {{ outbox: string, message: FailedMessage }} props */
function Message({ outbox, message: { id, target, name, attempts, code, detail, tenant, context } }) {
  const needs = `outboxes:operate:${outbox}`;
  const subject = name ? `${name} to ${target}` : `the start of ${target}`;
  /**
   * @param {string} verb
   * @param {{ text: unknown, button: string, isDangerous: boolean, done: string }} options
   * @returns {() => import('../components/action-dialog.js').Confirmation}
   */
  const act = (verb, options) => () => ({
    ...options,
    title: `${options.button} ${subject}`,
    reason: 'optional',
    reasonPlace: "Written to the application's log",
    run: (values, { execute }) => execute('POST', `${path}/${encode(outbox)}/messages/${id}/actions/${verb}`, values),
  });
  const retry = act('retry', {
    text: html`<p>${retryRisks.get(code) ?? 'The message is tried again now. If it fails again, it stays in the list.'}</p>`,
    button: 'Retry',
    isDangerous: retryRisks.has(code),
    done: 'The message is retried.',
  });
  const drop = act('drop', {
    text: html`<p>The message is deleted. It is never delivered, unless an attempt is in progress.</p>`,
    button: 'Drop',
    isDangerous: true,
    done: 'The message was dropped.',
  });
  return html`<tr><td class="text"><b>${target}</b> ${name || 'start'}<${Sender} tenant=${tenant} context=${context} /></td>
    <td class="text"><b>${code}</b> ${detail}</td>
    <td class="w1 number">${attempts}</td>
    <td class="number"><${Action} name="outbox-retry" needs=${needs} confirm=${retry}>Retry…<//>
      ${' '}<${Action} name="outbox-drop" needs=${needs} class="danger" confirm=${drop}>Drop…<//></td></tr>`;
}
