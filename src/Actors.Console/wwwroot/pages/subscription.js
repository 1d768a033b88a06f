import { confirmAction } from '../components/action-dialog.js';
import { ActionButton, ApiCall } from '../components/controls.js';
import { DetailsHeader, DetailsTable, NoDetails } from '../components/layout.js';
import { Status } from '../components/status.js';
import { execute, useData } from '../lib/data.js';
import { encode } from '../lib/route.js';
import { Since } from '../lib/time.js';
import { html } from '../lib/ui.js';

/** Events that are not retried. Later events of the same key wait for a decision. */
export const deadLetters = ({ failed }) => failed.filter(event => !event.retryAt);

/** Returns a subscription's icon and text. */
export function subscriptionStatus(subscription) {
  const { status, failed } = subscription;
  if (status !== 'active') return { status: status === 'stopped' ? 'attention' : 'stopped', text: status };
  if (deadLetters(subscription).length > 0) return { status: 'attention', text: 'has failed events' };
  return failed.length > 0 ? { status: 'waiting', text: 'retrying' } : { status: 'active', text: 'active' };
}

function targetOf({ webhook, command, saga }) {
  if (webhook) return webhook.url;
  if (saga) return `new sagas of ${saga.definition}`;
  return command ? `the command ${command.name} of ${command.type} ${command.id ?? '(key of the event)'}` : 'consumers that pull them';
}

function describeLag({ events, isLowerBound }) {
  if (events === 0) return 'All events are handled.';
  return `${isLowerBound ? 'At least ' : ''}${events.toLocaleString('en')} events are not handled yet.`;
}

/** A subscription: how far it is, and the events that it could not handle. */
export function Subscription({ name }) {
  const path = `/v1/subscriptions/${encode(name)}`;
  const { data: subscription, problem } = useData(path, 2);
  if (!subscription) return html`<${NoDetails} kind="Subscription" name=${name} problem=${problem} />`;
  const { lag, failed, reason, to, warning, eventsKeptSince } = subscription;
  const { status, text } = subscriptionStatus(subscription);
  const needs = `subscriptions:operate:${name}`;
  const act = (verb, options, body = {}) => () => confirmAction({
    ...options,
    reason: 'optional',
    run: values => execute('POST', `${path}/actions/${verb}`, { ...body, reason: values.reason || undefined }),
  });
  const pause = act('pause', { title: `Pause ${name}`, text: html`<p>New events wait until you resume it.</p>`, button: 'Pause', done: 'The subscription is paused.' });
  const resume = act('resume', { title: `Resume ${name}`, text: html`<p>It continues where it was paused.</p>`, button: 'Resume', done: 'The subscription continues.' });
  const retry = act('retry', { title: 'Retry all failed events', text: html`<p>Each event is handled again.</p>`, button: 'Retry', done: 'The events are retried.' });
  return html`
    <${DetailsHeader} kind="Subscription" name=${name} status=${html`<${Status} status=${status}><b>${text}</b><//>${reason && `: ${reason}`}
      ${lag && ` ${describeLag(lag)}`}
      ${to && ` Events go to ${targetOf(to)}.`}`}>
      ${failed.length > 0 && html`<${ActionButton} needs=${needs} class="primary" onClick=${retry}>Retry all…<//>`}
      ${subscription.status === 'active' && html`<${ActionButton} needs=${needs} onClick=${pause}>Pause…<//>`}
      ${subscription.status === 'paused' && html`<${ActionButton} needs=${needs} onClick=${resume}>Resume…<//>`}
    <//>
    ${warning && html`<p class="problem" role="alert">${warning}</p>`}
    ${eventsKeptSince && html`<p class="soft">The oldest event that is kept is from <${Since} at=${eventsKeptSince} />.</p>`}
    ${failed.length > 0 && html`<section class="block"><h2>Failed events</h2><${DetailsTable} label="Failed events">
      <thead><tr><th>Event</th><th>Error</th><th class="w1 number">Waiting behind it</th><th class="number">Happened</th><th><span class="hidden">Actions</span></th></tr></thead>
      <tbody>${failed.map(event => {
        const skip = act('skip', {
          title: `Skip ${event.type} of ${event.key}`,
          text: html`<p>This event is never handled. Later events of ${event.key} continue.</p>`,
          button: 'Skip',
          isDangerous: true,
          done: 'The event was skipped.',
        }, { event: event.id });
        return html`<tr key=${event.id}><td class="cut"><b>${event.key}</b> ${event.type}</td><td class="cut rest" title=${event.error}>${event.error}</td>
          <td class="w1 number">${event.waiting}</td><td class="number soft"><${Since} at=${event.at} /></td>
          <td><${ActionButton} needs=${needs} class="danger" onClick=${skip}>Skip…<//></td></tr>`;
      })}</tbody><//></section>`}
    <${ApiCall} path=${path} />`;
}
