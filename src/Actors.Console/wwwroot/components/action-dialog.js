import { observable, useObservable } from '../lib/observable.js';
import { html, useLayoutEffect, useRef, useState } from '../lib/ui.js';
import { Problem, notify } from './feedback.js';

const action = observable(null);

/**
 * Opens a dialog that explains an action, and carries it out if the user confirms.
 * @param {object} options
 * @param {string} options.title
 * @param {unknown} options.text What the action does.
 * @param {string} options.button
 * @param {boolean} [options.isDangerous]
 * @param {'required' | 'optional'} [options.reason] Whether to ask for a reason, which is stored with the action.
 * @param {string} [options.reasonPlace] Says where the reason goes, if not into the history.
 * @param {unknown} [options.fields] Other fields.
 * @param {(values: any, closed: AbortSignal) => Promise<{ problem?: any }>} options.run Gets the values of the fields. An action with many
 *   requests stops when the dialog is closed.
 * @param {string} options.done The message when it has succeeded.
 */
export const confirmAction = options => action.set(options);

export function ActionDialog() {
  const options = useObservable(action);
  const dialog = useRef();
  const [problem, setProblem] = useState(null);
  const [isBusy, setIsBusy] = useState(false);
  useLayoutEffect(() => {
    setProblem(null);
    setIsBusy(false);
    if (options) dialog.current?.showModal();
  }, [options]);
  if (!options) return null;

  const close = () => dialog.current.close();
  const submit = async event => {
    event.preventDefault();
    setIsBusy(true);
    const closing = new AbortController();
    dialog.current.addEventListener('close', () => closing.abort(), { once: true });
    const response = await options.run(Object.fromEntries(new FormData(event.target)), closing.signal);

    // Another action may have the dialog by now.
    if (closing.signal.aborted) return notify(response.problem?.title ?? options.done);
    setIsBusy(false);
    if (response.problem) return setProblem(response.problem);
    close();
    return notify(options.done);
  };
  return html`<dialog ref=${dialog} aria-labelledby="action-title" onClose=${() => action.set(null)}
    onClick=${event => event.target === dialog.current && close()}>
    <form onSubmit=${submit}>
      <h2 id="action-title">${options.title}</h2>
      <div class="explanation">${options.text}</div>
      ${options.fields}
      ${options.reason && html`<label>Reason${options.reason === 'optional' ? ' (optional)' : ''}
        <input name="reason" required=${options.reason === 'required'}
          placeholder=${options.reasonPlace ?? 'Stored in the history'} maxlength="500" autocomplete="off" autofocus /></label>`}
      <${Problem} problem=${problem} />
      <footer>
        <button type="button" onClick=${close}>Close</button>
        <button class=${options.isDangerous ? 'danger' : 'primary'} disabled=${isBusy}>${options.button}</button>
      </footer>
    </form>
  </dialog>`;
}
