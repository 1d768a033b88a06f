import { Action } from '../components/action.js';
import { ApiCall } from '../components/controls.js';
import { eventLink } from '../components/events.js';
import { RecordEvents } from '../components/history.js';
import { Json } from '../components/json.js';
import { DetailsHeader, NoDetails } from '../components/layout.js';
import { Status } from '../components/status.js';
import { useData } from '../lib/data.js';
import { encode } from '../lib/route.js';
import { Since } from '../lib/time.js';
import { html } from '../lib/ui.js';
import { countOf } from '../lib/words.js';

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
  return `${isLowerBound ? 'At least ' : ''}${countOf(events, 'event is', 'events are')} not handled yet.`;
}

/** A subscription: how far it is, and the events that it could not handle. */
export function Subscription({ name }) {
  const path = `/v1/subscriptions/${encode(name)}`;
  const view = useData(path, 2);
  const { data: subscription } = view;
  if (!subscription) return html`<${NoDetails} kind="Subscription" name=${name} view=${view} />`;
  const { lag, failed, reason, to, warning, eventsKeptSince } = subscription;
  const { status, text } = subscriptionStatus(subscription);
  const needs = `subscriptions:operate:${name}`;
  const ask = (verb, options, body = {}) => () => ({
    ...options,
    reason: 'optional',
    run: (values, { execute }) => execute('POST', `${path}/actions/${verb}`, { ...body, ...values }),
  });
  const pause = ask('pause', { title: `Pause ${name}`, text: html`<p>New events wait until you resume it.</p>`, button: 'Pause', done: 'The subscription is paused.' });
  const resume = ask('resume', { title: `Resume ${name}`, text: html`<p>It continues where it was paused.</p>`, button: 'Resume', done: 'The subscription continues.' });
  const obstacle = { paused: 'Resume the subscription first.', stopped: 'The subscription has stopped.' }[subscription.status];
  return html`
    <${DetailsHeader} kind="Subscription" name=${name} status=${html`<${Status} status=${status}><b>${text}</b><//>${reason ? `: ${reason}` : '.'}
      ${lag && ` ${describeLag(lag)}`}
      ${to && ` Events go to ${targetOf(to)}.`}`}>
      ${failed.length > 0 && html`<${Action} name="events-retry" needs=${needs} class="primary" obstacle=${obstacle}
        confirm=${() => retryAll(path, failed)}>Retry all…<//>`}
      ${subscription.status === 'active' && html`<${Action} name="subscription-pause" needs=${needs} confirm=${pause}>Pause…<//>`}
      ${subscription.status === 'paused' && html`<${Action} name="subscription-resume" needs=${needs} confirm=${resume}>Resume…<//>`}
    <//>
    ${warning && html`<p class="problem" role="alert">${warning}</p>`}
    ${eventsKeptSince && html`<p class="soft">The oldest event that is kept is from <${Since} at=${eventsKeptSince} />.</p>`}
    ${failed.length > 0 && html`<section class="block"><h2>Failed events</h2><ul class="failed-events">
      ${failed.map(event => html`<${FailedEvent} key=${event.id} event=${event} ask=${ask} needs=${needs} obstacle=${obstacle} />`)}</ul></section>`}
    <${RecordEvents} kind="subscription" name=${name} />
    <${ApiCall} path=${path} />`;
}

/** Retries the events that the page shows, and none that fails while the dialog is open. */
function retryAll(path, failed) {
  const left = [...failed];
  let retried = 0;
  return {
    title: `Retry ${countOf(failed.length, 'failed event')}`,
    text: html`<p>Each event is handled again.</p>`,
    button: 'Retry',
    reason: 'optional',
    run: async (values, { execute, closed }) => {
      while (left.length > 0 && !closed.aborted) {
        const { status, data, problem } = await execute('POST', `${path}/actions/retry`, { ...values, event: left[0].id });
        const isSettledAlready = status === 404;
        if (problem && !isSettledAlready) return { problem: { ...problem, more: `Retried until then: ${retried}.` } };
        retried += data?.retried ?? 0;
        left.shift();
      }

      return {};
    },
    done: () => `Retried: ${retried} of ${failed.length}. An event that fails again stays in the list.`,
  };
}

function FailedEvent({ event: { id, kind, key, type, at, error, waiting, data }, ask, needs, obstacle }) {
  const retry = ask('retry', {
    title: `Retry ${type} of ${key}`,
    text: html`<p>This event is handled again.</p>`,
    button: 'Retry',
    done: 'The event is retried. If it fails again, it stays in the list.',
  }, { event: id });
  const skip = ask('skip', {
    title: `Skip ${type} of ${key}`,
    text: html`<p>This event is never handled. Later events of ${key} continue.</p>`,
    button: 'Skip',
    isDangerous: true,
    done: 'The event was skipped.',
  }, { event: id });
  const href = kind && eventLink({ kind, key });
  return html`<li>
    <p><b>${href ? html`<a class="link" href=${href}>${key}</a>` : key}</b> ${type} <small><${Since} at=${at} suffix=" ago" />
      ${waiting > 0 && `, ${countOf(waiting, 'event waits', 'events wait')} behind it`}</small></p>
    <p class="soft">${error}</p>
    ${data !== undefined && html`<details class="result"><summary>Data</summary><${Json} value=${data} /></details>`}
    <div class="actions"><${Action} name="event-retry" needs=${needs} obstacle=${obstacle} confirm=${retry}>Retry…<//>
      <${Action} name="event-skip" needs=${needs} class="danger" confirm=${skip}>Skip…<//></div>
  </li>`;
}
