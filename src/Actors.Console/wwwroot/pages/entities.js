import { Choice, FilterField } from '../components/controls.js';
import { Empty } from '../components/feedback.js';
import { JsonPreview } from '../components/json.js';
import { ListHeader, RowLink, Split } from '../components/layout.js';
import { ListTable, useList } from '../components/list.js';
import { useCatalog } from '../lib/catalog.js';
import { useObservable } from '../lib/observable.js';
import { encode, link, navigate, route, setFilter } from '../lib/route.js';
import { curl } from '../lib/shell.js';
import { Since } from '../lib/time.js';
import { html } from '../lib/ui.js';
import { Entity } from './entity.js';
import { NewDocument } from './entity-actions.js';
import { QueryFields, Unreadable } from './entity-query.js';

export function Entities() {
  const { names: [type, id], filter } = useObservable(route);
  const { types } = useCatalog();
  const hasDocuments = types.length === 0 || types.some(one => one.type === 'document');
  const firstType = hasDocuments ? 'document' : types[0].type;
  return html`<${Split} list=${html`<${List} type=${filter.type ?? type ?? firstType} filter=${filter} />`}>
    ${id && html`<${Entity} key=${`${type}/${id}`} type=${type} id=${id} />`}
  <//>`;
}

function List({ type, filter: { prefix, tag, where, orderBy } }) {
  const { types } = useCatalog();
  const list = useList(`/v1/entities/${encode(type)}`, { prefix, tag, where, orderBy }, 5);
  const indexes = types.find(one => one.type === type)?.indexes ?? [];
  const isQuery = Boolean(where || orderBy);
  const isFiltered = Boolean(prefix || tag) || isQuery;
  return html`
    <${ListHeader} title="Entities">
      <${Choice} label="Type" value=${type} onChange=${next => navigate(link('entities', [], { type: next, prefix, tag }), { replace: true })}
        options=${types.map(one => ({ value: one.type, text: one.type }))} />
      <div class=${isFiltered ? 'filters used' : 'filters'}>
        <${FilterField} value=${prefix} label="Id begins with" onChange=${next => setFilter({ type, prefix: next })} />
        ${(tag || !isQuery) && html`<${FilterField} value=${tag} label="Tag" onChange=${next => setFilter({ type, tag: next })} />`}
        ${(indexes.length > 0 || isQuery) && html`
          <${QueryFields} indexes=${indexes} where=${where} orderBy=${orderBy} onChange=${change => setFilter({ type, ...change })} />`}
        ${type === 'document' && html`<${NewDocument} />`}
      </div>
    <//>
    <${Unreadable} type=${type} ids=${list.unreadable} />
    <${ListTable} list=${list} empty=${html`<${NoEntities} type=${type} isFiltered=${isFiltered} />`}
      columns=${html`<th>Id</th><th class="w1">State</th><th class="w3">Tags</th><th class="number">Version</th><th class="w2 number">Changed</th>`}>
      ${entity => html`<tr key=${entity.id}>
        <td class="name"><${RowLink} names=${[entity.type, entity.id]}>${entity.id}<//></td>
        <td class="w1 cut rest"><${JsonPreview} value=${entity.state} /></td>
        <td class="w3 cut soft">${entity.tags.join(', ')}</td>
        <td class="number token">${entity.version}</td>
        <td class="w2 number soft"><${Since} at=${entity.updatedAt} /></td></tr>`}
    <//>`;
}

const NoEntities = ({ type, isFiltered }) => isFiltered
  ? html`<${Empty} title="No match">The id must begin with the text. A tag or a value must match completely.<//>`
  : html`<${Empty} title=${`No entities of type ${type}`}
    command=${type === 'document' && curl('PUT', '/v1/entities/document/greeting', '{"text":"hello"}')}>
      An entity exists from the first command that changes it.<//>`;
