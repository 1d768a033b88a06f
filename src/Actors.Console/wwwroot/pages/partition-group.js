import { ApiCall } from '../components/controls.js';
import { DetailsHeader, NoDetails } from '../components/layout.js';
import { StatusIcon } from '../components/status.js';
import { useData } from '../lib/data.js';
import { encode } from '../lib/route.js';
import { Since } from '../lib/time.js';
import { html } from '../lib/ui.js';
import { countOf } from '../lib/words.js';

/** A partition group: its members, each with its partitions. */
export function PartitionGroup({ name }) {
  const path = `/v1/groups/${encode(name)}`;
  const view = useData(path, 2);
  const { data: group } = view;
  if (!group) return html`<${NoDetails} kind="Partition group" name=${name} view=${view} />`;
  const { members, partitions, rebalancing } = group;
  const free = partitions.filter(partition => !partition.owner);
  return html`
    <${DetailsHeader} kind="Partition group" name=${name}
      status=${`${countOf(partitions.length, 'partition')}, ${countOf(members.length, 'member')}.${rebalancing ? ' Partitions are being moved.' : ''}`} />
    <ul class="members">
      ${members.map(member => html`<${Owner} key=${member.id} status="active" name=${member.id}
        partitions=${partitions.filter(partition => partition.owner === member.id)}
        detail=${html`${member.capacity > 1 ? `, capacity ${member.capacity}` : ''}, for <${Since} at=${member.since} />`} />`)}
      ${free.length > 0 && html`<${Owner} status="vacant" name="No owner" partitions=${free} />`}
    </ul>
    <${ApiCall} path=${path} />`;
}

const Owner = ({ status, name, partitions, detail = null }) => html`<li>
  <p><${StatusIcon} status=${status} /> <strong>${name}</strong> <small>${countOf(partitions.length, 'partition')}${detail}</small></p>
  <div class="partitions">${partitions.map(({ partition, term, status: state }) => html`
    <span key=${partition} class=${`partition is-${state}`} title=${`Partition ${partition}, term ${term}, ${state}`}>${partition}</span>`)}</div>
</li>`;
