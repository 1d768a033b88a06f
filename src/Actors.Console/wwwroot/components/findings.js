import { useData } from '../lib/data.js';
import { useRefusal } from '../lib/rights.js';
import { link } from '../lib/route.js';
import { Since } from '../lib/time.js';
import { html } from '../lib/ui.js';
import { formatCount } from '../lib/words.js';
import { StatusIcon } from './status.js';

/** @typedef {{ kind: string, name?: string, id?: string, filter?: Record<string, string> }} Subject */
/**
 * @typedef {object} Finding
 * @property {string} code
 * @property {'problem' | 'warning' | 'recovering'} severity
 * @property {string} cause
 * @property {string} [detail]
 * @property {string} advice
 * @property {number} count
 * @property {boolean} [hasMore]
 * @property {string} [since]
 * @property {Subject} subject
 */

const icons = { problem: 'attention', warning: 'waiting', recovering: 'waiting' };

/** The pages that have a page for each name. */
const pages = new Map([['role', 'leaders'], ['subscription', 'events'], ['schedule', 'schedules']]);

/** The pages whose records have a type and an id. */
const typedPages = new Map([['saga', 'sagas'], ['job', 'jobs'], ['entity', 'entities']]);

/** Returns what the server has found. The console judges nothing itself. */
export function useFindings() {
  const view = useData(useRefusal('cluster:see:*') ? null : '/v1/findings', 2);
  return { view, findings: /** @type {Finding[]} */ (view.data?.items ?? []) };
}

/** Returns the finding that a database is down, if there is one. */
export const useDatabaseDown = () => useFindings().findings.find(finding => finding.code === 'database-down');

/** @param {Subject} subject */
function addressOf({ kind, name, id, filter }) {
  const [page, typedPage] = [pages.get(kind), typedPages.get(kind)];
  if (page) return link(page, name ? [name] : []);
  if (typedPage) return link(typedPage, name && id ? [name, id] : [], filter);
  if (kind === 'group') return link('leaders', name ? ['groups', name] : []);
  return link(kind === 'outbox' ? 'outboxes' : 'cluster');
}

/** @param {{ findings: Finding[], label: string }} props */
export const FindingList = ({ findings, label }) => findings.length > 0 && html`<ul class="problems" aria-label=${label}>
  ${findings.map(({ code, severity, cause, detail, advice, count, hasMore, since, subject }) => html`<li data-code=${code}>
    <a href=${addressOf(subject)}>
      <span class="count"><${StatusIcon} status=${icons[severity]} />${formatCount(count)}${hasMore && '+'}</span><b>${cause}</b>
      <span class="detail">${detail && html`<span class="cause">${detail}</span>`}<span>${advice}</span></span>
      <small>${since && html`<${Since} at=${since} />`}</small>
    </a></li>`)}</ul>`;
