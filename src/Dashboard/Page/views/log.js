/** A container's log. */

import { readLog, readTail } from '../reads.js';
import { choose, linkTo, parameter } from '../route.js';
import { logLine, visible } from '../text.js';
import { h } from '../vendor/preact.js';
import { empty, section } from './parts.js';

/** Pixels from the end at which the reader still counts as following. */
const NEAR_END = 24;

const GLANCE_LINES = 3;

/** The lines that are on the page, and their text. */
let shown = { lines: /** @type {string[]} */ ([]), text: '' };

/** Follows new lines, unless the reader has scrolled away from them. @param {string[]} lines */
function logBox(lines) {
  const old = document.querySelector('.log');
  const isAtEnd = !old || old.scrollHeight - old.scrollTop - old.clientHeight < NEAR_END;
  shown = lines === shown.lines ? shown : { lines, text: lines.map(logLine).join('\n') };
  const ref = (/** @type {HTMLElement | null} */ box) => {
    if (box && isAtEnd) {
      box.scrollTop = box.scrollHeight;
    }
  };
  return h('pre', { ref, class: 'card log', tabindex: 0, role: 'region', 'aria-label': 'Log lines' }, shown.text);
}

/** A glance at why a container crashed; nothing unless there are lines. @param {ObjectRow} row A pod. */
export function lastWords(row) {
  const lines = (readTail(row).value ?? []).filter((line) => line.trim()).slice(-GLANCE_LINES);
  return (
    lines.length > 0 &&
    h(
      'span',
      { class: 'tail' },
      lines.map((line) => h('span', null, logLine(line))),
    )
  );
}

/** @param {ObjectRow} row A pod whose container has crashed. */
export function tailOf(row) {
  const { value, error } = readTail(row);
  const link = h('a', { href: linkTo('object', { id: row.id }) }, visible(`Whole log of ${row.name}`));
  const missing = value ? 'The container wrote nothing.' : 'Loading…';
  return section('Last log lines', link, value?.length ? logBox(value) : empty(error ? `No log: ${error}` : missing));
}

/** @param {ObjectRow} row A pod. */
export function logOf({ namespace, name, pod, containers = [] }) {
  const container = parameter('container') || (pod?.container ?? '');
  const isPrevious = parameter('previous') !== '';
  const { value, error } = readLog({ namespace, pod: name, container, previous: `${isPrevious}` });
  const picker = h(
    'select',
    {
      'aria-label': 'Container',
      value: container,
      onChange: (event) => choose({ container: /** @type {HTMLSelectElement} */ (event.currentTarget).value }),
    },
    containers.map((each) => h('option', { value: each.name }, each.name)),
  );
  const toggle = h('input', {
    type: 'checkbox',
    checked: isPrevious,
    onChange: () => choose({ previous: isPrevious ? '' : 'yes' }),
  });
  const controls = h(
    'div',
    { class: 'controls' },
    Boolean(pod?.restarts) && h('label', { class: 'toggle' }, toggle, 'Before the last restart'),
    containers.length > 1 && picker,
  );
  const lines = value?.length ? logBox(value) : empty(error ? `No log: ${error}` : 'No lines yet.');
  return section('Log', controls, lines);
}
