import { bearerToken, connection, request } from '../lib/api.js';
import { useData } from '../lib/data.js';
import { useObservable } from '../lib/observable.js';
import { html } from '../lib/ui.js';
import { confirmAction } from './action-dialog.js';

const path = '/v1/caller/session';
const seconds = 10;

/** Who is signed in, and the buttons that change it. */
export function Session() {
  const { isSignedIn, login } = useObservable(connection);
  const caller = useData('/v1/caller', 60).data;
  if (!isSignedIn) {
    return html`<p class="warning" role="alert"><strong>You are not signed in.</strong>
      ${login !== 'page' && html` <button type="button" onClick=${askForToken}>Sign in</button>`}
      ${login !== 'token' && html` <button type="button" onClick=${() => location.reload()}>Reload</button>`}</p>`;
  }

  const hasToken = Boolean(bearerToken.get());
  if (!caller || !(caller.expiresAt || hasToken)) return null;

  // Only the application can end a login that it keeps in a cookie of its own.
  const canSignOut = hasToken || !caller.name.startsWith('user/');
  return html`<p class="caller"><span>${caller.expiresAt ? caller.name : 'Signed in'}</span>
    ${canSignOut && html`<button type="button" onClick=${signOut}>Sign out</button>`}</p>`;
}

const askForToken = () => confirmAction({
  title: 'Sign in',
  text: html`Enter a bearer token of this application, or one that the cluster's owner has made with <code>actors token create</code>.`,
  fields: html`<label>Token
    <input name="token" type="password" required pattern="[ -~]+" autocomplete="current-password" autofocus /></label>`,
  button: 'Sign in',
  run: ({ token }) => signIn(token.trim().replace(/^Bearer\s+/i, '')),
  done: 'Signed in.',
});

/**
 * Exchanges the token for a cookie, which no script can read. The tab keeps the token only if the server needs it for every request.
 * @param {string} token
 */
async function signIn(token) {
  const response = await request('POST', path, { headers: { Authorization: `Bearer ${token}` }, seconds });
  if (response.status === 401 && !response.problem.code) {
    return { problem: { title: 'The token was not accepted.', detail: 'It is incomplete, has expired, or is not for this application.' } };
  }

  if (response.problem) return response;
  bearerToken.remove();
  const withoutToken = await request('GET', '/v1/caller', { seconds });
  if (withoutToken.problem) bearerToken.set(token);
  location.reload();
  return response;
}

async function signOut() {
  const hadToken = Boolean(bearerToken.get());
  const response = await request('DELETE', path, { seconds });
  bearerToken.remove();
  if (hadToken || !response.problem) location.reload();
}
