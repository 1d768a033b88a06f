// JSON that keeps the text of its numbers and the order of its members. JSON.parse alone would turn 3544790567247868102 into
// 3544790567247868000, and 9.50 into 9.5. It would also move a member with a name such as "17" to the front.

// Such a number or name passes through the browser's JSON functions as a string that begins with this. No data can contain it.
const mark = `number-${crypto.getRandomValues(new Uint32Array(4)).join('-')}:`;
const marked = new RegExp(`"${mark}([^"]+)"`, 'g');
const tokens = /"(\d+)"(?=\s*:)|"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;

/** A number that JavaScript would write differently. */
export class ExactNumber {
  #text;

  /** @param {string} text */
  constructor(text) {
    this.#text = text;
  }

  toString() {
    return this.#text;
  }

  /** @param {string} hint */
  [Symbol.toPrimitive](hint) {
    return hint === 'string' ? this.#text : Number(this.#text);
  }

  toJSON() {
    return mark + this.#text;
  }
}

/**
 * Whether a value is a JSON object or array.
 * @param {unknown} value
 */
export const isContainer = value => value !== null && typeof value === 'object' && !(value instanceof ExactNumber);

/**
 * As JSON.parse, with an ExactNumber for each number that would change.
 * @param {string} text
 * @returns {any}
 */
export function readJson(text) {
  // First, so that an error has its position in the text as it was written.
  const value = JSON.parse(text);
  const quoted = text.replace(tokens, markToken);
  return quoted.length === text.length ? value : JSON.parse(quoted, (_, one) => unmark(one));
}

/**
 * @param {string} token
 * @param {string | undefined} numericName
 */
function markToken(token, numericName) {
  if (numericName) return `"${mark}${numericName}"`;
  return token.startsWith('"') || String(Number(token)) === token ? token : `"${mark}${token}"`;
}

/** @param {any} value */
function unmark(value) {
  if (typeof value === 'string' && value.startsWith(mark)) return new ExactNumber(value.slice(mark.length));
  if (!isContainer(value) || !Object.keys(value).some(name => name.startsWith(mark))) return value;
  const members = new Map(Object.entries(value).map(([name, member]) => [name.replace(mark, ''), member]));
  return new Proxy(Object.fromEntries(members), { ownKeys: () => [...members.keys()] });
}

/**
 * As readJson, for text that a person has typed. JSON.parse would keep only the last of two members with the same name.
 * @param {string} text
 * @returns {any}
 */
export function readTypedJson(text) {
  const value = readJson(text);
  /** @type {Set<string>[]} */
  const objects = [];
  for (const [token, name, colon] of text.matchAll(/("[^"\\]*(?:\\.[^"\\]*)*")(\s*:)?|[{}]/g)) {
    if (token === '{') objects.push(new Set());
    if (token === '}') objects.pop();
    if (!colon) continue;
    const names = objects[objects.length - 1];
    if (names.has(JSON.parse(name))) throw new SyntaxError(`The member ${name} is there twice. Remove one of them.`);
    names.add(JSON.parse(name));
  }
  return value;
}

/**
 * As JSON.stringify, with the text of each ExactNumber.
 * @param {unknown} value
 * @param {number} [indent]
 * @returns {string | undefined}
 */
export const writeJson = (value, indent) => JSON.stringify(value, null, indent)?.replace(marked, '$1');
