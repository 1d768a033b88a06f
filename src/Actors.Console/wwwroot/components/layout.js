import { useObservable } from '../lib/observable.js';
import { link, route } from '../lib/route.js';
import { html } from '../lib/ui.js';
import { NoData } from './feedback.js';
import { Icon } from './icons.js';

/** A list, with the details of one item beside it. On a narrow screen, the details replace the list. */
export const Split = ({ list, children }) => html`<div class=${children ? 'split open' : 'split'}>
  <section class="list">${list}</section>
  ${children && html`<article class="details">${children}</article>`}
</div>`;

export const ListHeader = ({ title, children }) => html`<header class="list-header"><h1>${title}</h1>${children}</header>`;

/** The header of the details: what it is, its status in a sentence, and the actions. */
export function DetailsHeader({ kind, name, status = null, children = null }) {
  const { page, filter } = useObservable(route);
  return html`<header class="details-header">
    <a class="icon-button close" href=${link(page, [], filter)} aria-label="Close" title="Close (Esc)"><${Icon} name="close" /></a>
    <p class="kind">${kind}</p><h1>${name}</h1>
    ${status && html`<p class="sentence">${status}</p>`}
    ${children && html`<div class="actions">${children}</div>`}
  </header>`;
}

/** Details that are not there, or not yet. */
export const NoDetails = ({ kind, name, view, children = null }) => html`
  <${DetailsHeader} kind=${kind} name=${name}>${children}<//><${NoData} view=${view} />`;

/** A table in the details. It scrolls sideways if it is too wide, so it takes the focus for the arrow keys. */
export const DetailsTable = ({ label, kind = undefined, children }) => html`
  <div class="scroll" tabindex="0" role="region" aria-label=${label}><table class=${kind}>${children}</table></div>`;

/** The link in a row that opens its details. The whole row can be clicked, and the keys j and k move between rows. */
export function RowLink({ names, children }) {
  const { page, names: open, filter } = useObservable(route);
  const row = names.join('/');
  const isOpen = row === open.join('/');
  return html`<a class="row" data-row=${row} href=${link(page, names, filter)} aria-current=${isOpen ? 'true' : undefined}>${children}</a>`;
}
