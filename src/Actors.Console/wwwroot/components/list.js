import { useData } from '../lib/data.js';
import { query } from '../lib/route.js';
import { html, useRef, useState } from '../lib/ui.js';
import { Loading, Problem } from './feedback.js';
import { Granted } from './granted.js';

const pageSize = 100;
const itemsMax = 1000;
const unsearched = html`<p class="more">No match so far, but there are more records. Add a filter to narrow the search.</p>`;

/** Reads a list of the API, and more of it when the user asks for more. It reads nothing if the path is null. */
export function useList(path, filter, seconds) {
  const [limit, setLimit] = useState(pageSize);
  const address = `${path}${query(filter)}`;
  const view = useData(path && `${path}${query({ ...filter, limit })}`, seconds);
  const last = useRef({ address, data: undefined });

  // The rows stay while more of them are loading.
  if (last.current.address !== address || view.state !== 'loading') last.current = { address, data: view.data };
  const { data } = last.current;
  return {
    path,
    items: data?.items ?? [],
    unreadable: data?.unreadable ?? [],
    problem: view.problem,
    isLoading: view.state === 'loading' && !data,
    showMore: data?.nextCursor && data.items.length === limit && limit < itemsMax ? () => setLimit(Math.min(itemsMax, limit * 2)) : null,
    isCut: Boolean(data?.nextCursor),
  };
}

/**
 * The rows of a list, or the reason why there are none.
 * @param {object} props
 * @param {ReturnType<typeof useList>} props.list
 * @param {unknown} props.columns The cells of the header.
 * @param {unknown} props.empty
 * @param {(item: any) => unknown} props.children Renders a row.
 */
export function ListTable({ list: { path, items, problem, isLoading, showMore, isCut }, columns, empty, children }) {
  return html`
    ${path && problem?.status === 403 ? html`<${Granted} path=${path} problem=${problem} />` : html`<${Problem} problem=${problem} />`}
    ${isLoading ? html`<${Loading} />` : items.length === 0 ? !problem && (isCut ? unsearched : empty) : html`
      <div class="scroll"><table><thead><tr>${columns}</tr></thead><tbody>${items.map(children)}</tbody></table></div>
      ${showMore ? html`<button type="button" class="more" onClick=${showMore}>Show more</button>`
        : isCut && html`<p class="more">The first ${items.length.toLocaleString('en')} are shown. Use a filter to find others.</p>`}`}`;
}
