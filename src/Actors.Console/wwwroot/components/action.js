import { useRefusal } from '../lib/rights.js';
import { route } from '../lib/route.js';
import { html, useState } from '../lib/ui.js';
import { confirmAction } from './action-dialog.js';
import { notifyOf } from './notification.js';

/** @typedef {import('./action-dialog.js').Confirmation | { problem: import('../lib/api.js').Problem }} Prepared */

/**
 * The button of an action. It is the only way in which a page changes something.
 * @param {object} props
 * @param {string} props.name Unique, and written as a literal: the browser tests find all actions by it.
 * @param {string} props.needs The right, such as 'locks:operate:report'.
 * @param {boolean} [props.isAny] Whether it is enough to have the right for some of the names.
 * @param {() => Prepared | Promise<Prepared>} props.confirm Returns what the user is asked. It can first read what the action would change.
 * @param {string | false} [props.obstacle] Why the record does not allow the action at the moment.
 * @param {unknown} [props.children]
 * @param {string} [props.class]
 */
export function Action({ name, needs, isAny, confirm, obstacle, children, ...attributes }) {
  const refusal = useRefusal(needs, isAny);
  const [isPreparing, setIsPreparing] = useState(false);

  const open = async () => {
    if (isPreparing) return;
    setIsPreparing(true);
    const { page } = route.get();
    const prepared = await confirm();
    setIsPreparing(false);
    if ('problem' in prepared) notifyOf(prepared.problem);
    else if (route.get().page === page) confirmAction(prepared);
  };
  const why = refusal ?? obstacle;
  const button = html`<button type="button" ...${attributes} data-action=${name} disabled=${Boolean(why)} aria-busy=${String(isPreparing)}
    onClick=${open}>${children}</button>`;
  return why ? html`<span class="refused">${button}<small>${why}</small></span>` : button;
}
