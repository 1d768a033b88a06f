import { readTypedJson, writeJson } from '../lib/json.js';
import { html } from '../lib/ui.js';

/** @param {{ isRequired: boolean, place?: string }} props */
export const ReasonField = ({ isRequired, place = 'Stored in the history' }) => html`<label>Reason${isRequired ? '' : ' (optional)'}
  <input name="reason" required=${isRequired} placeholder=${place} maxlength="500" autocomplete="off" autofocus /></label>`;

/**
 * A field whose value the action gets as parsed JSON.
 * @param {object} props
 * @param {string} props.name
 * @param {string} props.label
 * @param {unknown} [props.value] What it begins with.
 * @param {number} [props.rows]
 * @param {boolean} [props.isOptional] Whether the action gets undefined if the user has not changed it.
 */
export const JsonField = ({ name, label, value, rows = 6, isOptional = false }) => html`<label>${label}
  <textarea name=${name} rows=${rows} spellcheck=${false} autocapitalize="off" data-json=${isOptional ? 'optional' : 'required'}
    autofocus=${!isOptional} defaultValue=${writeJson(value, 2) ?? ''} /></label>`;

/**
 * Returns what the user has entered, without empty fields; or what is wrong with it.
 * @param {HTMLFormElement} form
 * @returns {{ values?: Record<string, unknown>, problem?: import('../lib/api.js').Problem }}
 */
export function readFields(form) {
  /** @type {Record<string, unknown>} */
  const values = {};
  for (const [name, entered] of new FormData(form)) {
    const field = /** @type {HTMLInputElement} */ (form.elements.namedItem(name));
    const text = String(entered);
    const isBlank = text.trim() === '';
    if (isBlank && field.required) return { problem: { title: `Enter the ${name}.`, detail: 'Spaces alone are not enough.' } };
    if (field.dataset.json === 'optional' && text === field.defaultValue) continue;
    if (!field.dataset.json) {
      if (!isBlank) values[name] = text.trim();
      continue;
    }

    try {
      values[name] = readTypedJson(text);
    } catch (error) {
      return { problem: { title: 'This is not valid JSON.', detail: /** @type {Error} */ (error).message } };
    }
  }

  return { values };
}
