import { FilterField } from '../components/controls.js';
import { link } from '../lib/route.js';
import { html } from '../lib/ui.js';

/** @typedef {{ members: string[], ready: boolean }} Index */

/**
 * The filter and the order of a type that has indexes.
 * @param {object} props
 * @param {Index[]} props.indexes
 * @param {string} [props.where]
 * @param {string} [props.orderBy]
 * @param {(change: { where?: string, orderBy?: string }) => void} props.onChange
 */
export function QueryFields({ indexes, where, orderBy = '', onChange }) {
  const members = indexes.flatMap(index => index.members);
  const orders = new Set([...members.flatMap(member => [member, `${member} desc`]), orderBy].filter(Boolean));
  const names = indexes.map(index => `(${index.members.join(', ')})${index.ready ? '' : ' is being built'}`);

  /** @param {string} next */
  const filter = next => onChange({ where: next });

  /** @param {{ target: HTMLSelectElement }} event */
  const sort = event => onChange({ orderBy: event.target.value });
  return html`
    <${FilterField} value=${where} label="Where" placeholder=${`${members[0] ?? 'member'} = …`} onChange=${filter} />
    <label>Order <select value=${orderBy} onChange=${sort}>
      <option value="">default</option>${[...orders].map(order => html`<option key=${order}>${order}</option>`)}</select></label>
    <small class="soft">Indexes: ${names.join('; ') || 'none'}</small>`;
}

/**
 * Names the entities that may be missing from a query's result.
 * @param {object} props
 * @param {string} props.type
 * @param {string[]} props.ids
 */
export const Unreadable = ({ type, ids }) => ids.length > 0 && html`<div class="problem" role="alert">
  <strong>These may match too, but cannot be read.</strong>
  <span>${ids.map(id => html` <a key=${id} href=${link('entities', [type, id])}>${id}</a>`)}</span>
</div>`;
