import { observable } from './observable.js';
import { link, navigate, route } from './route.js';
import { recall } from './theme.js';
import { isExact } from './time.js';

/** The dialog that is open over the page: 'search', 'help' or null. */
export const openDialog = observable(null);

/** Whether shortcuts of a single character are on. Users of speech input turn them off. */
export const hasShortcuts = observable(recall('actors.shortcuts') !== 'off');

const pages = { o: 'overview', l: 'locks', r: 'leaders', s: 'sagas', b: 'jobs', e: 'entities', d: 'schedules', v: 'events', c: 'cluster' };
const pageKeyTimeout = 1500;
let lastG = 0;

/** The list for the help. */
export const shortcuts = [
  ['Ctrl K', 'Search'],
  ['/', 'Filter the list'],
  ['j  k', 'Next or previous row'],
  ['Enter', 'Open the row'],
  ['Esc', 'Close the details'],
  ['g then o l r s b e d v c', 'Go to Overview, Locks, Leaders, Sagas, Jobs, Entities, Schedules, Events or Cluster'],
  ['t', 'Switch between exact and relative times'],
  ['?', 'Show this help'],
];

const actions = {
  '/': () => /** @type {HTMLElement} */ (document.querySelector('[data-filter]'))?.focus(),
  '?': () => openDialog.set('help'),
  t: () => isExact.set(!isExact.get()),
  g: () => { lastG = Date.now(); },
  j: () => moveToRow(1),
  k: () => moveToRow(-1),
};

addEventListener('hashchange', () => openDialog.set(null));

addEventListener('keydown', event => {
  const target = /** @type {HTMLElement} */ (event.target);
  if ((event.ctrlKey || event.metaKey) && event.key.toLowerCase() === 'k') {
    event.preventDefault();
    const isConfirming = document.querySelector('dialog[open]') && !openDialog.get();
    if (!isConfirming) openDialog.set(openDialog.get() === 'search' ? null : 'search');
    return;
  }

  if (event.key === 'Escape' && target.matches?.('[data-filter]')) target.blur();
  if (document.querySelector('dialog[open]') || target.closest?.('input, textarea, select')) return;
  if (event.ctrlKey || event.metaKey || event.altKey) return;
  if (event.key === 'Escape' && route.get().names.length > 0) closeDetails();
  else if (hasShortcuts.get() && press(event.key)) event.preventDefault();
});

function press(key) {
  const page = Date.now() - lastG < pageKeyTimeout && pages[key];
  lastG = 0;
  if (page) navigate(link(page));
  else if (Object.hasOwn(actions, key)) actions[key]();
  else return false;
  return true;
}

function closeDetails() {
  const { page, names, filter } = route.get();
  navigate(link(page, [], filter));
  requestAnimationFrame(() => rows().find(row => row.dataset.row === names.join('/'))?.focus());
}

const rows = () => /** @type {HTMLElement[]} */ ([...document.querySelectorAll('[data-row]')]).filter(row => row.offsetParent);

/** Moves the focus to another row. If the details of a row are open, it opens those of the other row. */
function moveToRow(step) {
  const all = rows();
  const isOpen = route.get().names.length > 0;
  const current = all.findIndex(row => row === document.activeElement || (isOpen && row.getAttribute('aria-current')));
  const next = all[current < 0 ? 0 : Math.min(all.length - 1, Math.max(0, current + step))];
  if (!next) return;
  next.focus();
  next.scrollIntoView({ block: 'nearest' });
  if (isOpen) navigate(next.getAttribute('href'), { replace: true });
}
