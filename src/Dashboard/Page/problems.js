/** Finds what is wrong, and says each thing once: a dead node, not each of its pods. */

import { stateOfClaim } from './claims.js';
import { cluster, ownedBy, podsOn, rowsOf } from './cluster.js';
import { chosenNamespace, linkTo, nameIn } from './route.js';
import { stateOfService } from './services.js';
import { count } from './text.js';

export const WORKLOADS = ['Deployment', 'StatefulSet', 'DaemonSet', 'Job', 'CronJob'];

/** From here on, the store gives up history to stay below its quota. */
const STORE_NEARLY_FULL = 0.75;

/** @type {Record<Health, number>} */
const URGENCY = { Bad: 0, Busy: 1, Good: 2, Idle: 3 };

/** @param {string[]} kinds */
export function shownRows(...kinds) {
  const space = chosenNamespace();
  return rowsOf(...kinds).filter((row) => !space || !row.namespace || row.namespace === space);
}

/** The newest first. @param {string} id */
export const warningsOf = (id) =>
  ownedBy(id, 'Event').sort((a, b) => (b.state.since ?? '').localeCompare(a.state.since ?? ''));

/** @param {ObjectRow} row */
const isOnDeadNode = (row) => cluster.rows.get(`Node//${row.pod?.node}`)?.state.status === 'NotReady';

/** @param {ObjectRow} row @returns {Verdict} */
function stateOfPod(row) {
  const { state } = row;
  if (state.health !== 'Idle' && isOnDeadNode(row)) {
    return { health: 'Bad', status: 'NodeLost', why: `Its node ${row.pod?.node} is not ready.`, since: state.since };
  }
  const isOverdue = state.overdueAt !== undefined && Date.parse(state.overdueAt) < Date.now();
  return isOverdue ? { ...state, health: 'Bad', why: warningsOf(row.id)[0]?.state.why ?? state.why } : state;
}

/** The oldest, which is nearest to the cause. @param {ObjectRow} row */
export const failingPodOf = (row) =>
  (row.pod ? [row] : ownedBy(row.id, 'Pod'))
    .filter((pod) => stateOfPod(pod).health === 'Bad')
    .sort((a, b) => (`${a.created} ${a.name}` < `${b.created} ${b.name}` ? -1 : 1))[0];

/**
 * The pod whose log says why something fails. A Job's have ended, and the last has the last word.
 * @param {ObjectRow} row
 */
export function crashedPodOf(row) {
  const ended = row.state.health === 'Bad' ? ownedBy(row.id, 'Pod') : [];
  const pod = failingPodOf(row) ?? ended.sort((a, b) => (b.created ?? '').localeCompare(a.created ?? ''))[0];
  return pod?.pod?.hasCrashed && !isOnDeadNode(pod) ? pod : undefined;
}

/**
 * The row's own verdict, completed by what the clock and other rows say.
 * @param {ObjectRow} row
 * @returns {Verdict}
 */
export function stateOf(row) {
  if (row.service) {
    return stateOfService(row, stateOf);
  }
  if (row.claim) {
    return stateOfClaim(row, warningsOf(row.id)[0]?.state.why);
  }
  const pod = row.pod ? row : row.node ? undefined : failingPodOf(row);
  return pod ? stateOfPod(pod) : row.state;
}

/** "node-2" comes before "node-10". @param {string} name */
const sortable = (name) => name.replace(/(?<=-)\d+$/, (number) => number.padStart(6, '0'));

/** What needs attention first, then by name. @param {ObjectRow[]} rows */
export const byUrgency = (rows) =>
  rows
    .map((row) => ({ row, key: `${URGENCY[stateOf(row).health]} ${row.namespace} ${sortable(row.name)} ${row.kind}` }))
    .sort((a, b) => (a.key < b.key ? -1 : 1))
    .map(({ row }) => row);

/** @param {string} id @param {Verdict} state @param {string} extent @returns {Problem} */
function problemOf(id, state, extent) {
  const { kind, namespace, name } = nameIn(id);
  const place = namespace ? `${kind} in ${namespace}` : kind;
  return { key: `${id} ${state.status}`, title: name, place, link: linkTo('object', { id }), state, extent };
}

/** @param {StoreReport | undefined} store @returns {Problem[]} */
export function storeProblems(store) {
  if (!store) {
    return [];
  }
  const used = store.quotaBytes ? store.usedBytes / store.quotaBytes : 0;
  const findings = [
    ...(store.leader ? [] : [['No leader', 'Without a majority of its members, nothing can be read or changed.']]),
    ...store.members.filter(({ error }) => error).map(({ name, error }) => ['Member down', `${name}: ${error}`]),
    ...store.alarms.map((alarm) => ['Alarm', alarm]),
    ...(used < STORE_NEARLY_FULL ? [] : [['Nearly full', `It uses ${Math.round(used * 100)}% of its quota.`]]),
  ];
  return findings.map(([status = '', why], index) => ({
    key: `store ${index}`,
    title: 'Store',
    place: '',
    link: linkTo('store'),
    state: { health: 'Bad', status, why },
    extent: '',
  }));
}

/**
 * What `keelson status` reports. Nodes that are not ready are left to their own cards, which are live.
 * @param {ClusterStatus} status
 * @returns {Problem[]}
 */
export const statusProblems = (status) =>
  status.findings
    .filter(({ severity, topic }) => severity !== 'ok' && !(topic === 'nodes' && severity === 'fault'))
    .map(({ severity, topic, text, advice }, index) => ({
      key: `status ${index}`,
      title: `${topic.charAt(0).toUpperCase()}${topic.slice(1)}`,
      place: '',
      link: linkTo(topic.startsWith('store') || topic === 'arbiter' ? 'store' : 'nodes'),
      state: {
        health: severity === 'fault' ? 'Bad' : 'Busy',
        status: severity === 'fault' ? 'Fault' : 'Warning',
        why: `${text}. Next: ${advice}`,
      },
      extent: '',
    }));

/** Causes come before their effects: nodes, claims, pods, workloads whose pods say nothing, and Services. */
export function objectProblems() {
  const nodes = rowsOf('Node').filter((row) => row.state.health === 'Bad');
  const pods = shownRows('Pod').filter((row) => stateOfPod(row).health === 'Bad' && !isOnDeadNode(row));
  /** @param {ObjectRow} row */
  const subjectOf = (row) => (row.owner && cluster.rows.get(row.owner)?.containers ? row.owner : row.id);
  const subjects = new Set(pods.map(subjectOf));
  const groups = Map.groupBy(pods, (row) => `${subjectOf(row)} ${stateOfPod(row).status}`).values();
  const others = shownRows(...WORKLOADS).filter((row) => row.state.health === 'Bad' && !subjects.has(row.id));
  /** @param {string} kind */
  const failing = (kind) =>
    shownRows(kind)
      .map((row) => problemOf(row.id, stateOf(row), ''))
      .filter(({ state }) => state.health === 'Bad');
  return [
    nodes.map((row) => problemOf(row.id, row.state, count(podsOn(row.name).length, 'pod'))),
    failing('PersistentVolumeClaim'),
    [...groups].flatMap(([pod, ...rest]) =>
      pod
        ? [{ ...problemOf(subjectOf(pod), stateOfPod(pod), count(rest.length + 1, 'pod')), crashed: crashedPodOf(pod) }]
        : [],
    ),
    others.map((row) => ({ ...problemOf(row.id, row.state, ''), crashed: crashedPodOf(row) })),
    failing('Service'),
  ].flatMap((problems) => problems.sort((a, b) => (a.key < b.key ? -1 : 1)));
}
