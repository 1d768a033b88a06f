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
 * @param {Record<string, string | number | undefined>} filter With a cursor, the page begins there.
 */
export function useHistory(filter) {
  const view = useData(`/v1/events/history${query(filter)}`, 5);
  return { view, events: /** @type {FeedEvent[]} */ (view.data?.items ?? []), cursor: filter.cursor, next: view.data?.nextCursor };
}

/** @param {{ history: ReturnType<typeof useHistory>, goTo: (cursor?: string) => void }} props */
export const Pager = ({ history: { view, events, cursor, next }, goTo }) => (next || cursor) && html`<p class="more pager">
  <button type="button" disabled=${!cursor} onClick=${() => goTo()}>Newest</button>
  <button type="button" disabled=${!next} onClick=${() => goTo(next)}>Older</button>
  ${view.data && !next && html`<small>No older event is kept.</small>`}
  ${next && events.length === 0 && html`<small>No match so far, but there are older events.</small>`}</p>`;

/**
 * The events of one record, and who caused them.
 * @param {{ kind: string, name: string }} props
 */
export function RecordEvents({ kind, name }) {
  const [cursor, setCursor] = useState(/** @type {string | undefined} */ (undefined));
  const history = useHistory({ kind, key: name, limit: 12, cursor });
  const { view, events, next } = history;
  const isEmpty = view.data && events.length === 0 && !next && !cursor;
  if (isEmpty) return null;
  return html`<section class="block"><h2>Events</h2>
    ${view.state === 'forbidden' ? html`<p class="soft">${view.problem?.detail}</p>` : !view.data && html`<${NoData} view=${view} />`}
    <ul class="recent">${events.map(event => html`<li key=${event.id}>
      <small><${Time} at=${event.at} /></small> <b>${event.type}</b> ${event.by && `by ${event.by} `}
      ${describeEvent(event) ?? html`<${JsonPreview} value=${event.data} />`}</li>`)}</ul>
    <${Pager} history=${history} goTo=${setCursor} /></section>`;
}
