// A double click and a held Enter key are one decision. Their repeats would reach whatever the first has opened or uncovered: a
// confirmation that nobody has read, or a button behind the dialog.

/** @type {Element | null} */
let firstClicked = null;

addEventListener('click', event => {
  const control = /** @type {Element} */ (event.target).closest('button, a');
  if (event.detail <= 1) firstClicked = control;
  else if (control && (control !== firstClicked || control.closest('dialog'))) ignore(event);
}, { capture: true });

addEventListener('keydown', event => {
  if (event.repeat && event.key === 'Enter' && !(event.target instanceof HTMLTextAreaElement)) ignore(event);
}, { capture: true });

/** @param {Event} event */
function ignore(event) {
  event.preventDefault();
  event.stopPropagation();
}
