import { DetailsTable } from '../components/layout.js';
import { Status } from '../components/status.js';
import { TimeAxis, Timeline, periodSince } from '../components/timeline.js';
import { useObservable } from '../lib/observable.js';
import { clock, duration, since, Time } from '../lib/time.js';
import { html, useMemo } from '../lib/ui.js';

/** The latest terms of a role: a timeline for each candidate, and a table. */
export function Terms({ role, terms }) {
  const now = useObservable(clock, at => Math.floor(at / 5000));
  const shown = useMemo(() => periodSince(terms.map(term => term.from)), [now, terms]);
  const gaps = gapsOf(role, terms);
  const candidates = [...new Set([...terms.map(term => term.leader), ...role.candidates.map(one => one.id)])].sort();
  return html`<section class="block">
    <h2>Terms</h2>
    <${DetailsTable} label="Terms of each candidate" kind="timelines candidates">
      <thead><tr><th>Candidate</th><th class="grow"><${TimeAxis} of=${shown} /></th></tr></thead>
      <tbody>${candidates.map(candidate => {
        const own = terms.filter(term => term.leader === candidate);
        return html`<tr key=${candidate}><td class="cut">${candidate}</td>
          <td class="grow"><${Timeline} of=${shown} label=${`${own.length} terms of ${candidate}`} bars=${[...gaps, ...own.map(barOf)]} /></td></tr>`;
      })}</tbody>
    <//>
    <${DetailsTable} label="Terms">
      <thead><tr><th class="number">Term</th><th>Leader</th><th>Ended</th><th class="number">Duration</th><th class="number">No leader before</th><th class="w1 number">Began</th></tr></thead>
      <tbody>${terms.map(term => html`<${Term} key=${term.term} term=${term} />`)}</tbody>
    <//>
  </section>`;
}

const barOf = ({ term, from, to, end }) => ({
  from: Date.parse(from),
  to: to && Date.parse(to),
  kind: to ? 'done' : 'active',
  text: `term ${term}`,
  detail: end,
});

/** The times without a leader, which each timeline shows. */
function gapsOf(role, terms) {
  const gaps = terms.filter(term => term.gapMs > 0).map(term => ({ from: Date.parse(term.from) - term.gapMs, to: Date.parse(term.from) }));
  if (role.leaders.length === 0 && terms[0].to) gaps.push({ from: Date.parse(terms[0].to), to: undefined });
  return gaps.map(gap => ({ ...gap, kind: 'gap', text: 'No leader' }));
}

const ends = { expired: 'attention', broken: 'stopped' };

const Term = ({ term: { term, leader, from, to, end, gapMs, reason } }) => html`<tr>
  <td class="number token">${term}</td><td class="cut">${leader}</td>
  <td title=${reason}>${end ? html`<${Status} status=${ends[end] ?? 'done'}>${end}<//>` : html`<${Status} status="active">leads<//>`}</td>
  <td class="number soft">${to ? duration(Date.parse(to) - Date.parse(from)) : since(from)}</td>
  <td class="number">${gapMs > 0 ? html`<b class="gap-time">${duration(gapMs)}</b>` : html`<span class="soft">–</span>`}</td>
  <td class="w1 number soft"><${Time} at=${from} /></td>
</tr>`;
