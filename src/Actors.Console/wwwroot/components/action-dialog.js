import { login } from '../lib/api.js';
import { createExecutor } from '../lib/execute.js';
import { observable, useObservable } from '../lib/observable.js';
import '../lib/repeats.js';
import { html, useLayoutEffect, useMemo, useRef, useState } from '../lib/ui.js';
import { ReasonField, readFields } from './action-fields.js';
import { Problem } from './feedback.js';
import { notify, notifyOf } from './notification.js';

/**
 * @typedef {object} Tools What a confirmed action gets.
 * @property {import('../lib/execute.js').Execute} execute
 * @property {AbortSignal} closed An action with many requests stops when the dialog is closed.
 * @property {(text: string) => void} progress
 */
/**
 * @typedef {object} Confirmation
 * @property {string} title
 * @property {unknown} text What the action does.
 * @property {string} button
 * @property {boolean} [isDangerous]
 * @property {'required' | 'optional'} [reason] Whether to ask for a reason, which is stored with the action.
 * @property {string} [reasonPlace] Says where the reason goes, if not into the history.
 * @property {unknown} [fields] Other fields.
 * @property {(values: any, tools: Tools) => Promise<{ data?: any, problem?: import('../lib/api.js').Problem }>} run
 * @property {string | ((data: any) => string)} done Says what the server did.
 * @property {(data: any) => unknown} [result] Renders more about that. The dialog then stays open to show both.
 */

const action = observable(null);

/**
 * Opens a dialog that explains an action, and carries it out if the user confirms. It never replaces an open one.
 * @param {Confirmation} confirmation
 */
export function confirmAction(confirmation) {
  if (!action.get()) action.set(confirmation);
}

export function ActionDialog() {
  const confirmation = useObservable(action);
  return confirmation && html`<${OpenDialog} key=${confirmation} confirmation=${confirmation} />`;
}

/** @param {{ confirmation: Confirmation }} props */
function OpenDialog({ confirmation }) {
  const { title, text, button, isDangerous } = confirmation;
  const dialog = useRef();
  const { phase, problem, message, result, isFrozen, submit, abandon } = useRun(confirmation, () => close());
  const [isEdited, setIsEdited] = useState(false);
  const hasInput = isEdited && phase !== 'done';

  function close() {
    abandon();
    dialog.current.close();
    action.set(null);
  }

  useLayoutEffect(() => dialog.current.showModal(), []);
  useDismissal(() => hasInput || isFrozen || close());

  // Rendered once, so that nothing overwrites what the user has typed.
  const fields = useMemo(() => html`<${Fields} confirmation=${confirmation} />`, []);
  return html`<dialog ref=${dialog} aria-labelledby="action-title" onClose=${() => action.get() === confirmation && close()}
    onCancel=${event => hasInput && event.preventDefault()}>
    <form onSubmit=${submit} onInput=${() => setIsEdited(true)}>
      <h2 id="action-title">${title}</h2>
      <div hidden=${phase === 'done'}><div class="explanation">${text}</div><div class="fields" inert=${isFrozen}>${fields}</div></div>
      <${Problem} problem=${problem} />
      <div class="outcome" role="status">${message && html`<p>${message}</p>`}${result}</div>
      <footer>
        <button type="button" onClick=${close}>${hasInput && !isFrozen && phase === 'open' ? 'Discard' : 'Close'}</button>
        ${phase !== 'done' && html`<button class=${isDangerous ? 'danger' : 'primary'} aria-disabled=${String(phase === 'running')}>${button}</button>`}
      </footer>
    </form>
  </dialog>`;
}

const Fields = ({ confirmation: { fields, reason, reasonPlace } }) => html`${fields}
  ${reason && html`<${ReasonField} isRequired=${reason === 'required'} place=${reasonPlace} />`}`;

/** Reports Esc, the browser's Back, and the end of the login. */
function useDismissal(dismiss) {
  useLayoutEffect(() => {
    const press = event => {
      if (event.key !== 'Escape' || event.isComposing) return;
      event.preventDefault();
      event.stopPropagation();
      dismiss();
    };
    const listening = new AbortController();
    addEventListener('keydown', press, { capture: true, signal: listening.signal });
    addEventListener('hashchange', dismiss, { signal: listening.signal });
    const unsubscribe = login.subscribe(() => login.get() && dismiss());
    return () => {
      listening.abort();
      unsubscribe();
    };
  });
}

/**
 * Runs the action once for each confirmation, until it has succeeded.
 * @param {Confirmation} confirmation
 * @param {() => void} close
 */
function useRun({ run, done, result }, close) {
  const [state, setState] = useState({ phase: 'open' });
  const closing = useMemo(() => new AbortController(), []);
  const { execute, hasUnknownOutcome } = useMemo(createExecutor, []);
  const sent = useRef();

  // The state changes only with the next render, and a second submission can come before that.
  const mayRun = useRef(true);

  async function submit(event) {
    event.preventDefault();
    if (!mayRun.current) return;

    // Other values would make another command, although the first may have been carried out.
    const { values, problem: mistake } = hasUnknownOutcome() ? { values: sent.current, problem: undefined } : readFields(event.target);
    if (mistake) return setState({ phase: 'open', problem: mistake });

    mayRun.current = false;
    sent.current = values;
    setState({ phase: 'running' });
    const progress = message => setState({ phase: 'running', message });
    const { data, problem } = await run(values, { execute, closed: closing.signal, progress });
    return problem ? fail(problem) : succeed(data);
  }

  function fail(problem) {
    mayRun.current = true;
    if (closing.signal.aborted) notifyOf(problem);
    else setState({ phase: 'open', problem });
  }

  function succeed(data) {
    const message = typeof done === 'function' ? done(data) : done;
    const isOpen = !closing.signal.aborted;
    if (isOpen && result) return setState({ phase: 'done', message, result: result(data) });
    if (isOpen) close();
    return notify(message);
  }

  return { ...state, isFrozen: hasUnknownOutcome(), submit, abandon: () => closing.abort() };
}
