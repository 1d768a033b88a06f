import { send } from './api.js';
import { refresh } from './data.js';
import { readJson } from './json.js';
import { observable } from './observable.js';
import { encode, query } from './route.js';
import { turn } from './turn.js';

// The stream is read with fetch, because an EventSource receives only events whose names it knows, and entities choose their own names.

const delayMax = 8000;
const pollInterval = 2000;

/** Whether events can be read. */
export const isLive = observable(false);

/**
 * Reads events while the page is visible, to refresh what it shows. Each connection begins at the end of the feed, unless the
 * window polls.
 */
export async function followEvents() {
  let after;
  let delay = 500;
  for (;;) {
    const round = new AbortController();
    const unsubscribe = turn.subscribe(() => round.abort());
    if (turn.get() !== 'poll') after = undefined;
    await pause(turn.get() === 'none' ? delayMax : await connect(round.signal), round.signal);
    unsubscribe();
  }

  /** Reads from one connection, and returns how long to wait before the next. */
  async function connect(ended) {
    try {
      // An application's middleware that buffers responses tells a stream by this header.
      const headers = { Accept: 'text/event-stream' };
      const response = await send(`/v1/events${query({ after })}`, { headers, signal: ended });

      // The server no longer has the event after which to continue.
      if (response.status === 410) after = undefined;

      // The caller may not read these events. The server logs each attempt.
      if (response.status === 403) delay = 60_000;
      if (response.ok) {
        isLive.set(true);
        delay = 500;
        if (await read(response.body.pipeThrough(new TextDecoderStream()).getReader())) return pollInterval;
      }
    } catch (error) {
      if (ended.aborted) return 0;
      if (!(error instanceof TypeError || error instanceof DOMException)) throw error;
    }

    isLive.set(false);
    const wait = delay;
    delay = Math.min(delay * 2, delayMax);
    return wait;
  }

  /** Returns true if it has given the connection back, and false if the server has ended the stream. */
  async function read(reader) {
    const pollEnd = Date.now() + pollInterval;
    for (let rest = ''; ;) {
      const { value, done } = await reader.read();
      if (done) return false;
      const blocks = (rest + value).split('\n\n');
      rest = blocks.pop();
      const items = blocks.map(parse).filter(item => item.id);
      const events = items.filter(item => item.data).map(({ id, data }) => ({ ...readJson(data), id }));
      after = items.at(-1)?.id ?? after;
      if (events.length > 0) onEvents(events);

      // An id without an event says that there are no more.
      const hasCaughtUp = items.length > events.length;
      if (turn.get() === 'poll' && (hasCaughtUp || Date.now() > pollEnd)) {
        await reader.cancel();
        return true;
      }
    }
  }
}

/** Returns the cursor at the end of the feed, from which the history can be read; or undefined if there is no answer. */
export async function readEndOfFeed(filter) {
  const stop = new AbortController();
  const signal = AbortSignal.any([stop.signal, AbortSignal.timeout(delayMax)]);
  try {
    const response = await send(`/v1/events${query(filter)}`, { headers: { Accept: 'text/event-stream' }, signal });
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    for (let text = ''; response.ok;) {
      const { value, done } = await reader.read();
      text += value ?? '';
      const id = text.split('\n\n').slice(0, -1).map(parse).find(item => item.id)?.id;
      if (id || done) return id;
    }
  } catch (error) {
    if (!(error instanceof TypeError || error instanceof DOMException)) throw error;
  } finally {
    stop.abort();
  }

  return undefined;
}

/** Waits for a time, or until the signal aborts. */
const pause = (milliseconds, signal) => signal.aborted || new Promise(resolve => {
  signal.addEventListener('abort', resolve);
  setTimeout(resolve, milliseconds);
});

function parse(block) {
  const lines = block.split('\n');
  const field = name => lines.find(line => line.startsWith(name))?.slice(name.length).trim();
  return { id: field('id:'), data: field('data:') };
}

const paths = { lock: '/v1/locks', role: '/v1/roles', saga: '/v1/sagas', session: '/v1/sessions', 'partition-group': '/v1/groups' };

/** The path under which the API has what an event is about. */
function pathOf(kind) {
  const [root, type] = kind.split('/');
  return root === 'entity' ? `/v1/entities/${encode(type)}` : paths[root] ?? '/v1/';
}

function onEvents(events) {
  for (const path of ['/v1/overview', '/v1/findings', '/v1/events/history']) refresh(path);
  if (events.some(event => event.kind.startsWith('saga/'))) refresh('/v1/jobs');
  for (const path of new Set(events.map(event => pathOf(event.kind)))) refresh(path);
}
