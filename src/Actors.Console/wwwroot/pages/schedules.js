import { FilterField } from '../components/controls.js';
import { Empty } from '../components/feedback.js';
import { ListHeader, RowLink, Split } from '../components/layout.js';
import { ListTable, useList } from '../components/list.js';
import { Status } from '../components/status.js';
import { useObservable } from '../lib/observable.js';
import { route, setFilter } from '../lib/route.js';
import { curl } from '../lib/shell.js';
import { Time } from '../lib/time.js';
import { html } from '../lib/ui.js';
import { Schedule, scheduleStatus, timesOf } from './schedule.js';

/** @import { ScheduleBody } from './schedule.js' */

const example = '{"cron":"0 2 * * *","to":{"command":{"type":"counter","id":"nights","name":"add","body":{"amount":1}}}}';

/** The schedules, and the one that is open. */
export function Schedules() {
  const { names: [name], filter } = useObservable(route);
  return html`<${Split} list=${html`<${List} prefix=${filter.prefix} />`}>${name && html`<${Schedule} key=${name} name=${name} />`}<//>`;
}

/** @param {{ prefix?: string }} props */
function List({ prefix }) {
  const schedules = useList('/v1/schedules', { prefix }, 2);
  const empty = prefix
    ? html`<${Empty} title="No match">No schedule has a name that begins with “${prefix}”.<//>`
    : html`<${Empty} title="No schedules" command=${curl('PUT', '/v1/schedules/count-nights', example)}>
      A schedule enqueues a job, starts a saga or sends a command at fixed times:<//>`;
  const columns = html`<th>Schedule</th><th>Status</th><th class="w1">When</th><th class="number">Next run</th>`;
  return html`
    <${ListHeader} title="Schedules">
      <${FilterField} value=${prefix} label="Name begins with" onChange=${(/** @type {string} */ next) => setFilter({ prefix: next })} />
    <//>
    <${ListTable} list=${schedules} columns=${columns} empty=${empty}>
      ${(/** @type {ScheduleBody} */ schedule) => html`<${Row} key=${schedule.name} schedule=${schedule} />`}
    <//>`;
}

/** @param {{ schedule: ScheduleBody }} props */
function Row({ schedule }) {
  const { status, text } = scheduleStatus(schedule);
  const when = schedule.meaning ?? timesOf(schedule);
  return html`<tr>
    <td class="name"><${RowLink} names=${[schedule.name]}>${schedule.name}<//></td>
    <td><${Status} status=${status}>${text}<//></td>
    <td class="w1 cut rest" title=${when}>${when}</td>
    <td class="number soft">${schedule.next.length > 0 && html`<${Time} at=${schedule.next[0]} />`}</td>
  </tr>`;
}
