import { send } from './api.js';
import { refresh } from './data.js';
import { readJson } from './json.js';
import { observable } from './observable.js';
import { encode, query } from './route.js';

// The stream is read with fetch, because an EventSource receives only events whose names it knows, and entities choose their own names.

const recentMax = 400;
const latest = '-100';

/** The latest events, newest first. */
export const recentEvents = observable([]);

/** Whether the event stream is open. */
export const isLive = observable(false);

/**
 * Reads events until the signal aborts. After a broken connection, it continues after the last event.
 * @param {{ kind?: string, prefix?: string, type?: string, after: string }} filter With '-100' as 'after', it begins with the last 100 events.
 * @param {(events: any[]) => void} onEvents
 * @param {AbortSignal} signal
 * @param {(isOpen: boolean) => void} onState
 */
export async function followEvents({ after, ...filter }, onEvents, signal, onState) {
  for (let delay = 500; !signal.aborted; delay = Math.min(delay * 2, 8000)) {
    try {
      const response = await send(`/v1/events${query({ ...filter, after })}`, { signal });

      // The server no longer has the event after which to continue.
      if (response.status === 410) after = latest;

      // The caller may not read these events. The server logs each attempt.
      if (response.status === 403) delay = 60_000;
      if (response.ok) {
        onState(true);
        delay = 500;
        await read(response.body.pipeThrough(new TextDecoderStream()).getReader());
      }
    } catch (error) {
      if (signal.aborted) return;
      if (!(error instanceof TypeError || error instanceof DOMException)) throw error;
    }

    onState(false);
    await new Promise(resolve => setTimeout(resolve, delay));
  }

  async function read(reader) {
    for (let rest = ''; ;) {
      const { value, done } = await reader.read();
      if (done) return;
      const blocks = (rest + value).split('\n\n');
      rest = blocks.pop();
      const events = blocks.map(parse).filter(Boolean);
      if (events.length === 0) continue;
      after = events.at(-1).id;
      onEvents(events);
    }
  }
}

function parse(block) {
  const lines = block.split('\n');
  const field = name => lines.find(line => line.startsWith(name))?.slice(name.length).trim();
  const data = field('data:');
  return data && { ...readJson(data), id: field('id:') };
}

const paths = { lock: '/v1/locks', role: '/v1/roles', saga: '/v1/sagas', session: '/v1/sessions', 'partition-group': '/v1/groups' };

/** The path under which the API has what an event is about. */
function pathOf(kind) {
  const [root, type] = kind.split('/');
  return root === 'entity' ? `/v1/entities/${encode(type)}` : paths[root] ?? '/v1/';
}

function onEvents(events) {
  recentEvents.set([...events.toReversed(), ...recentEvents.get()].slice(0, recentMax));
  refresh('/v1/overview');
  for (const path of new Set(events.map(event => pathOf(event.kind)))) refresh(path);
}

/** Follows all events while the page is visible, to refresh what it shows. */
export function start() {
  let stop = new AbortController();
  const follow = () => followEvents({ after: recentEvents.get()[0]?.id ?? latest }, onEvents, stop.signal, isOpen => isLive.set(isOpen));
  follow();
  document.addEventListener('visibilitychange', () => {
    stop.abort();
    if (document.hidden) return;
    stop = new AbortController();
    follow();
  });
}
