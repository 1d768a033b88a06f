import { openDialog } from '../lib/keys.js';
import { navigate } from '../lib/route.js';
import { html, useEffect, useRef, useState } from '../lib/ui.js';
import { Dialog } from './dialog.js';
import { Icon } from './icons.js';
import { useResults } from './search-results.js';

const typingPause = 150;

export const Search = () => html`<${Dialog} name="search" label="Search"><${SearchBox} /><//>`;

function SearchBox() {
  const [text, setText] = useState('');
  const [prefix, setPrefix] = useState('');
  const [index, setIndex] = useState(0);
  const list = useRef();
  useEffect(() => {
    const timer = setTimeout(() => setPrefix(text.trim()), typingPause);
    return () => clearTimeout(timer);
  }, [text]);
  const found = useResults(prefix);
  const isTyping = prefix !== text.trim();
  const results = isTyping ? [] : found.results;
  const isWaiting = isTyping || found.isWaiting;
  const { failure } = found;
  const selected = Math.min(index, results.length - 1);
  useEffect(() => list.current?.children[selected]?.scrollIntoView({ block: 'nearest' }), [selected]);

  const open = result => {
    openDialog.set(null);
    navigate(result.href);
  };

  // Enter waits for the answer. If a part of it is missing, the first result may be the wrong one.
  const [isEntered, setIsEntered] = useState(false);
  useEffect(() => {
    if (!isEntered || isWaiting) return;
    setIsEntered(false);
    if (results[selected] && !failure) open(results[selected]);
  }, [isEntered, isWaiting]);

  const press = event => {
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (step && results.length > 0) setIndex((selected + step + results.length) % results.length);
    else if (event.key === 'Enter' && isWaiting) setIsEntered(true);
    else if (event.key === 'Enter' && results[selected]) open(results[selected]);
    else return;
    event.preventDefault();
  };
  const input = event => {
    setText(event.target.value);
    setIndex(0);
    setIsEntered(false);
  };
  return html`
    <label><${Icon} name="search" /><input role="combobox" aria-expanded="true" aria-controls="results" aria-label="Search"
      aria-activedescendant=${results.length > 0 ? `result-${selected}` : undefined} placeholder="The beginning of a name or id, or the tag of a job"
      value=${text} onInput=${input} onKeyDown=${press} autofocus spellcheck=${false} autocomplete="off" /></label>
    <ul id="results" role="listbox" aria-label="Results" ref=${list}>${results.map((result, i) => html`
      <li key=${result.href} id=${`result-${i}`} role="option" aria-selected=${String(i === selected)}
        onMouseMove=${() => setIndex(i)} onClick=${() => open(result)}>
        <small>${result.kind}</small><span>${result.name}</span><small>${result.detail}</small></li>`)}</ul>
    <p class="nothing" role="status">${note({ text: prefix, isWaiting, failure, hasResults: results.length > 0 })}</p>`;
}

function note({ text, isWaiting, failure, hasResults }) {
  if (isWaiting) return 'Searching…';
  if (failure) return `${hasResults ? 'Results may be missing.' : 'The search got no answer.'} ${failure.title}`;
  return hasResults ? null : `Nothing that you may list has a name that begins with “${text}”, and no job has exactly this tag.`;
}
