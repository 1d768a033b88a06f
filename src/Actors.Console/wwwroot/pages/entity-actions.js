import { JsonField } from '../components/action-fields.js';
import { Action } from '../components/action.js';
import { guard } from '../components/guarded.js';
import { Changes, Json } from '../components/json.js';
import { useCatalog } from '../lib/catalog.js';
import { encode, link, navigate } from '../lib/route.js';
import { html, useState } from '../lib/ui.js';

const describeChange = (current, seen) => html`Version ${current.version} has these changes:
  ${' '}<${Changes} before=${seen.state} after=${current.state} max=${20} />`;

export function DocumentActions({ path, entity }) {
  const { id, version, state } = entity;
  const write = (method, value, options) => () => {
    const ifUnchanged = guard(path, entity, describeChange);
    return {
      ...options,
      fields: html`<${JsonField} name="json" label="JSON" rows=${14} value=${value} />`,
      run: ({ json }, { execute }) => ifUnchanged(precondition => execute(method, path, json, precondition)),
      done: saved => `The document was saved as version ${saved.version}.`,
    };
  };
  const edit = write('PUT', state, {
    title: `Edit ${id}`,
    text: html`<p>If the document has changed since version ${version}, you are asked again.</p>`,
    button: 'Save',
  });
  const merge = write('PATCH', {}, {
    title: `Merge into ${id}`,
    text: html`<p>Members that you enter are replaced, and null removes a member. All others stay.</p>`,
    button: 'Merge',
  });
  const remove = () => {
    const ifUnchanged = guard(path, entity, describeChange);
    return {
      title: `Delete ${id}`,
      text: html`<p>The document is deleted permanently.</p>`,
      button: 'Delete',
      isDangerous: true,
      run: async (_, { execute }) => {
        const answer = await ifUnchanged(precondition => execute('DELETE', path, undefined, precondition));
        if (!answer.problem) navigate(link('entities', [], { type: 'document' }));
        return answer;
      },
      done: 'The document was deleted.',
    };
  };
  const needs = `entities:write:document/${id}`;
  return html`<${Action} name="document-edit" needs=${needs} class="primary" confirm=${edit}>Edit…<//>
    <${Action} name="document-merge" needs=${needs} confirm=${merge}>Merge…<//>
    <${Action} name="document-delete" needs=${needs} class="danger" confirm=${remove}>Delete…<//>`;
}

export const NewDocument = () => html`
  <${Action} name="document-create" needs="entities:write:document/*" isAny class="end" confirm=${createDocument}>New document…<//>`;

const createDocument = () => ({
  title: 'New document',
  text: html`<p>Any JSON value except null. An existing document is not replaced.</p>`,
  fields: html`<label>Id<input name="id" required pattern="[^\\/]+" autocomplete="off" autocapitalize="off" autofocus /></label>
    <${JsonField} name="json" label="JSON" rows=${8} value=${{}} />`,
  button: 'Create',
  run: async ({ id, json }, { execute }) => {
    const answer = await execute('PUT', `/v1/entities/document/${encode(id)}`, json, { 'If-None-Match': '*' });
    if (answer.status === 412) return { problem: { title: `The document ${id} exists already.`, detail: 'Choose another id.' } };
    if (!answer.problem) navigate(link('entities', ['document', id]));
    return answer;
  },
  done: 'The document was created.',
});

const blanks = { string: '', integer: 0, number: 0, boolean: false, array: [] };

/** Returns a value to fill in, with the members that a JSON schema requires. */
function blankOf({ type, properties = {}, required = [] }) {
  const first = [type].flat()[0];
  if (first !== 'object') return blanks[first] ?? null;
  return Object.fromEntries(required.map(name => [name, blankOf(properties[name])]));
}

/** Sends any command of the type. */
export function SendCommand({ type, id, path }) {
  const commands = useCatalog().types.find(one => one.type === type)?.commands ?? [];
  const send = () => ({
    title: `Send a command to ${type} ${id}`,
    text: html`<p>The entity handles it like a command of your application.</p>`,
    fields: html`<${CommandFields} commands=${commands} />`,
    button: 'Send',
    run: ({ command, ...bodies }, { execute }) => execute('POST', `${path}/commands/${encode(command)}`, bodies[`body/${command}`]),
    done: 'The command was carried out.',
    result: reply => reply !== undefined && html`<${Json} value=${reply} />`,
  });
  return commands.length > 0 && html`
    <${Action} name="entity-send" needs=${`entities:write:${type}/${id}`} confirm=${send}>Send a command…<//>`;
}

/** Each command keeps what was typed for it. A disabled field is not read. */
function CommandFields({ commands }) {
  const [chosen, setChosen] = useState(commands[0].name);
  return html`<label>Command<select name="command" onChange=${event => setChosen(event.target.value)} autofocus>
    ${commands.map(({ name }) => html`<option key=${name}>${name}</option>`)}</select></label>
    ${commands.map(({ name, schema }) => html`<fieldset key=${name} class="fields" disabled=${name !== chosen} hidden=${name !== chosen}>
      <${JsonField} name=${`body/${name}`} label="JSON" value=${blankOf(schema)} /></fieldset>`)}`;
}
