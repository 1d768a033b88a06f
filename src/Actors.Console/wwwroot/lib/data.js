import { request } from './api.js';
import { writeJson } from './json.js';
import { useLayoutEffect, useState } from './ui.js';

// Data is read again at intervals while a visible component uses it. The event stream only shortens the intervals: see refresh().

const forgetAfter = 60_000;
const retryAfter = 2000;

/** How long after a refusal a request is repeated. The server logs each one. */
const refusedAfter = 10_000;

/** How long after an event a response is at least awaited before the next request, so that many events cause few requests. */
const refreshInterval = 300;

/** A count by a tag or a code reads each match. So a count rests ten times as long as it took, whatever asks for it sooner. */
const countRest = { factor: 10, max: 60_000 };

/** @typedef {{ data?: any, problem?: any, isLoading: boolean }} View */

/** @type {Map<string, Resource>} */
const resources = new Map();

class Resource {
  /** @type {View} */
  view = { isLoading: true };

  /** The components that use it, each with its interval in seconds. */
  users = new Map();
  loadedAt = 0;
  due = 0;
  restsUntil = 0;
  unusedSince = Date.now();
  isBusy = false;
  text = '';
  etag = '';

  constructor(path) {
    this.path = path;
  }

  /** Reads the data again if it is used and old enough. */
  update() {
    if (this.users.size > 0 && !this.isBusy && Date.now() >= Math.max(this.due, this.restsUntil)) this.load();
  }

  async load() {
    this.isBusy = true;
    this.due = Infinity;
    const startedAt = Date.now();
    const headers = this.etag ? { 'If-None-Match': this.etag } : {};
    // Longer than the server's call timeout, so that its own error tells what is wrong.
    const { status, data, text, etag, problem } = await request('GET', this.path, { headers, seconds: 30 });
    this.isBusy = false;
    this.loadedAt = Date.now();
    const isCount = !problem && this.path.includes('/count?');
    if (isCount) this.restsUntil = this.loadedAt + Math.min((this.loadedAt - startedAt) * countRest.factor, countRest.max);
    const interval = status === 0 ? retryAfter : status === 403 ? refusedAfter : Math.min(...this.users.values(), 60) * 1000;
    this.due = Math.min(this.due, this.loadedAt + interval);
    if (status === 304 || (!problem && text === this.text && !this.view.problem)) return;

    // The last data stays visible when the server does not respond. The frame of the page shows that it is old.
    if (status === 0 && this.view.data !== undefined) return;
    if (!problem) [this.text, this.etag] = [text, etag];
    this.view = { data: problem ? this.view.data : data, problem, isLoading: false };
    for (const render of [...this.users.keys()]) render();
  }
}

setInterval(() => {
  if (document.hidden) return;
  const now = Date.now();
  for (const [path, resource] of resources) {
    resource.update();
    if (resource.users.size === 0 && now - resource.unusedSince > forgetAfter) resources.delete(path);
  }
}, 50);

function resourceOf(path) {
  if (!resources.has(path)) resources.set(path, new Resource(path));
  return resources.get(path);
}

/**
 * Returns what a GET responds, and keeps it up to date.
 * @param {string | null} path With null, nothing is requested.
 * @param {number} seconds The interval.
 * @returns {View}
 */
export const useData = (path, seconds = 5) => useAllData(path ? [path] : [], seconds)[0] ?? { isLoading: false };

/**
 * Returns the same for several paths, in their order.
 * @param {string[]} paths
 * @returns {View[]}
 */
export function useAllData(paths, seconds = 5) {
  const [, render] = useState(0);
  const key = paths.join('\n');

  // This runs before the browser draws the component, so the first request is sent as early as possible.
  useLayoutEffect(() => {
    const rerender = () => render(count => count + 1);
    const used = key ? key.split('\n').map(resourceOf) : [];
    for (const resource of used) {
      resource.users.set(rerender, seconds);
      resource.update();
    }

    return () => {
      for (const resource of used) {
        resource.users.delete(rerender);
        resource.unusedSince = Date.now();
      }
    };
  }, [key, seconds]);
  return paths.map(path => resourceOf(path).view);
}

/** Reads everything under a path again soon, because an event says that it has changed. */
export function refresh(path) {
  for (const resource of resources.values()) {
    if (resource.path.startsWith(path)) resource.due = Math.min(resource.due, Math.max(Date.now(), resource.loadedAt + refreshInterval));
  }
}

/** Requests whose outcome is unknown, with their idempotency keys. */
const unknownOutcomes = new Map();

/**
 * Sends a command. If the response is lost and the user repeats the command, it gets the same idempotency key, so it is carried out once.
 * @param {string} method
 * @param {string} path
 * @param {unknown} [body]
 * @param {Record<string, string>} [headers]
 */
export async function execute(method, path, body, headers = {}) {
  const command = writeJson([method, path, body, headers]);
  const key = unknownOutcomes.get(command) ?? `console-${crypto.getRandomValues(new BigUint64Array(2)).join('-')}`;
  const type = body === undefined ? {} : { 'Content-Type': 'application/json' };
  const response = await request(method, path, { headers: { 'Idempotency-Key': key, ...type, ...headers }, body, seconds: 40 });
  if (response.status === 0 || response.status >= 500) unknownOutcomes.set(command, key);
  else unknownOutcomes.delete(command);
  if (response.status === 0) {
    response.problem.detail = 'It is unknown whether this was carried out. You can safely repeat it: it is carried out only once.';
  }

  refresh('/v1/');
  return response;
}
