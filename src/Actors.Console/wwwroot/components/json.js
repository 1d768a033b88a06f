import { ExactNumber, isContainer, writeJson } from '../lib/json.js';
import { html, useState } from '../lib/ui.js';

const itemsMax = 100;
const textMax = 2000;

/** JSON as a tree. Long lists and texts are shown in parts, so that a large value does not block the browser. */
export const Json = ({ value }) => html`<div class="json" tabindex="0" role="region" aria-label="JSON">
  <${Node} value=${value} depth=${0} isLast />
</div>`;

function Node({ name, value, depth, isLast }) {
  const [shown, setShown] = useState(itemsMax);
  const comma = isLast ? '' : ',';
  const key = name === undefined ? null : html`<span class="key">${name}</span>: `;
  if (!isContainer(value)) return html`<div class="leaf">${key}<${Leaf} value=${value} />${comma}</div>`;
  const isList = Array.isArray(value);
  const entries = Object.entries(value);
  const [open, close] = isList ? '[]' : '{}';
  if (entries.length === 0) return html`<div class="leaf">${key}${open}${close}${comma}</div>`;
  return html`<details open=${depth < 4 && entries.length <= itemsMax}>
    <summary>${key}${open}<span class="folded">${entries.length}${close}${comma}</span></summary>
    <div class="inner">
      ${entries.slice(0, shown).map(([inner, child], i) => html`
        <${Node} key=${inner} name=${isList ? undefined : inner} value=${child} depth=${depth + 1} isLast=${i === entries.length - 1} />`)}
      ${entries.length > shown && html`
        <button class="more-json" type="button" onClick=${() => setShown(shown * 10)}>${entries.length - shown} more</button>`}
    </div>
    <div>${close}${comma}</div>
  </details>`;
}

function typeOf(value) {
  if (value instanceof ExactNumber) return 'number';
  return value === null ? 'null' : typeof value;
}

function Leaf({ value }) {
  const [isWhole, setIsWhole] = useState(false);
  const text = writeJson(value);
  const type = typeOf(value);
  if (isWhole || text.length <= textMax) return html`<span class=${`value ${type}`}>${text}</span>`;
  return html`<span class=${`value ${type}`}>${text.slice(0, textMax)}…</span>
    <button class="more-json" type="button" onClick=${() => setIsWhole(true)}>
      Show all ${text.length.toLocaleString('en')} characters</button>`;
}

/** Returns what differs between two values, each as a path with the value before and after. */
function differences(before, after, path = '') {
  if (Object.is(before, after)) return [];
  const areObjects = [before, after].every(isContainer);
  if (!areObjects) return writeJson(before) === writeJson(after) ? [] : [[path || 'value', before, after]];
  return [...new Set([...Object.keys(before), ...Object.keys(after)])]
    .flatMap(key => differences(before[key], after[key], path ? `${path}.${key}` : key));
}

/** The first differences between two values. */
export function Changes({ before, after, max }) {
  const short = value => value === undefined ? 'nothing' : writeJson(value).slice(0, 40);
  const all = differences(before, after);
  return html`<span>${all.slice(0, max).map(([at, old, now]) => html`
    <span key=${at} class="change">${at} <s>${short(old)}</s> <b>${short(now)}</b></span>`)}
    ${all.length > max && html`<small>and ${all.length - max} more</small>`}</span>`;
}

/** The start of a value in one line, for lists. */
export function JsonPreview({ value }) {
  const short = inner => isContainer(inner)
    ? (Array.isArray(inner) ? `[${inner.length}]` : `{${Object.keys(inner).length}}`)
    : String(inner).slice(0, 60);
  return html`<span class="json-preview">${isContainer(value) && !Array.isArray(value)
    ? Object.entries(value).slice(0, 8).map(([key, inner]) => html`<span key=${key}><i>${key}</i> ${short(inner)}</span>`)
    : writeJson(value)?.slice(0, 200)}</span>`;
}
