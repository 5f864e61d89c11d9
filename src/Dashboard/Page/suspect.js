/** Finds the change that came before a pod's failure. That is a lead, and no proof. */

import { cluster } from './cluster.js';
import { stateOf } from './problems.js';
import { readChanges } from './reads.js';
import { nameIn } from './route.js';

const SOURCES_MAX = 8;

/** Objects have their times in whole seconds. */
const SECOND_MS = 1000;

/** @param {string} id @param {string | undefined} until */
function changesOf(id, until) {
  const { kind, namespace, name } = nameIn(id);
  const end = until ? { until: new Date(Date.parse(until) + SECOND_MS).toISOString() } : {};
  const changes = readChanges({ resource: kind, namespace, name, limit: '50', ...end }).value?.items ?? [];
  return changes.filter((change) => !change.isController);
}

/** Scaling, for one, makes no pod differ from those before it. @param {ChangeEntry} change */
const shapesPods = ({ action, fields, omitted }) =>
  action === 'created' || omitted !== undefined || fields.some(({ path }) => /^spec\.(job)?template\./i.test(path));

/**
 * The last that people did to the pod's template before it was made, or to the pod, its ConfigMaps and its Secrets
 * before it failed.
 * @param {ObjectRow} pod
 * @returns {ChangeEntry | undefined}
 */
export function suspectFor(pod) {
  const owners = [pod.owner, cluster.rows.get(pod.owner ?? '')?.owner].filter((id) => id !== undefined);
  const { status, since } = stateOf(pod);
  // A pod that has no node or no image has not read its settings yet.
  const sources = /Unschedulable|Image/.test(status) ? [] : (pod.pod?.sources ?? []);
  const inputs = [pod.id, ...sources.slice(0, SOURCES_MAX)];
  return [
    ...owners.flatMap((id) => changesOf(id, pod.created).filter(shapesPods)),
    ...inputs.flatMap((id) => changesOf(id, since)),
  ].sort((a, b) => b.revision - a.revision)[0];
}
