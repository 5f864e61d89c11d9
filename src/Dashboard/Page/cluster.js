/** The cluster's objects, kept current by one stream. */

import { redraw } from './redraw.js';
import { linesOf, ResponseError, request } from './session.js';

const RETRY_MS = 1000;

/** The server sends a message every five seconds at least. */
const SILENCE_MS = 12000;

export const cluster = {
  /** @type {'connecting' | 'open' | 'lost' | 'refused'} */
  link: 'connecting',
  /** @type {ClusterSummary} */
  state: {
    server: '',
    namespace: '',
    version: '',
    headline: { health: 'Unknown', status: '' },
    isLive: false,
    hasLoaded: false,
    kinds: {},
    problems: [],
    unchecked: [],
    store: [],
    namespaces: [],
    history: 0,
    hasHistory: true,
  },
  /** @type {Map<string, ObjectRow>} */
  rows: new Map(),
};

let index = indexOf(cluster.rows);
let isIndexStale = false;

/** @param {Map<string, ObjectRow>} rows */
function indexOf(rows) {
  const all = [...rows.values()];
  const byKind = Map.groupBy(all, (row) => row.kind);
  return {
    byKind,
    byOwner: Map.groupBy(all, (row) => row.owner),
    byNamespace: Map.groupBy(
      all.filter((row) => row.containers),
      (row) => row.namespace,
    ),
    byNode: Map.groupBy(byKind.get('Pod') ?? [], (row) => row.pod?.node),
  };
}

function current() {
  index = isIndexStale ? indexOf(cluster.rows) : index;
  isIndexStale = false;
  return index;
}

/** @param {string[]} kinds */
export const rowsOf = (...kinds) => kinds.flatMap((kind) => current().byKind.get(kind) ?? []);

/** @param {string} id @param {string} kind */
export const ownedBy = (id, kind) => (current().byOwner.get(id) ?? []).filter((row) => row.kind === kind);

/** @param {string} node */
export const podsOn = (node) => current().byNode.get(node) ?? [];

/** Its pods and workloads. @param {string} namespace */
export const inNamespace = (namespace) => current().byNamespace.get(namespace) ?? [];

/** @param {AbortController} connection */
async function receive(connection) {
  // After a reconnection, the old rows stay until the new ones are complete.
  const rows = new Map();
  let isComplete = false;
  let silence = setTimeout(() => connection.abort(), SILENCE_MS);
  for await (const lines of linesOf(await request('/api/view', connection.signal))) {
    clearTimeout(silence);
    silence = setTimeout(() => connection.abort(), SILENCE_MS);
    for (const line of lines) {
      /** @type {ViewMessage} */
      const message = JSON.parse(line);
      const changes = Object.entries(message.rows);
      for (const [id, row] of changes) {
        row ? rows.set(id, row) : rows.delete(id);
      }
      isIndexStale ||= changes.length > 0 || !isComplete;
      isComplete ||= !message.hasMore;
      if (isComplete) {
        Object.assign(cluster, { link: 'open', state: message.cluster, rows });
        redraw();
      }
    }
  }
}

/** A hidden tab gives its connection up: a browser has only six for all tabs of a server. */
export async function follow() {
  let connection = new AbortController();
  document.addEventListener('visibilitychange', () => {
    connection.abort('hidden');
    cluster.link = cluster.link === 'open' ? 'connecting' : cluster.link;
  });
  for (;;) {
    connection = new AbortController();
    const error = document.hidden ? null : await receive(connection).catch((/** @type {unknown} */ cause) => cause);
    if (!document.hidden && connection.signal.reason !== 'hidden') {
      cluster.link = error instanceof ResponseError && error.code === 401 ? 'refused' : 'lost';
      redraw();
    }
    await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
  }
}
