/** One object: its state, the change before its failure, and its history. It need not exist any more. */

import { usersOf } from '../claims.js';
import { cluster, ownedBy, podsOn } from '../cluster.js';
import { crashedPodOf, failingPodOf, stateOf, warningsOf } from '../problems.js';
import { readChanges } from '../reads.js';
import { nameIn, parameter } from '../route.js';
import { selectedBy, selectorText } from '../services.js';
import { suspectsFor } from '../suspect.js';
import { age, visible } from '../text.js';
import { h } from '../vendor/preact.js';
import { changeItem, changesOr, undoOf } from './changes.js';
import { imagesOf, podTable, progress, workloadTable } from './lists.js';
import { logOf, tailOf } from './log.js';
import { usageOf } from './nodes.js';
import { badge, objectLink, section, table } from './parts.js';
import { historyPager } from './timeline.js';

const WARNINGS_MAX = 10;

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
  const { health, why } = stateOf(row);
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
  const pod = row.node ? undefined : failingPodOf(row);
  const [change, restart] = pod && stateOf(pod).status !== 'NodeLost' ? suspectsFor(pod) : [];
  const card = change && h('div', { class: 'card suspect' }, changeItem(change, true));
  const later = restart && [
    h('p', { class: 'muted' }, 'Its pods were then restarted:'),
    h('div', { class: 'card' }, changeItem(restart)),
  ];
  return card && section('The last change before it failed', null, card, later);
}

/** @param {ObjectRow} row */
function podsOf(row) {
  if (row.service) {
    return selectedBy(row).filter(({ pod }) => pod);
  }
  if (row.claim) {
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
  const crashed = row && !row.pod && !row.node ? crashedPodOf(row) : undefined;
  const jobs = ownedBy(id, 'Job');
  const resource = parameter('resource') || kind;
  const read = readChanges({ resource, namespace, name, continue: parameter('continue'), limit: '20' });
  const [newest] = parameter('continue') ? [] : (read.value?.items ?? []);
  const isGone = !row && (cluster.state.kinds[kind] === '' || newest?.action === 'deleted');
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
      row ? badge(stateOf(row)) : isGone && badge({ health: 'Idle', status: 'Deleted' }),
    ),
    row && facts(row),
    !row && newest?.restoreAt && h('div', { key: 'undo', class: 'card facts' }, undoOf(newest)),
    crashed && tailOf(crashed),
    row && suspect(row),
    row?.pod && logOf(row),
    pods.length > 0 && section('Pods', null, podTable(pods)),
    jobs.length > 0 && section('Jobs', null, workloadTable(jobs)),
    warnings(id),
    section('History', null, changesOr(read), read.value && historyPager(read.value)),
  ];
}
