import { confirmAction } from '../components/action-dialog.js';
import { ActionButton } from '../components/controls.js';
import { execute } from '../lib/data.js';
import { link, navigate, query } from '../lib/route.js';
import { html } from '../lib/ui.js';

const limits = 'This cannot be undone. Backups and copies in other entities are not changed. '
  + 'The reason is kept, so leave out personal data.';

/**
 * A button that purges after a confirmation.
 * @param {object} props
 * @param {string} props.needs The right.
 * @param {string} props.path
 * @param {string} props.title
 * @param {string} props.text What is erased.
 * @param {string} [props.label]
 * @param {(result: { purged: number, unfinished: number }) => { title: string, detail: string } | void} [props.after] Can return a problem.
 */
function Purge({ needs, path, title, text, label = 'Purge…', after }) {
  const confirm = () => confirmAction({
    title,
    text: html`<p>${text}</p><p>${limits}</p>`,
    button: 'Purge',
    isDangerous: true,
    reason: 'required',
    run: async ({ reason }) => {
      const response = await execute('POST', path, { reason });
      return { problem: response.problem ?? after?.(response.data) };
    },
    done: 'The purge is complete.',
  });
  return html`<${ActionButton} needs=${needs} class="danger" onClick=${confirm}>${label}<//>`;
}

/** @param {{ type: string, id: string, path: string }} props */
export const PurgeEntity = ({ type, id, path }) => html`<${Purge} needs=${`entities:purge:${type}/${id}`} path=${`${path}/purge`}
  title=${`Purge ${id}`} text="The entity is erased, with the contents of its events, receipts and dead letters."
  after=${() => { navigate(link('entities', [], { type })); }} />`;

/** @param {{ definition: string, id: string, path: string }} props */
export const PurgeSaga = ({ definition, id, path }) => html`<${Purge} needs=${`sagas:purge:${definition}/${id}`} path=${`${path}/purge`}
  title=${`Purge ${id}`} text="Its input, results, history and tags are erased, with the contents of its events and receipts." />`;

/**
 * Purges the sagas of a tag.
 * @param {{ tag: string, definition?: string }} props
 */
export function PurgeTaggedSagas({ tag, definition }) {
  const path = `/v1/sagas/purge${query({ tag, definition })}`;

  /** @param {{ purged: number, unfinished: number }} result */
  const report = ({ purged, unfinished }) => unfinished === 0 ? undefined : {
    title: `Purged: ${purged}. Not ended, and not purged: ${unfinished}.`,
    detail: 'Purge again when they have ended.',
  };
  return html`<${Purge} needs=${`sagas:purge:${definition ? `${definition}/` : ''}*`} path=${path} label="Purge tag…"
    title=${`Purge the sagas with the tag ${tag}`} after=${report}
    text=${`All ended sagas and jobs ${definition ? `of ${definition} ` : ''}with this tag are erased, whatever else the list filters by.`} />`;
}
