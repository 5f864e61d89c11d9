/** Formats values for people. */

/** Colour codes of terminals, which logs are full of. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: they begin with the escape character.
const COLOURS = /\u001b\[[0-9;]*m/g;

const MAGNITUDES = /** @type {const} */ ([
  ['d', 86400],
  ['h', 3600],
  ['m', 60],
]);

/** @type {Record<string, number>} */
const SUFFIXES = { n: 1e-9, u: 1e-6, m: 1e-3, k: 1e3, M: 1e6, G: 1e9, Ki: 2 ** 10, Mi: 2 ** 20, Gi: 2 ** 30 };

/**
 * Text from the cluster only ever becomes a text node. This shows the characters that would hide or reorder it.
 * @param {string} text
 */
export const visible = (text) =>
  text.replace(/(?![\t\n])[\p{Cc}\p{Cf}]/gu, (found) => `\\u${found.codePointAt(0)?.toString(16).padStart(4, '0')}`);

/** @param {string} line */
export const logLine = (line) => visible(line.replace(COLOURS, '').replace(/\r$/, ''));

/** @param {string | undefined} time */
export function age(time) {
  const seconds = Math.max(0, (Date.now() - Date.parse(time ?? '')) / 1000);
  const [unit, size] = MAGNITUDES.find(([, length]) => seconds >= 2 * length) ?? ['s', 1];
  return Number.isNaN(seconds) ? '' : `${Math.floor(seconds / size)}${unit}`;
}

/** @param {string} time */
export const clock = (time) => new Date(time).toLocaleTimeString('en-GB');

/** @param {string} time */
export const day = (time) =>
  new Date(time).toLocaleDateString('en-GB', { weekday: 'long', day: 'numeric', month: 'long' });

/** @param {number} number @param {string} noun */
export const count = (number, noun) => `${number.toLocaleString('en')} ${noun}${number === 1 ? '' : 's'}`;

/** @param {number} value */
export function bytes(value) {
  const power = Math.min(4, Math.floor(Math.log2(Math.max(1, value)) / 10));
  const scaled = value / 1024 ** power;
  return `${Number(scaled.toFixed(scaled < 10 ? 1 : 0))} ${['B', 'KiB', 'MiB', 'GiB', 'TiB'][power]}`;
}

/** @param {string} text A quantity of Kubernetes: "250m", "64Mi". */
export const quantity = (text) => Number.parseFloat(text) * (SUFFIXES[/[a-zA-Z]*$/.exec(text)?.[0] ?? ''] ?? 1);

/** @param {string} user */
export const shortUser = (user) => user.replace(/^system:(serviceaccount:(kube-system:)?)?/, '');
