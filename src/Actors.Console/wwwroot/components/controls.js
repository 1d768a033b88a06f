import { useRefusal } from '../lib/rights.js';
import { curl } from '../lib/shell.js';
import { html, useEffect, useRef, useState } from '../lib/ui.js';
import { notify } from './feedback.js';
import { Icon, IconButton } from './icons.js';

const typingPause = 200;

export function CopyButton({ text, label }) {
  const copy = async () => {
    try {
      await navigator.clipboard.writeText(text);
      notify('Copied.');
    } catch {
      notify('The browser does not allow copying here. Select the text instead.');
    }
  };
  return html`<${IconButton} icon="copy" label=${label} onClick=${copy} />`;
}

/**
 * A button for callers with a right. For others it is disabled, and says which right it needs.
 * @param {object} props
 * @param {string} props.needs Such as 'locks:operate:report'.
 * @param {boolean} [props.isAny] Whether it is enough to have the right for some of the names.
 * @param {boolean} [props.disabled]
 * @param {string} [props.title]
 * @param {unknown} [props.children]
 * @param {string} [props.class]
 * @param {() => void} [props.onClick]
 */
export function ActionButton({ needs, isAny, disabled, title, children, ...others }) {
  const refusal = useRefusal(needs, isAny);
  return html`<button type="button" ...${others} disabled=${disabled || Boolean(refusal)} title=${refusal ?? title}>${children}</button>`;
}

export const CommandLine = ({ text }) => html`<div class="command-line">
  <code tabindex="0">${text}</code><${CopyButton} text=${text} label="Copy the command" />
</div>`;

/** The request that returns what the view shows. */
export const ApiCall = ({ path }) => html`<p class="api-call">
  <code>GET ${path}</code><${CopyButton} text=${curl('GET', path)} label="Copy as a curl command" />
</p>`;

/** Names and values. Those without a value are left out. */
export const Properties = ({ values }) => html`<dl class="properties">
  ${Object.entries(values).filter(([, value]) => value !== undefined && value !== null && value !== '')
    .map(([name, value]) => html`<div key=${name}><dt>${name}</dt><dd>${value}</dd></div>`)}
</dl>`;

/**
 * The context of a saga or a job, such as its tenant.
 * @param {{ values?: Record<string, string> }} props
 */
export const Context = ({ values }) => values && html`<section class="block"><h2>Context</h2><${Properties} values=${values} /></section>`;

/** A field that filters while the user types. The key '/' moves the focus to the first one. */
export function FilterField({ value = '', label, placeholder = label, onChange }) {
  const [text, setText] = useState(value);
  const timer = useRef();
  useEffect(() => setText(value), [value]);
  const input = event => {
    const next = event.target.value;
    setText(next);
    clearTimeout(timer.current);
    timer.current = setTimeout(() => onChange(next.trim()), typingPause);
  };
  return html`<label class="filter-field"><${Icon} name="search" />
    <input type="search" data-filter aria-label=${label} placeholder=${placeholder} value=${text} onInput=${input}
      spellcheck="false" autocomplete="off" />
    <kbd>/</kbd></label>`;
}

/**
 * Buttons of which one is pressed.
 * @param {object} props
 * @param {string} props.label
 * @param {string} [props.value]
 * @param {{ value: string, text: string, count?: number }[]} props.options
 * @param {(value: string) => void} props.onChange
 */
export const Choice = ({ label, value = '', options, onChange }) => html`<div class="choice" role="group" aria-label=${label}>
  ${options.map(option => html`
    <button type="button" key=${option.value} aria-pressed=${String(option.value === value)} onClick=${() => onChange(option.value)}>${option.text}${option.count !== undefined && html` <small>${option.count.toLocaleString('en')}</small>`}
  </button>`)}
</div>`;
