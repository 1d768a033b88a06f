import { ApiCall } from '../components/controls.js';
import { Json, differences } from '../components/json.js';
import { DetailsHeader, NoDetails } from '../components/layout.js';
import { RecentEvents } from '../components/recent-events.js';
import { useData } from '../lib/data.js';
import { writeJson } from '../lib/json.js';
import { encode, link } from '../lib/route.js';
import { Since, Time } from '../lib/time.js';
import { html, useEffect, useState } from '../lib/ui.js';
import { Commands, DocumentActions } from './entity-actions.js';
import { Timers } from './entity-timers.js';
import { PurgeEntity } from './purge-actions.js';

const versionsMax = 12;
const changesMax = 6;

/** An entity: its state, how it changes, and its commands. */
export function Entity({ type, id }) {
  const path = `/v1/entities/${encode(type)}/${encode(id)}`;
  const { data: entity, problem } = useData(path, 2);
  const versions = useVersions(entity);
  if (!entity) return html`<${NoDetails} kind=${`Entity ${type}`} name=${id} problem=${problem} />
    ${problem?.code === 'not-found' && html`<${Timers} type=${type} id=${id} path=${path} />`}`;
  return html`
    <${DetailsHeader} kind=${html`Entity <a href=${link('entities', [], { type })}>${type}</a>`} name=${id} status=${html`
      Version <b class="token">${entity.version}</b>, changed <${Since} at=${entity.updatedAt} suffix=" ago" />${entity.expiresAt && html`, expires at <${Time} at=${entity.expiresAt} />`}`}>
      ${type === 'document' && html`<${DocumentActions} path=${path} entity=${entity} />`}
      <${PurgeEntity} type=${type} id=${id} path=${path} />
    <//>
    ${entity.tags.length > 0 && html`<p class="tags">${entity.tags.map(tag => html`<a key=${tag} href=${link('entities', [], { type, tag })}>${tag}</a>`)}</p>`}
    <${Json} value=${entity.state} />
    ${type !== 'document' && html`<${Timers} type=${type} id=${id} path=${path} />`}
    ${type !== 'document' && html`<${Commands} type=${type} id=${id} path=${path} />`}
    ${versions.length > 1 && html`<section class="block"><h2>Changes</h2> <small>since you opened this page</small>
      <ol class="versions">${versions.slice(0, -1).map((version, i) => html`<li key=${version.version}>
        <b class="token">${version.version}</b> <small><${Time} at=${version.updatedAt} /></small>
        <span>${differences(versions[i + 1].state, version.state).slice(0, changesMax).map(([at, before, after]) => html`
          <span key=${at} class="change">${at} <s>${short(before)}</s> <b>${short(after)}</b></span>`)}</span></li>`)}</ol></section>`}
    <${RecentEvents} kind=${`entity/${type}`} name=${id} />
    <${ApiCall} path=${path} />`;
}

const short = value => value === undefined ? 'nothing' : writeJson(value).slice(0, 40);

/** Returns the versions that were seen while the page was open, newest first. */
function useVersions(entity) {
  const [versions, setVersions] = useState([]);
  useEffect(() => {
    if (entity && versions[0]?.version !== entity.version) setVersions([entity, ...versions].slice(0, versionsMax));
  }, [entity?.version]);
  return versions;
}
