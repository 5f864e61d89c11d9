/** Requests to the dashboard's server. The secret is in localStorage, which no other port can read. */

const KEY = 'keelson-session';

export class ResponseError extends Error {
  /** @param {number} code @param {string} message */
  constructor(code, message) {
    super(message);
    this.code = code;
  }
}

/** Trades the link's token, if there is one, and takes it out of the address bar. */
export async function enter() {
  const token = /^#token=([0-9a-f]+)$/.exec(location.hash)?.[1];
  if (token) {
    history.replaceState(null, '', '#/');
    const response = await fetch('/session', { method: 'POST', headers: { Authorization: `Bearer ${token}` } });
    if (response.ok) {
      localStorage.setItem(KEY, await response.text());
    }
  }
}

/** @param {string} path @param {AbortSignal} signal */
export async function request(path, signal) {
  const response = await fetch(path, { signal, headers: { Authorization: `Bearer ${localStorage.getItem(KEY)}` } });
  if (!response.ok) {
    throw new ResponseError(response.status, await response.text());
  }
  return response;
}

/**
 * The lines of a response, as many at a time as have arrived.
 * @param {Response} response
 * @param {number} lengthMax A longer line is broken.
 */
export async function* linesOf(response, lengthMax = Number.POSITIVE_INFINITY) {
  const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
  for (let piece = await reader?.read(); piece && !piece.done; piece = await reader?.read()) {
    const lines = (rest + piece.value).split('\n');
    rest = (lines.at(-1) ?? '').length > lengthMax ? '' : (lines.pop() ?? '');
    yield lines;
  }
  if (rest) {
    yield [rest];
  }
}

/** @param {unknown} error */
export const messageOf = (error) => (error instanceof Error ? error.message : String(error));
