import { useData } from '../lib/data.js';
import { query } from '../lib/route.js';
import { Time } from '../lib/time.js';
import { html, useState } from '../lib/ui.js';
import { describeEvent } from './events.js';
import { NoData } from './feedback.js';
import { JsonPreview } from './json.js';

/** @typedef {{ id: string, kind: string, key: string, type: string, at: string, by?: string, data: any }} FeedEvent */

/**
 * Reads one page of the events that match a filter, newest first. It is read again like all data, so a purge also empties old pages.
 * @param {Record<string, string | number | undefined>} filter
 */
export function useHistory(filter) {
  const address = query(filter);
  const [visited, setVisited] = useState({ address, cursors: [] });

  /** @type {string[]} */
  const cursors = visited.address === address ? visited.cursors : [];
  const view = useData(`/v1/events/history${query({ ...filter, cursor: cursors.at(-1) })}`, 5);
  const next = view.data?.nextCursor;
  const goTo = (/** @type {string[]} */ path) => () => setVisited({ address, cursors: path });
  return {
    view,
    events: /** @type {FeedEvent[]} */ (view.data?.items ?? []),
    showOlder: next ? goTo([...cursors, next]) : undefined,
    showNewer: cursors.length > 0 ? goTo(cursors.slice(0, -1)) : undefined,
  };
}

/** @param {{ history: ReturnType<typeof useHistory> }} props */
export const Pager = ({ history: { view, events, showOlder, showNewer } }) => (showOlder || showNewer) && html`<p class="more pager">
  <button type="button" disabled=${!showNewer} onClick=${showNewer}>Newer</button>
  <button type="button" disabled=${!showOlder} onClick=${showOlder}>Older</button>
  ${view.data && !showOlder && html`<small>No older event is kept.</small>`}
  ${showOlder && events.length === 0 && html`<small>No match so far, but there are older events.</small>`}</p>`;

/**
 * The events of one record, and who caused them.
 * @param {{ kind: string, name: string }} props
 */
export function RecordEvents({ kind, name }) {
  const history = useHistory({ kind, key: name, limit: 12 });
  const { view, events, showOlder, showNewer } = history;
  const isEmpty = view.data && events.length === 0 && !showOlder && !showNewer;
  if (isEmpty) return null;
  return html`<section class="block"><h2>Events</h2>
    ${view.state === 'forbidden' ? html`<p class="soft">${view.problem?.detail}</p>` : !view.data && html`<${NoData} view=${view} />`}
    <ul class="recent">${events.map(event => html`<li key=${event.id}>
      <small><${Time} at=${event.at} /></small> <b>${event.type}</b> ${event.by && `by ${event.by} `}
      ${describeEvent(event) ?? html`<${JsonPreview} value=${event.data} />`}</li>`)}</ul>
    <${Pager} history=${history} /></section>`;
}
