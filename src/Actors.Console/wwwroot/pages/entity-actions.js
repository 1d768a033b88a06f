import { confirmAction } from '../components/action-dialog.js';
import { ActionButton } from '../components/controls.js';
import { Problem } from '../components/feedback.js';
import { Json } from '../components/json.js';
import { useCatalog } from '../lib/catalog.js';
import { execute } from '../lib/data.js';
import { readTypedJson, writeJson } from '../lib/json.js';
import { useRefusal } from '../lib/rights.js';
import { encode, link, navigate } from '../lib/route.js';
import { html, useState } from '../lib/ui.js';

/** Returns the value, or a problem. */
export function parseJson(text) {
  try {
    return { value: readTypedJson(text) };
  } catch (error) {
    return { problem: { title: 'This is not valid JSON.', detail: error.message } };
  }
}

export function DocumentActions({ path, entity: { id, version, state } }) {
  const isUnchanged = { 'If-Match': `"${version}"` };
  const write = (method, start, options) => () => confirmAction({
    ...options,
    fields: html`<label>JSON<textarea name="json" rows="14" spellcheck="false" autofocus>${start}</textarea></label>`,
    run: ({ json }) => {
      const { value, problem } = parseJson(json);
      return problem ? Promise.resolve({ problem }) : execute(method, path, value, isUnchanged);
    },
    done: 'The document was saved.',
  });
  const edit = write('PUT', writeJson(state, 2), {
    title: `Edit ${id}`,
    text: html`<p>If the document has changed since version ${version}, it is not replaced.</p>`,
    button: 'Save',
  });
  const merge = write('PATCH', '{}', {
    title: `Merge into ${id}`,
    text: html`<p>Members that you enter are replaced, and null removes a member. All others stay.</p>`,
    button: 'Merge',
  });
  const remove = () => confirmAction({
    title: `Delete ${id}`,
    text: html`<p>The document is deleted permanently.</p>`,
    button: 'Delete',
    isDangerous: true,
    run: async () => {
      const response = await execute('DELETE', path, undefined, isUnchanged);
      if (!response.problem) navigate(link('entities', [], { type: 'document' }));
      return response;
    },
    done: 'The document was deleted.',
  });
  const needs = `entities:write:document/${id}`;
  return html`<${ActionButton} needs=${needs} class="primary" onClick=${edit}>Edit…<//>
    <${ActionButton} needs=${needs} onClick=${merge}>Merge…<//>
    <${ActionButton} needs=${needs} class="danger" onClick=${remove}>Delete…<//>`;
}

const blanks = { string: '', integer: 0, number: 0, boolean: false, array: [] };

/** Returns a value to fill in, with the members that a JSON schema requires. */
function blankOf({ type, properties = {}, required = [] }) {
  const first = [type].flat()[0];
  if (first !== 'object') return blanks[first] ?? null;
  return Object.fromEntries(required.map(name => [name, blankOf(properties[name])]));
}

/** Sends any command of the type. */
export function Commands({ type, id, path }) {
  const refusal = useRefusal(`entities:write:${type}/${id}`);
  const commands = useCatalog().types.find(one => one.type === type)?.commands ?? [];
  const [name, setName] = useState('');
  const [reply, setReply] = useState(null);
  const command = commands.find(one => one.name === name) ?? commands[0];
  if (!command) return null;
  const submit = async event => {
    event.preventDefault();
    const { value, problem } = parseJson(event.target.elements.json.value);
    setReply(problem ? { problem } : await execute('POST', `${path}/commands/${encode(command.name)}`, value));
  };
  return html`<details class="block"><summary><h2>Send a command</h2></summary><form class="command-form" onSubmit=${submit}>
    <label>Command<select value=${command.name} onChange=${event => setName(event.target.value)}>
      ${commands.map(one => html`<option key=${one.name}>${one.name}</option>`)}</select></label>
    <label>JSON<textarea key=${command.name} name="json" rows="4" spellcheck="false">${JSON.stringify(blankOf(command.schema), null, 2)}</textarea></label>
    <button class="primary" disabled=${Boolean(refusal)} title=${refusal}>Send</button>
    ${reply && (reply.problem ? html`<${Problem} problem=${reply.problem} />` : html`<${Json} value=${reply.data} />`)}
  </form></details>`;
}
