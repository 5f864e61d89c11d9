/** Says whether a claim without a volume is a problem. Many wait for a pod on purpose. */

import { canSee, cluster, inNamespace } from './cluster.js';
import { isRecent } from './text.js';

/** @param {ObjectRow} claim */
export const usersOf = ({ namespace, name }) => inNamespace(namespace).filter(({ pod }) => pod?.claims.includes(name));

/** @param {NonNullable<ObjectRow['claim']>} claim @param {boolean} hasClass */
function reasonOf({ className, volume }, hasClass) {
  if (volume) {
    return `The volume ${volume} is missing, or not free for it.`;
  }
  if (!className) {
    return 'No volume fits it, and it has no StorageClass that could make one.';
  }
  return hasClass || !canSee('StorageClass')
    ? `No volume fits it, and the StorageClass ${className} has not made one.`
    : `No volume fits it, and there is no StorageClass ${className}.`;
}

/**
 * @param {ObjectRow} row
 * @param {string | undefined} warning The newest about it.
 * @returns {Verdict}
 */
export function stateOfClaim(row, warning) {
  const { claim, state } = row;
  if (!claim || state.status !== 'Pending') {
    return state;
  }
  const mode = cluster.rows.get(`StorageClass//${claim.className}`)?.state.status;
  // Without the right to read classes, any of them might wait.
  const mayWait = canSee('StorageClass') ? mode === 'WaitForFirstConsumer' : claim.className !== '' && !warning;
  let since = row.created;
  if (mayWait && !claim.volume) {
    // A pod that waits for something else has not asked for its volumes yet.
    const askers = usersOf(row).filter(
      (pod) => pod.state.health !== 'Idle' && (claim.hasNode || /volume|storage/i.test(pod.state.why ?? '')),
    );
    if (askers.length === 0) {
      return { health: 'Idle', status: 'Waiting for a pod', why: 'It gets its volume when a pod needs it.' };
    }
    const asked = askers.map(({ created }) => created ?? '').sort()[0] ?? '';
    since = asked > (since ?? '') ? asked : since;
  }
  const why = warning ?? reasonOf(claim, mode !== undefined);
  return isRecent(since) ? state : { health: 'Bad', status: 'Unbound', why, since };
}
