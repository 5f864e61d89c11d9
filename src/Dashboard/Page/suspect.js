/** Finds the change that came before a pod's failure. That is a lead, and no proof. */

import { cluster } from './cluster.js';
import { stateOf } from './problems.js';
import { readChanges } from './reads.js';
import { nameIn } from './route.js';

const SOURCES_MAX = 8;

/** The annotations by which `kubectl rollout restart`, Helm charts and Reloader have pods replaced. */
const RESTART = /\.metadata\.annotations\..*(restartedAt|checksum|reloader)/i;

/** Objects have their times in whole seconds. */
const SECOND_MS = 1000;

/** @param {string} id @param {string | undefined} until */
function changesOf(id, until) {
  const { kind, namespace, name } = nameIn(id);
  const end = until ? { until: new Date(Date.parse(until) + SECOND_MS).toISOString() } : {};
  const changes = readChanges({ resource: kind, namespace, name, limit: '50', ...end }).value?.items ?? [];
  return changes.filter((change) => !change.isController);
}

/** @param {ChangeEntry} change */
const templateFields = ({ fields }) => fields.filter(({ path }) => /^spec\.(job)?template\./i.test(path));

/** Scaling, for one, makes no pod differ from those before it. @param {ChangeEntry} change */
const shapesPods = (change) =>
  change.action === 'created' || change.omitted !== undefined || templateFields(change).length > 0;

/** @param {ChangeEntry} change */
function isRestart(change) {
  const fields = templateFields(change);
  return fields.length > 0 && fields.every(({ path }) => RESTART.test(path));
}

/**
 * The last that people did to the pod's template before it was made, or to the pod, its ConfigMaps and its Secrets
 * before it failed. A restart only brings an earlier change into effect, so it comes second, after that change.
 * @param {ObjectRow} pod
 * @returns {ChangeEntry[]}
 */
export function suspectsFor(pod) {
  const owners = [pod.owner, cluster.rows.get(pod.owner ?? '')?.owner].filter((id) => id !== undefined);
  const { status, since } = stateOf(pod);
  // A pod that has no node or no image has not read its settings yet.
  const sources = /Unschedulable|Image/.test(status) ? [] : (pod.pod?.sources ?? []);
  const inputs = [pod.id, ...sources.slice(0, SOURCES_MAX)];
  const changes = [
    ...owners.flatMap((id) => changesOf(id, pod.created).filter(shapesPods)),
    ...inputs.flatMap((id) => changesOf(id, since)),
  ].sort((a, b) => b.revision - a.revision);
  const cause = changes.find((change) => !isRestart(change));
  return [...new Set([cause, changes[0]])].filter((change) => change !== undefined);
}
