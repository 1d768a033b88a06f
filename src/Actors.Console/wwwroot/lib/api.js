import { readJson, writeJson } from './json.js';
import { observable } from './observable.js';

/** The address of the API. It is beside the console, under the same prefix. */
export const root = new URL('..', location.href).href.slice(0, -1);

/** @typedef {{ title: string, detail?: string, status?: number, code?: string, traceId?: string, more?: unknown }} Problem */
/** @typedef {{ status: number, data?: any, text?: string, etag?: string | null, problem?: Problem }} Answer */

/** Undefined while the server accepts the user. Otherwise it wants a 'token', has a login 'page', or does not say: 'unknown'. */
export const login = observable(undefined);

// A browser that refuses cookies throws for its storage.
const storage = navigator.cookieEnabled ? sessionStorage : undefined;
const tokenKey = `actors-token ${root}`;

/** The token for an application whose login sets no cookie. It lasts as long as the tab. */
export const bearerToken = {
  get: () => storage?.getItem(tokenKey),
  set: token => storage?.setItem(tokenKey, token),
  remove: () => storage?.removeItem(tokenKey),
};

const problems = {
  401: { title: 'You are not signed in.', detail: 'Sign in to continue.' },
  403: { title: 'You do not have permission.', detail: '' },
  404: { title: 'The API was not found.', detail: 'The application must call MapActorsApi under the same prefix as MapActorsConsole.' },
};

/**
 * Sends a request to the API. The browser adds the cookie that it got when the user signed in, or this adds the bearer token.
 * @param {string} path Such as '/v1/locks'.
 * @param {RequestInit} [options]
 */
export async function send(path, options) {
  const headers = new Headers(options?.headers);
  const token = bearerToken.get();
  if (token && !headers.has('Authorization')) headers.set('Authorization', `Bearer ${token}`);
  const sent = await fetch(root + path, { cache: 'no-store', redirect: 'manual', ...options, headers });

  // The API never redirects, so this is an application or a proxy that sends the user to its login.
  const response = sent.type === 'opaqueredirect' ? new Response(null, { status: 401, headers: { Location: 'login' } }) : sent;
  if (response.status === 401) login.set(loginOf(response.headers));
  else if (response.ok) login.set(undefined);
  return response;
}

/** Applications that write their own 401 often say nothing about their login. */
function loginOf(headers) {
  const challenge = headers.get('WWW-Authenticate');
  if (/\bBearer\b/i.test(challenge ?? '')) return 'token';
  return challenge || headers.has('Location') ? 'page' : 'unknown';
}

/**
 * Sends a request and reads the response, which has either data or a problem. The problem's status is 0 if there was no response.
 * @param {string} method
 * @param {string} path
 * @param {{ headers?: Record<string, string>, body?: unknown, seconds: number, signal?: AbortSignal }} options How long to wait, among others.
 * @returns {Promise<Answer>}
 */
export async function request(method, path, { headers, body, seconds, signal }) {
  let response, text;
  try {
    const json = body === undefined ? undefined : writeJson(body);
    const ends = [AbortSignal.timeout(seconds * 1000), signal].filter(Boolean);
    response = await send(path, { method, headers, body: json, signal: AbortSignal.any(ends) });
    text = await response.text();
  } catch {
    return disconnected();
  }

  const { status } = response;
  if (status === 304 || (response.ok && text === '' && method !== 'GET')) return { status };
  const data = parse(text, response.headers.get('Content-Type'));

  // The application's own login can refuse with any JSON.
  const isForeign = (status === 401 || status === 403) && !data?.code;
  if (data !== undefined && !isForeign) {
    return response.ok ? { status, data, text, etag: response.headers.get('ETag') } : { status, problem: data };
  }

  // A proxy answers for a server that does not respond.
  if (status === 502 || status === 504) return disconnected();
  const unexpected = { title: `The response was unexpected (${status}).`, detail: 'A proxy may have answered instead of the server.' };
  return { status, problem: { status, ...problems[status] ?? unexpected } };
}

function disconnected() {
  return { status: 0, problem: { status: 0, title: 'The server does not respond.', detail: 'The console tries again every two seconds.' } };
}

function parse(text, type) {
  try {
    return type?.includes('json') ? readJson(text) : undefined;
  } catch {
    return undefined;
  }
}
