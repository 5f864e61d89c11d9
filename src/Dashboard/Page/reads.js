/** What views read on demand. A read lasts for as long as each drawing asks for it. */

import { cluster } from './cluster.js';
import { redraw } from './redraw.js';
import { linesOf, messageOf, request } from './session.js';

const LOG_LINES_MAX = 2000;
const LOG_LINE_LENGTH_MAX = 4000;

/** However often its data changes, nothing is read again sooner. */
const PAUSE_MS = 1000;

/**
 * @template T
 * @typedef {{ value?: T, error?: string | undefined }} Result
 */

/** @typedef {Result<unknown> & { stop: AbortController, isWanted: boolean, endedAt: number, version: unknown }} Read */

/** @type {Map<string, Read>} */
const reads = new Map();

/**
 * @param {string} path
 * @param {{ everyMs: number, version?: unknown, timeoutMs?: number }} when It is also repeated when the version changes.
 * @param {(response: Response, read: Read) => Promise<void>} take
 */
function want(path, { everyMs, version, timeoutMs }, take) {
  const read = reads.get(path) ?? { stop: new AbortController(), isWanted: true, endedAt: 0, version };
  reads.set(path, read);
  read.isWanted = true;
  if (Date.now() - read.endedAt >= (version === read.version ? everyMs : PAUSE_MS)) {
    Object.assign(read, { endedAt: Number.POSITIVE_INFINITY, version });
    request(path, AbortSignal.any([read.stop.signal, ...(timeoutMs ? [AbortSignal.timeout(timeoutMs)] : [])]))
      .then((response) => take(response, read))
      .then(() => undefined, messageOf)
      .then((error) => {
        Object.assign(read, { error, endedAt: Date.now() });
        redraw();
      });
  }
  return read;
}

/** Ends the reads that the last drawing did not ask for. */
export function sweep() {
  for (const [path, read] of reads) {
    if (!read.isWanted) {
      read.stop.abort();
      reads.delete(path);
    }
    read.isWanted = false;
  }
}

/** @param {Response} response @param {Read} read */
async function takeJson(response, read) {
  read.value = await response.json();
}

/** @param {Response} response @param {Read} read */
async function takeLines(response, read) {
  /** @type {string[]} */
  let all = [];
  read.error = undefined;
  for await (const lines of linesOf(response, LOG_LINE_LENGTH_MAX)) {
    all = [...all, ...lines].slice(-LOG_LINES_MAX);
    read.value = all;
    redraw();
  }
  read.value = all;
}

export const readStore = () =>
  /** @type {Result<StoreReport>} */ (want('/api/store', { everyMs: 5000, version: cluster.state.isLive }, takeJson));

export const readUsage = () =>
  /** @type {Result<NodeMetricsList>} */ (want('/api/usage', { everyMs: 15000 }, takeJson));

/**
 * The stream tells only of people's changes, so those of controllers are asked for now and then.
 * @param {Record<string, string>} query
 */
export const readChanges = (query) =>
  /** @type {Result<ChangeList>} */ (
    want(`/api/changes?${new URLSearchParams(query)}`, { everyMs: 10000, version: cluster.state.history }, takeJson)
  );

/** @param {ObjectRow} row */
export function readSuspects({ id, state }) {
  const when = { everyMs: 5000, version: `${cluster.state.history} ${state.status}` };
  return /** @type {Result<Suspicion>} */ (want(`/api/suspects?${new URLSearchParams({ id })}`, when, takeJson));
}

/** @param {ChangeEntry} deletion */
export function readUndo({ resource, namespace, name, restoreAt = '' }) {
  const query = new URLSearchParams({ resource, namespace, name, at: restoreAt });
  const when = { everyMs: 10000, version: cluster.state.history };
  return /** @type {Result<UndoAdvice>} */ (want(`/api/undo?${query}`, when, takeJson));
}

/** The end of the log of a pod's crashed container. It changes only with a restart. @param {ObjectRow} row */
export function readTail({ namespace, name, pod }) {
  const query = new URLSearchParams({ namespace, pod: name, container: pod?.container ?? '' });
  // A node that hangs must not hold the browser's few connections.
  const when = { everyMs: 30000, version: pod?.restarts, timeoutMs: 10000 };
  return /** @type {Result<string[]>} */ (want(`/api/tail?${query}`, when, takeLines));
}

/** @param {Record<string, string>} query */
export const readLog = (query) =>
  /** @type {Result<string[]>} */ (want(`/api/log?${new URLSearchParams(query)}`, { everyMs: 3000 }, takeLines));
