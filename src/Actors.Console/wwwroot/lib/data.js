import { request } from './api.js';
import { observable } from './observable.js';
import { useLayoutEffect, useState } from './ui.js';

// Data is read again at intervals while a visible component uses it. The event stream only shortens the intervals: see refresh().

const retryAfter = 2000;

/** How long after a refusal a request is repeated. The server logs each one. */
const refusedAfter = 10_000;

/** How long after an event a response is at least awaited before the next request, so that many events cause few requests. */
const refreshInterval = 300;

/** How late an answer may be before the data counts as old. */
const lateAfter = 5000;

/**
 * Over HTTP/1.1, a browser has six connections, and requests hang while a database is down. One is for the stream, and one stays free for
 * the findings, which tell what is wrong.
 */
const requests = { max: 4, exempt: '/v1/findings', running: 0 };

/** A count by a tag or a code reads each match. So a count rests ten times as long as it took, whatever asks for it sooner. */
const counts = { paths: /^\/v1\/(jobs|sagas)\/count/, factor: 10, restMax: 60_000 };

/** @typedef {import('./api.js').Problem} Problem */
/**
 * What a page knows. Only 'current' and 'old' have data, so a page cannot show what is gone or forbidden.
 * @typedef {object} View
 * @property {'loading' | 'current' | 'old' | 'gone' | 'forbidden' | 'invalid' | 'unavailable'} state
 * @property {any} [data]
 * @property {Problem} [problem] Why there is no data.
 */

/** @type {Problem} */
const late = { title: 'The server is slow to answer.' };

/** @type {Map<string, Resource>} */
const resources = new Map();

/**
 * Why the page is not complete and current, and from when its oldest data is; or undefined. The frame shows it for every page.
 * @type {ReturnType<typeof observable<{ cause?: Problem, oldSince?: number } | undefined>>}
 */
export const outage = observable(undefined);

class Resource {
  /** @type {View} */
  view = { state: 'loading' };

  /** The components that use it, each with its interval in seconds. */
  users = new Map();

  /** @type {Problem | undefined} Why it is old or unavailable. */
  cause;
  confirmedAt = 0;
  currentUntil = 0;
  loadedAt = 0;
  due = 0;
  restsUntil = 0;
  isBusy = false;
  forgotten = new AbortController();
  text = '';
  etag = '';

  constructor(path) {
    this.path = path;
  }

  update() {
    const now = Date.now();
    if (this.view.state === 'current' && now > this.currentUntil) this.outdate(late);
    const isDue = !this.isBusy && now >= Math.max(this.due, this.restsUntil);
    if (isDue && (requests.running < requests.max || this.path === requests.exempt)) this.load();
  }

  async load() {
    this.isBusy = true;
    this.due = Infinity;
    const startedAt = Date.now();
    const headers = this.etag ? { 'If-None-Match': this.etag } : {};
    // Longer than the server's call timeout, so that its own error tells what is wrong.
    const response = await this.send({ headers, seconds: 30, signal: this.forgotten.signal });
    this.isBusy = false;
    this.loadedAt = Date.now();
    this.due = Math.min(this.due, this.loadedAt + this.intervalAfter(response));
    if (response.problem) this.fail(response.status, response.problem);
    else this.confirm(response, this.loadedAt - startedAt);
    updateAll();
  }

  async send(options) {
    const weight = this.path === requests.exempt ? 0 : 1;
    requests.running += weight;
    const response = await request('GET', this.path, options);
    requests.running -= weight;
    return response;
  }

  /** @param {import('./api.js').Answer} answer */
  intervalAfter({ status, problem }) {
    if (status === 401 || status === 403) return refusedAfter;
    const interval = Math.min(...this.users.values(), 60) * 1000;
    return problem && isTransient(status) ? retryAfter : interval;
  }

  /**
   * @param {import('./api.js').Answer} answer
   * @param {number} took
   */
  confirm({ status, data, text, etag }, took) {
    if (counts.paths.test(this.path)) this.restsUntil = this.loadedAt + Math.min(took * counts.factor, counts.restMax);
    this.confirmedAt = this.loadedAt;
    this.currentUntil = Math.max(this.loadedAt, this.due, this.restsUntil) + took + lateAfter;
    if (status !== 304 && text !== this.text) {
      [this.text, this.etag] = [text, etag];
      this.show({ state: 'current', data });
    } else if (this.view.state !== 'current') {
      this.show({ state: 'current', data: this.view.data });
    }
  }

  fail(status, problem) {
    if (isTransient(status)) return this.outdate(problem);
    [this.text, this.etag] = ['', ''];
    return this.show({ state: refusals[status] ?? 'invalid', problem });
  }

  outdate(cause) {
    const { data } = this.view;
    this.show(data === undefined ? { state: 'unavailable', problem: cause } : { state: 'old', data }, cause);
  }

  /** @param {View} view */
  show(view, cause = undefined) {
    this.view = view;
    this.cause = cause;
    for (const render of [...this.users.keys()]) render();
    reportOutage();
  }
}

const refusals = { 401: 'forbidden', 403: 'forbidden', 404: 'gone', 410: 'gone' };

/** Whether a failure says nothing about the data. Below 400, it was not the API that answered. */
const isTransient = status => status < 400 || status === 408 || status === 429 || status >= 500;

function reportOutage() {
  const failing = [...resources.values()].filter(resource => resource.cause);
  const old = failing.filter(resource => resource.view.state === 'old');
  const cause = (failing.find(resource => resource.cause !== late) ?? failing[0])?.cause;
  const oldSince = old.length > 0 ? Math.min(...old.map(resource => resource.confirmedAt)) : undefined;
  const shown = outage.get();
  if (cause?.title !== shown?.cause?.title || oldSince !== shown?.oldSince) outage.set(cause && { cause, oldSince });
}

/** The one that has waited longest comes first, so that slow requests cannot keep it from its turn. */
function updateAll() {
  if (document.hidden) return;
  const used = [...resources.values()].filter(resource => resource.users.size > 0);
  for (const resource of used.sort((one, other) => one.loadedAt - other.loadedAt)) resource.update();
}

// Nothing is kept for a later visit, because it could be gone or forbidden by then.
setInterval(() => {
  for (const [path, resource] of resources) {
    if (resource.users.size > 0) continue;
    resource.forgotten.abort();
    resources.delete(path);
  }

  updateAll();
  reportOutage();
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
export const useData = (path, seconds = 5) => useAllData(path ? [path] : [], seconds)[0] ?? { state: 'current' };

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
      resource.due = Math.min(resource.due, resource.loadedAt + seconds * 1000);
      resource.update();
    }

    return () => used.forEach(resource => resource.users.delete(rerender));
  }, [key, seconds]);
  return paths.map(path => resourceOf(path).view);
}

/** Reads everything under a path again soon, because an event or an action has changed it. */
export function refresh(path) {
  for (const resource of resources.values()) {
    if (!resource.path.startsWith(path) || resource.view.state === 'forbidden') continue;
    resource.due = Math.min(resource.due, Math.max(Date.now(), resource.loadedAt + refreshInterval));
  }
}
