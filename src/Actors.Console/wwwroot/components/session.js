import { bearerToken, request } from '../lib/api.js';
import { useData } from '../lib/data.js';
import { html } from '../lib/ui.js';
import { confirmAction } from './action-dialog.js';
import { notifyOf } from './notification.js';

const path = '/v1/caller/session';
const seconds = 10;

/** Who is signed in, and the button that ends it. */
export function Session() {
  const caller = useData('/v1/caller', 60).data;
  const hasToken = Boolean(bearerToken.get());
  if (!hasToken && !caller?.expiresAt) return null;

  // Only the application can end a login that it keeps in a cookie of its own.
  const canSignOut = hasToken || !caller.name.startsWith('user/');
  return html`<p class="caller"><span>${caller?.expiresAt ? caller.name : 'Signed in'}</span>
    ${canSignOut && html`<button type="button" onClick=${signOut}>Sign out</button>`}</p>`;
}

/**
 * Replaces every page while the server does not accept the user.
 * @param {{ login: string }} props
 */
export function SignIn({ login }) {
  // The page comes back if the user signs in elsewhere.
  useData('/v1/caller', 60);
  return html`<main class="sign-in"><div class="empty">
    <h1>You are not signed in.</h1>
    <p>${login === 'page' ? 'Reload the page to sign in.' : 'Sign in to see this page.'}</p>
    <div class="actions">
      ${login !== 'page' && html`<button type="button" class="primary" onClick=${askForToken}>Sign in</button>`}
      ${login !== 'token' && html`<button type="button" onClick=${() => location.reload()}>Reload</button>`}</div>
  </div></main>`;
}

const askForToken = () => confirmAction({
  title: 'Sign in',
  text: html`Enter a bearer token of this application or its identity provider, or one that the cluster's owner has made with${' '}
    <code>actors token create</code>.`,
  fields: html`<label>Token
    <input name="token" type="password" required pattern="[ -~]+" autocomplete="current-password" autofocus /></label>`,
  button: 'Sign in',
  run: ({ token }) => signIn(token.replace(/^Bearer\s+/i, '')),
  done: 'Signed in.',
});

/**
 * Exchanges the token for a cookie, which no script can read. The tab keeps the token only if the server needs it for every request.
 * @param {string} token
 */
async function signIn(token) {
  const response = await request('POST', path, { headers: { Authorization: `Bearer ${token}` }, seconds });
  if (response.status === 401 && !response.problem?.code) {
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
  const { problem } = await request('DELETE', path, { seconds });
  bearerToken.remove();
  if (hadToken || !problem) location.reload();
  else notifyOf({ title: 'You are still signed in.', detail: `${problem.title} Try again.` });
}
