import { curl } from '../lib/shell.js';
import { html, useEffect, useLayoutEffect, useRef, useState } from '../lib/ui.js';
import { Icon, IconButton } from './icons.js';
import { notify } from './notification.js';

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
  const latest = useRef();
  latest.current = onChange;
  useEffect(() => {
    if (!timer.current && value !== text.trim()) setText(value);
  }, [value]);

  // What was typed just before leaving must not filter the next page.
  useLayoutEffect(() => () => clearTimeout(timer.current), []);
  const input = event => {
    const next = event.target.value;
    setText(next);
    clearTimeout(timer.current);
    timer.current = setTimeout(() => {
      timer.current = undefined;
      latest.current(next.trim());
    }, typingPause);
  };
  return html`<label class="filter-field"><${Icon} name="search" />
    <input type="search" data-filter aria-label=${label} placeholder=${placeholder} value=${text} onInput=${input}
      spellcheck=${false} autocomplete="off" />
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
