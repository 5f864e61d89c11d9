/** One object: its state, the change before its failure, and its history. It need not exist any more. */

import { cluster, ownedBy, podsOn } from '../cluster.js';
import { readChanges, readSuspects } from '../reads.js';
import { nameIn, parameter } from '../route.js';
import { usersOf, warningsOf } from '../rows.js';
import { age, visible } from '../text.js';
import { h } from '../vendor/preact.js';
import { changeItem, changesOr, undoOf } from './changes.js';
import { imagesOf, podTable, progress, workloadTable } from './lists.js';
import { logOf, tailOf } from './log.js';
import { usageOf } from './nodes.js';
import { badge, objectLink, section, table } from './parts.js';
import { historyPager } from './timeline.js';

const WARNINGS_MAX = 10;

/** @param {Record<string, string>} selector */
const selectorText = (selector) =>
  Object.entries(selector)
    .map((pair) => pair.join('='))
    .join(', ');

/** @param {ObjectRow} row */
function facts(row) {
  /** @type {[string, Child][]} */
  const all = [
    ['Pods', progress(row)],
    [nameIn(row.owner ?? '').kind, row.owner && objectLink(row.owner)],
    ['Node', row.pod?.node && objectLink(`Node//${row.pod.node}`)],
    ['Images', row.containers && h('span', { class: 'code' }, imagesOf(row))],
    ['Selector', row.service && h('span', { class: 'code' }, visible(selectorText(row.service.selector)))],
    ['StorageClass', visible(row.claim?.className ?? '')],
    ['Volume', visible(row.claim?.volume ?? '')],
    ['Restarts', row.pod?.restarts],
    ['Address', visible(row.node?.address ?? '')],
    ['Version', visible(row.node?.version ?? '')],
    ['Age', age(row.created)],
  ];
  const { health, why } = row.state;
  const shown = all.filter(([, value]) => value);
  return h(
    'div',
    { key: 'facts', class: `card facts ${health === 'Bad' ? 'problem' : ''}` },
    why && h('p', { class: 'why' }, visible(why)),
    h(
      'dl',
      null,
      shown.map(([term, value]) => h('div', { key: term }, h('dt', null, term), h('dd', null, value))),
    ),
    row.node && row.state.status !== 'NotReady' && usageOf(row),
  );
}

/** @param {ObjectRow} row */
function suspect(row) {
  const { changes = [], restart } = readSuspects(row).value ?? {};
  const card =
    changes.length > 0 &&
    h(
      'div',
      { class: 'card suspect' },
      changes.map((change) => changeItem(change, true)),
    );
  const later = restart && [
    h('p', { class: 'muted' }, 'Its pods were then restarted:'),
    h('div', { class: 'card' }, changeItem(restart)),
  ];
  return card && section(`The ${changes.length > 1 ? 'changes' : 'change'} that may have caused it`, null, card, later);
}

/** @param {ObjectRow} row */
function podsOf(row) {
  if (row.service || row.claim) {
    return usersOf(row);
  }
  return row.node ? podsOn(row.name) : ownedBy(row.id, 'Pod');
}

/** @param {string} id */
function warnings(id) {
  const rows = warningsOf(id).slice(0, WARNINGS_MAX);
  const list = table(rows, [
    ['Reason', (row) => visible(row.state.status), 'reason'],
    ['Message', (row) => visible(row.state.why ?? '')],
    ['Last seen', (row) => age(row.state.since), 'number wide'],
  ]);
  return rows.length > 0 && section('Warnings', null, list);
}

export function object() {
  const id = parameter('id');
  const { kind, namespace, name } = nameIn(id);
  const row = cluster.rows.get(id);
  const pods = row ? podsOf(row) : ownedBy(id, 'Pod');
  const crashed = row?.pod ? undefined : cluster.rows.get(row?.crashed ?? '');
  const jobs = ownedBy(id, 'Job');
  const resource = parameter('resource') || kind;
  const read = readChanges({ resource, namespace, name, continue: parameter('continue'), limit: '20' });
  const [newest] = parameter('continue') ? [] : (read.value?.items ?? []);
  const isFollowed = kind !== 'EndpointSlice' && kind !== 'Event' && cluster.state.kinds[kind] === '';
  const isElsewhere = cluster.state.namespace && namespace && namespace !== cluster.state.namespace;
  const isGone = !row && ((isFollowed && !isElsewhere) || newest?.action === 'deleted');
  return [
    h(
      'div',
      { class: 'header' },
      h(
        'div',
        null,
        h('p', { class: 'muted' }, visible(namespace ? `${kind} in ${namespace}` : kind)),
        h('h1', { tabindex: -1 }, visible(name)),
      ),
      row ? badge(row.state) : isGone && badge({ health: 'Idle', status: 'Deleted' }),
    ),
    row && facts(row),
    !row && newest?.restoreAt && h('div', { key: 'undo', class: 'card facts' }, undoOf(newest)),
    crashed && tailOf(crashed),
    row?.state.health === 'Bad' && suspect(row),
    row?.pod && logOf(row),
    pods.length > 0 && section('Pods', null, podTable(pods)),
    jobs.length > 0 && section('Jobs', null, workloadTable(jobs)),
    warnings(id),
    section('History', null, changesOr(read), read.value && historyPager(read.value)),
  ];
}
