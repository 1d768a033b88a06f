import { FilterField } from '../components/controls.js';
import { Empty } from '../components/feedback.js';
import { ListHeader, RowLink, Split } from '../components/layout.js';
import { ListTable, useList } from '../components/list.js';
import { Status } from '../components/status.js';
import { useObservable } from '../lib/observable.js';
import { useRefusal } from '../lib/rights.js';
import { route, setFilter } from '../lib/route.js';
import { curl } from '../lib/shell.js';
import { Since } from '../lib/time.js';
import { html } from '../lib/ui.js';
import { PartitionGroup } from './partition-group.js';
import { Role } from './role.js';

/** The roles, and the partition groups under them. */
export function Leaders() {
  const { names: [first, second], filter } = useObservable(route);
  const details = first === 'groups' && second
    ? html`<${PartitionGroup} key=${second} name=${second} />`
    : first && html`<${Role} key=${first} name=${first} />`;
  return html`<${Split} list=${html`<${Lists} prefix=${filter.prefix} />`}>${details}<//>`;
}

function Lists({ prefix }) {
  const roles = useList('/v1/roles', { prefix }, 2);
  const groups = useList('/v1/groups', { prefix }, 2);
  const maySeeGroups = !useRefusal('groups:see:*', true);
  const maySeeRoles = !useRefusal('roles:see:*', true);
  const command = curl('PUT', '/v1/roles/mailer/candidates/anna', '{"ttlSeconds":15}');
  return html`
    <${ListHeader} title="Leaders">
      <${FilterField} value=${prefix} label="Name begins with" onChange=${next => setFilter({ prefix: next })} />
    <//>
    ${(maySeeRoles || !maySeeGroups) && html`<${ListTable} list=${roles} columns=${html`<th>Role</th><th>Leader</th><th class="w1 number">Term</th><th class="number">Since</th>`}
      empty=${prefix ? html`<${Empty} title="No match">No role has a name that begins with “${prefix}”.<//>`
        : html`<${Empty} title="No roles" command=${command}>A role begins with its first candidate:<//>`}>
      ${role => html`<${RoleRow} key=${role.role} role=${role} />`}
    <//>`}
    ${(groups.items.length > 0 || (maySeeGroups && (groups.problem || !maySeeRoles))) && html`<h2 class="second">Partition groups</h2>
      <${ListTable} list=${groups} empty=${html`<p class="more soft">No group is listed.</p>`} columns=${html`<th>Group</th><th>Partitions</th><th class="number">Members</th>`}>
        ${group => html`<${GroupRow} key=${group.group} group=${group} />`}
      <//>`}`;
}

const RoleRow = ({ role: { role, term, leaders: [first, ...others] } }) => html`<tr>
  <td class="name"><${RowLink} names=${[role]}>${role}<//></td>
  <td class="cut">${first
    ? html`<${Status} status="active">${first.candidate}${others.length > 0 && html` <small>and ${others.length} more</small>`}<//>`
    : html`<${Status} status="vacant">no leader<//>`}</td>
  <td class="w1 number token">${term}</td>
  <td class="number soft">${first && html`<${Since} at=${first.since} />`}</td>
</tr>`;

function GroupRow({ group: { group, partitions, members } }) {
  const owned = partitions.filter(partition => partition.status === 'owned').length;
  return html`<tr>
    <td class="name"><${RowLink} names=${['groups', group]}>${group}<//></td>
    <td><${Status} status=${members.length === 0 ? 'vacant' : owned === partitions.length ? 'active' : 'waiting'}>${owned} of ${partitions.length} owned<//></td>
    <td class="number">${members.length}</td>
  </tr>`;
}
