/** Chooses and orders what the server has judged. */

import { cluster, inNamespace, ownedBy, rowsOf } from './cluster.js';
import { chosenNamespace } from './route.js';

const WORKLOADS = ['Deployment', 'StatefulSet', 'DaemonSet', 'ReplicaSet', 'ReplicationController', 'Job', 'CronJob'];

/** @type {Record<Health, number>} */
const URGENCY = { Bad: 0, Warning: 1, Busy: 2, Unknown: 3, Good: 3, Idle: 4 };

/** @param {ObjectRow} row */
function isShown(row) {
  const space = chosenNamespace();
  return !space || !row.namespace || row.namespace === space;
}

/** @param {string[]} kinds */
export const shownRows = (...kinds) => rowsOf(...kinds).filter(isShown);

export const shownWorkloads = () => shownRows(...WORKLOADS).filter((row) => row.isWorkload);

/** Why some objects of these kinds may be missing; undefined if none is. @param {string[]} kinds */
export const gapIn = (...kinds) => kinds.map((kind) => cluster.state.kinds[kind]).find(Boolean);

export const gapInWorkloads = () => gapIn(...WORKLOADS);

/** The newest first. @param {string} id */
export const warningsOf = (id) =>
  ownedBy(id, 'Event').sort((a, b) => (b.state.since ?? '').localeCompare(a.state.since ?? ''));

/** The pods that a Service selects, or that mount a claim. @param {ObjectRow} row */
export const usersOf = ({ namespace, name, service }) =>
  inNamespace(namespace).filter(
    ({ pod, labels }) =>
      pod &&
      (service
        ? Object.entries(service.selector).every(([key, value]) => labels?.[key] === value)
        : pod.claims.includes(name)),
  );

/** "node-2" comes before "node-10". @param {string} name */
const sortable = (name) => name.replace(/(?<=-)\d+$/, (number) => number.padStart(6, '0'));

/** What needs attention first, then by name. @param {ObjectRow[]} rows */
export const byUrgency = (rows) =>
  rows
    .map((row) => ({ row, key: `${URGENCY[row.state.health]} ${row.namespace} ${sortable(row.name)} ${row.kind}` }))
    .sort((a, b) => (a.key < b.key ? -1 : 1))
    .map(({ row }) => row);

/** Those of the cluster, and those of the chosen namespace. Causes come before their effects. */
export function shownProblems() {
  const rows = [...cluster.rows.values()].filter((row) => row.problems && isShown(row));
  const ofRows = rows.sort((a, b) => (a.id < b.id ? -1 : 1)).flatMap((row) => row.problems ?? []);
  return [...cluster.state.problems, ...ofRows].sort((a, b) => a.rank - b.rank);
}
