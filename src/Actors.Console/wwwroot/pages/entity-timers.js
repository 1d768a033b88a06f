import { Action } from '../components/action.js';
import { DetailsTable } from '../components/layout.js';
import { Status } from '../components/status.js';
import { useData } from '../lib/data.js';
import { writeJson } from '../lib/json.js';
import { encode } from '../lib/route.js';
import { Time } from '../lib/time.js';
import { html } from '../lib/ui.js';

/**
 * @typedef {object} Timer
 * @property {string} name
 * @property {string} command
 * @property {string} [target] Where a send goes.
 * @property {unknown} body
 * @property {string} dueAt
 * @property {{ code: string, detail: string, attempts: number }} [failure]
 */

const timersMax = 100;

/**
 * The timers of an entity and its pending sends, the failed ones first.
 * @param {{ type: string, id: string, path: string }} props
 */
export function Timers({ type, id, path }) {
  /** @type {Timer[]} */
  const all = useData(`${path}/timers`, 2).data?.items ?? [];
  if (all.length === 0) return null;
  const shown = [...all.filter(timer => timer.failure), ...all.filter(timer => !timer.failure)].slice(0, timersMax);
  const needs = `entities:operate:${type}/${id}`;
  return html`<section class="block timers"><h2>Timers</h2><${DetailsTable} label="Timers">
    <thead><tr><th>Timer</th><th>Command</th><th class="number">Due</th><th><span class="hidden">Actions</span></th></tr></thead>
    <tbody>${shown.map(timer => html`<${Row} key=${timer.name} timer=${timer} path=${path} needs=${needs} />`)}</tbody><//>
    ${all.length > shown.length && html`<p class="more">The first ${timersMax} of ${all.length} are shown.</p>`}</section>`;
}

/** @param {{ timer: Timer, path: string, needs: string }} props */
function Row({ timer: { name, command, target, body, dueAt, failure }, path, needs }) {
  /** @type {(verb: string) => import('../components/action-dialog.js').Confirmation['run']} */
  const send = verb => (values, { execute }) => execute('POST', `${path}/timers/${encode(name)}/actions/${verb}`, values);
  const retry = () => ({
    title: `Retry the timer ${name}`,
    text: html`<p>Its command ${command} is tried again now.</p>`,
    button: 'Retry',
    reason: 'optional',
    run: send('retry'),
    done: 'The timer was retried.',
  });
  const cancel = () => ({
    title: `Cancel the timer ${name}`,
    text: target
      ? html`<p>Its command ${command} is no longer sent to ${target}. An attempt without an answer may have taken effect.</p>`
      : html`<p>Its command ${command} is never executed.</p>`,
    button: 'Cancel the timer',
    isDangerous: true,
    reason: 'optional',
    run: send('cancel'),
    done: 'The timer was cancelled.',
  });
  const detail = failure ? `has failed: ${failure.detail}` : writeJson(body);
  return html`<tr>
    <td class="cut"><${Status} status=${failure ? 'attention' : 'pending'}>${name}<//></td>
    <td class="cut rest" title=${detail}><b>${command}</b> ${target && `to ${target} `}${detail}</td>
    <td class="number soft"><${Time} at=${dueAt} /></td>
    <td>${failure && html`<${Action} name="timer-retry" needs=${needs} confirm=${retry}>Retry…<//> `}
      <${Action} name="timer-cancel" needs=${needs} class="danger" confirm=${cancel}>Cancel…<//></td>
  </tr>`;
}
