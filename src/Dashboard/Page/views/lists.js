/** The lists of workloads and of pods. */

import { parameter } from '../route.js';
import { byUrgency, gapIn, gapInWorkloads, shownRows, shownWorkloads } from '../rows.js';
import { age, visible } from '../text.js';
import { h } from '../vendor/preact.js';
import { badge, bar, empty, filterBox, filtered, header, objectLink, paged, table } from './parts.js';

const ROWS_PER_PAGE = 50;

/** @param {ObjectRow} row */
export const imagesOf = (row) => visible((row.containers ?? []).map(({ image }) => image).join(', '));

/** @param {ObjectRow} row @param {string} note */
const nameCell = (row, note) => [objectLink(row.id), h('span', { class: 'muted note' }, note)];

/** During a rollout it shows how many pods are new, and otherwise how many are ready. @param {ObjectRow} row */
export function progress({ replicas, state }) {
  if (!replicas) {
    return null;
  }
  const { desired, ready, updated, total } = replicas;
  const isRolling = updated < total;
  const text = `${ready}/${desired} ready${isRolling ? `, ${updated}\u00a0updated` : ''}`;
  const done = (isRolling ? updated : ready) / Math.max(1, desired);
  return h(
    'span',
    { class: 'progress' },
    bar(`${Math.round(done * 100)}%`, [state.health === 'Good' ? 'good' : 'used', done]),
    text,
  );
}

/** @param {ObjectRow[]} rows */
export const workloadTable = (rows) =>
  table(rows, [
    ['Name', (row) => nameCell(row, `${row.kind} in ${row.namespace}`)],
    ['Status', (row) => badge(row.state)],
    ['Pods', progress],
    ['Images', imagesOf, 'code wide'],
    ['Age', (row) => age(row.created), 'number wide'],
  ]);

/** @param {ObjectRow[]} rows */
export const podTable = (rows) =>
  paged(byUrgency(rows), ROWS_PER_PAGE, (page) =>
    table(page, [
      ['Name', (row) => nameCell(row, row.namespace)],
      ['Status', (row) => badge(row.state)],
      ['Node', (row) => row.pod?.node && objectLink(`Node//${row.pod.node}`), 'wide'],
      ['Restarts', (row) => row.pod?.restarts, 'number wide'],
      ['Age', (row) => age(row.created), 'number'],
    ]),
  );

/** @param {string} noun @param {string | undefined} gap Why the list may be incomplete. */
export function none(noun, gap) {
  if (gap) {
    return empty(`The ${noun} are not shown: ${gap}`);
  }
  return empty(parameter('q') ? `No ${noun} match the filter.` : `There are no ${noun}.`);
}

/** @param {ObjectRow} row */
const textOf = (row) => `${row.id} ${row.state.status} ${row.pod?.node ?? ''} ${imagesOf(row)}`;

export function workloads() {
  const rows = byUrgency(filtered(shownWorkloads(), textOf));
  return [
    header('Workloads', filterBox('Filter workloads')),
    rows.length > 0 ? paged(rows, ROWS_PER_PAGE, workloadTable) : none('workloads', gapInWorkloads()),
  ];
}

export function pods() {
  const rows = filtered(shownRows('Pod'), textOf);
  return [header('Pods', filterBox('Filter pods')), rows.length > 0 ? podTable(rows) : none('pods', gapIn('Pod'))];
}
