import { Action } from '../components/action.js';
import { ApiCall, Properties } from '../components/controls.js';
import { RecordEvents } from '../components/history.js';
import { DetailsHeader, NoDetails } from '../components/layout.js';
import { StatusIcon } from '../components/status.js';
import { useData } from '../lib/data.js';
import { encode } from '../lib/route.js';
import { Since, Time } from '../lib/time.js';
import { html } from '../lib/ui.js';
import { Terms } from './role-terms.js';

/** A role: its leaders, its candidates and its past terms. */
export function Role({ name }) {
  const path = `/v1/roles/${encode(name)}`;
  const view = useData(path, 2);
  const { data: role } = view;
  const terms = useData(`${path}/terms`, 2).data?.items;
  const policy = useData(`${path}/policy`, 30).data;
  if (!role) return html`<${NoDetails} kind="Role" name=${name} view=${view} />`;
  const { leaders, candidates } = role;
  return html`
    <${DetailsHeader} kind="Role" name=${name} status=${html`<${Summary} role=${role} lastTerm=${terms?.[0]} />`}>
      ${leaders.length === 1 && html`<${Actions} path=${path} name=${name} leader=${leaders[0]} candidates=${candidates} />`}
    <//>
    <ol class="queue" aria-label="Leaders, then candidates in order">
      ${leaders.map(leader => html`<li key=${leader.term} class="holder"><${StatusIcon} status="active" /><div>
        <${Leader} leader=${leader} />
        ${leaders.length > 1 && html`<div class="actions"><${Actions} path=${path} name=${name} leader=${leader} candidates=${candidates} /></div>`}</div></li>`)}
      ${leaders.length === 0 && html`<li><${StatusIcon} status="vacant" /><div class="soft">No leader. The next term is higher than ${role.term}.</div></li>`}
      ${candidates.map(candidate => html`<li key=${candidate.id}><${StatusIcon} status="pending" /><div>
        <strong>${candidate.id}</strong> <small>candidate for <${Since} at=${candidate.since} />${candidate.priority ? `, priority ${candidate.priority}` : ''}</small></div></li>`)}
    </ol>
    ${terms?.length > 0 && html`<${Terms} role=${role} terms=${terms} />`}
    <${RecordEvents} kind="role" name=${name} />
    ${policy && html`<section class="block"><h2>Policy</h2><${Properties} values=${{
      selection: policy.selection,
      'leaders at a time': policy.seats,
      preemption: policy.preemption ? 'yes' : 'no',
      'grace period': `${policy.yieldGraceSeconds} s`,
      'shortest term': `${policy.minTenureSeconds} s`,
    }} /></section>`}
    <${ApiCall} path=${path} /><${ApiCall} path=${`${path}/terms`} />`;
}

function Summary({ role: { leaders, candidates }, lastTerm }) {
  const waiting = candidates.length === 1 ? '1 other candidate.' : `${candidates.length} other candidates.`;
  if (leaders.length > 1) return `${leaders.length} leaders. ${waiting}`;
  if (leaders.length === 1) return html`Led by <b>${leaders[0].candidate}</b> for <${Since} at=${leaders[0].since} />. ${waiting}`;
  return html`No leader${lastTerm?.to && html` for <${Since} at=${lastTerm.to} />`}. ${candidates.length === 0 ? 'Start a candidate.' : waiting}`;
}

const Leader = ({ leader: { candidate, term, priority, value, metadata, labels, expiresAt, yieldRequested } }) => html`<div>
  <strong>${candidate}</strong> <small>term <b class="token">${term}</b>${priority ? `, priority ${priority}` : ''}</small>
  <${Properties} values=${{ value, ...metadata, ...labels }} />
  <small class="lease">Expires at <${Time} at=${expiresAt} /> unless it is renewed.</small>
  ${yieldRequested && html`<p class="note"><${StatusIcon} status="waiting" /><span>
    Asked to resign: ${yieldRequested.detail ?? 'the policy prefers another candidate'}.
    ${yieldRequested.successor && html` Next leader: <b>${yieldRequested.successor}</b>.`}
    ${yieldRequested.until && html` It cannot renew after <${Time} at=${yieldRequested.until} />.`}
    ${' '}The term ends when it resigns or expires. Only End term ends it at once.</span></p>`}
</div>`;

function Actions({ path, name, leader: { candidate, term, yieldRequested }, candidates }) {
  const handOver = () => ({
    title: `Hand over from ${candidate}`,
    text: html`<p>${candidate} is asked to finish its work and resign. Then the next leader is elected.</p>`,
    fields: html`<label>Next leader<select name="successor"><option value="">As the policy selects</option>
      ${candidates.map(({ id }) => html`<option key=${id}>${id}</option>`)}</select></label>`,
    reason: 'required',
    button: 'Hand over',
    run: (values, { execute }) => execute('POST', `${path}/handovers`, values, { 'If-Match': `"${term}"` }),
    done: 'The leader was asked to resign.',
  });
  const endTerm = () => ({
    title: `End the term of ${candidate}`,
    text: html`<p>The next candidate becomes the leader immediately. <b>${candidate} may continue to work</b> until its next heartbeat.
      Only resources that check the term are protected from it.</p>`,
    reason: 'required',
    button: 'End term',
    isDangerous: true,
    run: (values, { execute }) => execute('DELETE', `${path}/leader`, values, { 'If-Match': `"${term}"` }),
    done: `Term ${term} has ended.`,
  });
  const needs = `roles:operate:${name}`;
  return html`${!yieldRequested && html`<${Action} name="role-hand-over" needs=${needs} confirm=${handOver}>Hand over…<//>`}
    <${Action} name="role-end-term" needs=${needs} class="danger" confirm=${endTerm}>End term…<//>`;
}
