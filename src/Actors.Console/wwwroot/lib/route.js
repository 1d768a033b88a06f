import { observable } from './observable.js';

// Every view has an address: #/sagas/ship-parcel/p-2033?status=stuck
// The server does not see the part after '#', so the console works under any prefix.

/** The page, the names of what is open, and the filters. */
export const route = observable(read());

function read() {
  const [path, query] = location.hash.replace(/^#\/?/, '').split('?');
  const parts = path.split('/').filter(Boolean).map(decode);
  return { page: parts[0] ?? 'overview', names: parts.slice(1), filter: Object.fromEntries(new URLSearchParams(query)) };
}

function decode(text) {
  try {
    return decodeURIComponent(text);
  } catch {
    // Somebody typed a '%' that escapes nothing.
    return text;
  }
}

/**
 * Colons and at signs stay readable. Quotes are encoded, so that an address can be pasted into a shell between quotes.
 */
const escapeName = name => encodeURIComponent(name).replace(/%3A/g, ':').replace(/%40/g, '@').replace(/'/g, '%27');

/** Encodes a name for a path of the API. The browser would take '.' and '..' for folders, so they get the API's escape. */
export const encode = name => (name === '.' || name === '..' ? '%1B' : '') + escapeName(name);

/** Returns a query string, without the parameters that have no value. */
export function query(parameters) {
  const text = new URLSearchParams(Object.entries(parameters).filter(([, value]) => value)).toString();
  return text && `?${text}`;
}

/** Returns the address of a view. */
export const link = (page, names = [], filter = {}) => `#/${[page, ...names].map(escapeName).join('/')}${query(filter)}`;

export function navigate(address, { replace = false } = {}) {
  history[replace ? 'replaceState' : 'pushState'](null, '', address);
  route.set(read());
}

/** Changes filters of the current view. */
export function setFilter(change) {
  const { page, names, filter } = route.get();
  navigate(link(page, names, { ...filter, ...change }), { replace: true });
}

addEventListener('hashchange', () => route.set(read()));
