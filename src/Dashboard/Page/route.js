/** All that the user has chosen is in the address: "#/pods?ns=shop&q=web", "#/object?id=Pod/shop/web-1". */

import { cluster } from './cluster.js';
import { redraw } from './redraw.js';

const parts = () => /^#\/([a-z]*)\??(.*)$/.exec(location.hash) ?? [];

export const viewName = () => parts()[1] ?? '';

/** @param {string} name */
export const parameter = (name) => new URLSearchParams(parts()[2]).get(name) ?? '';

/** Empty for all. */
export const chosenNamespace = () => cluster.state.namespace || parameter('ns');

/**
 * A link to a view. It keeps the chosen namespace.
 * @param {string} view
 * @param {Record<string, string>} query
 */
export function linkTo(view, query = {}) {
  const given = Object.entries({ ns: parameter('ns'), ...query }).filter(([, value]) => value);
  return `#/${view}${given.length > 0 ? '?' : ''}${new URLSearchParams(given)}`;
}

/** @param {Record<string, string>} changes */
export const linkHere = (changes) =>
  linkTo(viewName(), { ...Object.fromEntries(new URLSearchParams(parts()[2])), ...changes });

/** @param {ObjectName} object */
export const idOf = ({ kind, namespace, name }) => `${kind}/${namespace}/${name}`;

/** @param {string} id @returns {ObjectName} */
export function nameIn(id) {
  const [kind = '', namespace = '', name = ''] = id.split('/');
  return { kind, namespace, name };
}

/**
 * Changes the address without a step for the back button, as while typing.
 * @param {Record<string, string>} changes
 */
export function choose(changes) {
  history.replaceState(history.state, '', linkHere({ page: '', continue: '', ...changes }));
  redraw();
}
