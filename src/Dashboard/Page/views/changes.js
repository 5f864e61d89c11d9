/** Changes, with their diffs. */

import { readUndo } from '../reads.js';
import { redraw } from '../redraw.js';
import { idOf, parameter } from '../route.js';
import { clock, day, shortUser, visible } from '../text.js';
import { h } from '../vendor/preact.js';
import { command, empty, objectLink } from './parts.js';

const FIELDS_SHOWN = 2;

/** Whether the changes that the user has opened or closed are open. @type {Map<string, boolean>} */
const toggled = new Map();

/** @type {Record<string, string>} */
const LINE_STYLES = { '+': 'added', '-': 'removed', '@': 'hunk' };

/** @type {Record<string, string>} */
const VERBS = {
  'deleting ': 'began to delete',
  'deleting eviction': 'evicted',
  'deleted eviction': 'evicted',
  'updated scale': 'scaled',
  'updated binding': 'scheduled',
};

/** @param {ChangedField} field */
const fieldLine = ({ path, before, after }) =>
  h(
    'span',
    { class: 'field' },
    h('span', null, visible(path.replace(/^spec\.template\.spec\./, ''))),
    before !== undefined && h('del', null, visible(before)),
    before !== undefined && after !== undefined && '→',
    after !== undefined && h('ins', null, visible(after)),
  );

/** @param {ChangeEntry} change */
function summary(change) {
  const { kind, name, namespace, fields } = change;
  return h(
    'summary',
    null,
    h('time', { datetime: change.time, title: day(change.time) }, clock(change.time)),
    h('span', { class: `mark ${change.action}` }),
    h(
      'span',
      { class: 'what' },
      h('strong', null, visible(shortUser(change.user))),
      ` ${VERBS[`${change.action} ${change.subresource}`] ?? change.action} ${kind} `,
      h('strong', null, visible(name)),
      namespace && h('span', { class: 'muted' }, ` in ${namespace}`),
      fields.slice(0, FIELDS_SHOWN).map(fieldLine),
      fields.length > FIELDS_SHOWN && h('span', { class: 'field' }, 'and more'),
    ),
  );
}

/**
 * The command that undoes a deletion.
 * @param {ChangeEntry} change
 */
export function undoOf(change) {
  const { action, resource, restoreAt } = change;
  if (!restoreAt) {
    const isSecret = resource === 'secrets' && action.startsWith('delet');
    return isSecret && h('p', { class: 'muted' }, 'Only a backup can bring a Secret back.');
  }
  const { value, error } = readUndo(change);
  if (error || !value) {
    return h(
      'p',
      { class: 'muted' },
      error ? visible(`Whether it can be brought back is not known: ${error}`) : 'Loading…',
    );
  }
  return value.command ? command(value.text, value.command) : h('p', { class: 'muted' }, value.text);
}

/** @param {ChangeEntry} change */
function body(change) {
  const lines = change.diff.map((line) => h('span', { class: LINE_STYLES[line.charAt(0)] ?? '' }, visible(line)));
  const tool = change.manager && ` with ${change.manager}`;
  return h(
    'div',
    { class: 'body' },
    undoOf(change),
    change.omitted ? empty(`No diff: ${change.omitted}.`) : h('pre', { class: 'diff' }, lines),
    h(
      'p',
      { class: 'muted' },
      objectLink(idOf(change), change.resource),
      visible(` · by ${change.user}${tool} · resourceVersion ${change.revision}`),
    ),
  );
}

/**
 * The diff is drawn only while it is open.
 * @param {ChangeEntry} change
 * @param {boolean} startsOpen
 */
export function changeItem(change, startsOpen = false) {
  const key = `${change.revision} ${startsOpen}`;
  const isOpen = toggled.get(key) ?? startsOpen;
  /** @param {Event} event */
  const onToggle = (event) => {
    toggled.set(key, /** @type {HTMLDetailsElement} */ (event.target).open);
    redraw();
  };
  return h('details', { key, class: 'change', open: isOpen, onToggle }, summary(change), isOpen && body(change));
}

/** @param {ChangeEntry[]} changes */
export const changeCard = (changes) => h('div', { class: 'card' }, ...changes.map((change) => changeItem(change)));

/**
 * @param {import('../reads.js').Result<ChangeList>} read
 * @param {(changes: ChangeEntry[]) => Child} draw
 */
export function changesOr({ value, error }, draw = changeCard) {
  if (!value) {
    return empty(error ? `The history cannot be read: ${error}` : 'Loading…');
  }
  const since = `${day(value.completeSince)}, ${clock(value.completeSince)}`;
  const none = value.continue
    ? 'None among the latest changes.'
    : `No ${parameter('q') ? 'matching ' : ''}changes since ${since}.`;
  return value.items.length > 0 ? draw(value.items) : empty(none);
}
