import { root } from './api.js';

/**
 * Quotes text as one word of a POSIX shell.
 * @param {string} text
 */
const quote = text => `'${text.replaceAll('\'', '\'\\\'\'')}'`;

/**
 * Returns a curl command for a request to the API.
 * @param {string} method
 * @param {string} path
 * @param {string} [json]
 */
export function curl(method, path, json) {
  const address = root + path;
  const words = ['curl', '-s'];

  // curl would expand the brackets of an IPv6 address or of a name.
  if (/[[\]{}]/.test(address)) words.push('--globoff');
  if (method !== 'GET' && method !== 'POST') words.push('-X', method);
  words.push(quote(address));
  if (json !== undefined) words.push('--json', quote(json));
  return words.join(' ');
}
