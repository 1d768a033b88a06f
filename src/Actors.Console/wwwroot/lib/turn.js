import { observable } from './observable.js';

// Over HTTP/1.1, a browser opens six connections to a server for all its windows together. If each window kept a stream open, none would
// be left for requests. So only the window that was opened or focused last does. If two claim that at once, both poll.

const windows = new BroadcastChannel('actors-console-streams');

/** How this window may read events: 'stream', 'poll', or 'none' while it is hidden. */
export const turn = observable('none');

function claim() {
  turn.set(document.hidden ? 'none' : 'stream');
  if (!document.hidden) windows.postMessage('claimed');
}

windows.addEventListener('message', () => turn.set(document.hidden ? 'none' : 'poll'));
document.addEventListener('visibilitychange', claim);
addEventListener('focus', claim);
claim();
