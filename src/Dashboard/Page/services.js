/** Says whether a Service leads anywhere. That takes its endpoints, and to tell why not, the pods that it selects. */

import { canSee, inNamespace, ownedBy } from './cluster.js';
import { isRecent } from './text.js';

/** A StatefulSet gives this label to each pod, and so has it in no template. */
const POD_NAME = 'statefulset.kubernetes.io/pod-name';

/** @param {Record<string, string>} selector */
export const selectorText = (selector) =>
  Object.entries(selector)
    .map((pair) => pair.join('='))
    .join(', ');

/** The pods, and the workloads whose pods, a Service selects. @param {ObjectRow} row */
export function selectedBy({ namespace, service }) {
  const wanted = Object.entries(service?.selector ?? {});
  /** @param {ObjectRow} row */
  const matches = ({ kind, name, labels }) =>
    wanted.every(([key, value]) =>
      kind === 'StatefulSet' && key === POD_NAME ? value.startsWith(`${name}-`) : labels?.[key] === value,
    );
  return wanted.length > 0 ? inNamespace(namespace).filter((row) => row.labels && matches(row)) : [];
}

/**
 * Nothing records when a Service lost its endpoints, so the verdict has no time.
 * @param {string} why
 * @param {string | undefined} changed When something last happened that may bring endpoints.
 * @returns {Verdict}
 */
const without = (why, changed) => ({ health: isRecent(changed) ? 'Busy' : 'Bad', status: 'No endpoints', why });

/**
 * @param {ObjectRow} row
 * @param {(row: ObjectRow) => Verdict} stateOf Of pods and workloads.
 * @returns {Verdict}
 */
export function stateOfService(row, stateOf) {
  const isServed = ownedBy(row.id, 'EndpointSlice').some(
    ({ slice }) => slice?.isReady && (slice.hasPorts || !row.service?.hasPorts),
  );
  if (isServed || !row.service) {
    return row.state;
  }
  if (!canSee('EndpointSlice', 'Pod', 'Deployment', 'StatefulSet')) {
    return { health: 'Idle', status: 'Unknown' };
  }
  const selected = selectedBy(row);
  const pods = selected
    .filter(({ pod }) => pod)
    .map(stateOf)
    .filter(({ health }) => health !== 'Idle');
  const since = [row.created, ...pods.map((pod) => pod.since)].filter(Boolean).sort().at(-1);
  if (pods.some(({ health }) => health === 'Good')) {
    return without('Its pods are ready, but none is an endpoint. Do they have the port that it names?', since);
  }
  if (pods.some(({ health }) => health === 'Bad')) {
    return without('None of the pods that it selects is ready.', row.created);
  }
  return pods.length > 0 ? { health: 'Busy', status: 'Waiting for pods' } : stateWithoutPods(row, selected);
}

/** @param {ObjectRow} row @param {ObjectRow[]} selected @returns {Verdict} */
function stateWithoutPods(row, selected) {
  const workloads = selected.filter(({ pod }) => !pod);
  if (workloads.length === 0) {
    return without(`No running pod has the labels ${selectorText(row.service?.selector ?? {})}.`, row.created);
  }
  const wanting = workloads.filter(({ replicas }) => replicas && replicas.desired > 0);
  const stuck = wanting.find(({ id, state }) => state.health === 'Bad' || ownedBy(id, 'Event').length > 0);
  if (stuck) {
    return without(`The ${stuck.kind} ${stuck.name} has no pods.`, row.created);
  }
  return wanting.length > 0
    ? { health: 'Busy', status: 'Waiting for pods' }
    : { health: 'Idle', status: 'No replicas', why: 'Its workload is not meant to run now.' };
}
