import { ApiCall } from '../components/controls.js';
import { RecordEvents } from '../components/history.js';
import { Changes, Json } from '../components/json.js';
import { DetailsHeader, NoDetails } from '../components/layout.js';
import { useData } from '../lib/data.js';
import { encode, link } from '../lib/route.js';
import { Since, Time } from '../lib/time.js';
import { html, useEffect, useState } from '../lib/ui.js';
import { DocumentActions, SendCommand } from './entity-actions.js';
import { Timers } from './entity-timers.js';
import { PurgeEntity } from './purge-actions.js';

const versionsMax = 12;
const changesMax = 6;

/** An entity: its state, how it changes, and its commands. */
export function Entity({ type, id }) {
  const path = `/v1/entities/${encode(type)}/${encode(id)}`;
  const view = useData(path, 2);
  const { data: entity } = view;
  const versions = useVersions(entity);

  // Timers can outlast the state. A caller can have the right to purge, or to act on timers, without the right to read.
  if (!entity) return html`<${NoDetails} kind=${`Entity ${type}`} name=${id} view=${view}>
      ${view.state === 'forbidden' && html`<${PurgeEntity} type=${type} id=${id} path=${path} />`}<//>
    ${(view.problem?.code === 'not-found' || view.state === 'forbidden') && html`<${Timers} type=${type} id=${id} path=${path} />`}`;
  return html`
    <${DetailsHeader} kind=${html`Entity <a href=${link('entities', [], { type })}>${type}</a>`} name=${id} status=${html`
      Version <b class="token">${entity.version}</b>, changed <${Since} at=${entity.updatedAt} suffix=" ago" />${entity.expiresAt && html`, expires at <${Time} at=${entity.expiresAt} />`}`}>
      ${type === 'document' && html`<${DocumentActions} path=${path} entity=${entity} />`}
      ${type !== 'document' && html`<${SendCommand} type=${type} id=${id} path=${path} />`}
      <${PurgeEntity} type=${type} id=${id} path=${path} />
    <//>
    ${entity.tags.length > 0 && html`<p class="tags">${entity.tags.map(tag => html`<a key=${tag} href=${link('entities', [], { type, tag })}>${tag}</a>`)}</p>`}
    <${Json} value=${entity.state} />
    ${type !== 'document' && html`<${Timers} type=${type} id=${id} path=${path} />`}
    ${versions.length > 1 && html`<section class="block"><h2>Changes</h2> <small>since you opened this page</small>
      <ol class="versions">${versions.slice(0, -1).map((version, i) => html`<li key=${version.version}>
        <b class="token">${version.version}</b> <small><${Time} at=${version.updatedAt} /></small>
        <${Changes} before=${versions[i + 1].state} after=${version.state} max=${changesMax} /></li>`)}</ol></section>`}
    <${RecordEvents} kind=${`entity/${type}`} name=${id} />
    <${ApiCall} path=${path} />`;
}

/** Returns the versions that were seen while the page was open, newest first. They leave the screen with the entity. */
function useVersions(entity) {
  const [versions, setVersions] = useState([]);
  useEffect(() => {
    if (!entity) setVersions([]);
    else if (versions[0]?.version !== entity.version) setVersions([entity, ...versions].slice(0, versionsMax));
  }, [entity?.version]);
  return versions;
}
