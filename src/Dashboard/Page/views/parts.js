/** Pieces that several views have. */

import { redraw } from '../redraw.js';
import { choose, linkHere, linkTo, nameIn, parameter } from '../route.js';
import { visible } from '../text.js';
import { h } from '../vendor/preact.js';

/** @param {Pick<Verdict, 'health' | 'status'>} state */
export const badge = ({ health, status }) => h('span', { class: `badge ${health.toLowerCase()}` }, visible(status));

/** @param {string} id @param {string} resource Tells custom kinds of one name apart. */
export const objectLink = (id, resource = '') =>
  h('a', { href: linkTo('object', { id, resource }) }, visible(nameIn(id).name));

/** @param {string} text */
export const empty = (text) => h('p', { class: 'empty' }, visible(text));

/** What the button of the last command that was copied says. */
let copied = { line: '', word: '' };

/** A line for a shell, with a button that copies it. @param {string} label @param {string} line */
export function command(label, line) {
  /** @param {Event} event */
  const onClick = async ({ currentTarget }) => {
    const text = /** @type {HTMLElement} */ (currentTarget).previousElementSibling;
    try {
      await navigator.clipboard.writeText(line);
      copied = { line, word: 'Copied' };
    } catch {
      // The browser does not let the page write to the clipboard, but the user can still press Ctrl+C.
      text && getSelection()?.selectAllChildren(text);
      copied = { line, word: 'Selected' };
    }
    redraw();
  };
  const button = h('button', { type: 'button', class: 'button', onClick }, copied.line === line ? copied.word : 'Copy');
  return h('div', { class: 'command' }, h('p', null, label), h('pre', null, visible(line)), button);
}

/** @param {string} title @param {Child} aside @param {Child[]} content */
export const section = (title, aside, ...content) =>
  h('section', { key: title }, h('div', { class: 'heading' }, h('h2', null, title), aside), ...content);

/** @param {string} title @param {Child[]} controls */
export const header = (title, ...controls) =>
  h('div', { class: 'header' }, h('h1', { tabindex: -1 }, title), h('div', { class: 'controls' }, ...controls));

/**
 * @param {string} label
 * @param {[style: string, fraction: number][]} parts
 */
export const bar = (label, ...parts) =>
  h(
    'span',
    { class: 'bar', role: 'img', 'aria-label': label },
    parts.map(([style, fraction]) => h('span', { class: style, style: { width: `${Math.min(1, fraction) * 100}%` } })),
  );

/** @param {string} label @param {number} used @param {number} all @param {string} text */
export function meter(label, used, all, text) {
  const fraction = all > 0 ? used / all : 0;
  return h(
    'div',
    { class: 'meter' },
    h('span', null, label),
    bar(`${Math.round(fraction * 100)}%`, ['used', fraction]),
    h('span', { class: 'number' }, text),
  );
}

/** @param {string} label */
export const filterBox = (label) =>
  h('input', {
    type: 'search',
    'aria-label': label,
    placeholder: `${label}  ( / )`,
    value: parameter('q'),
    onInput: (event) => choose({ q: /** @type {HTMLInputElement} */ (event.currentTarget).value }),
  });

/**
 * @param {ObjectRow[]} rows
 * @param {(row: ObjectRow) => string} textOf
 */
export function filtered(rows, textOf) {
  const words = parameter('q').toLowerCase().split(' ').filter(Boolean);
  return rows.filter((row) => words.every((word) => textOf(row).toLowerCase().includes(word)));
}

/**
 * Only one page of a list is drawn, which keeps any number of objects quick.
 * @template T
 * @param {T[]} items
 * @param {number} size
 * @param {(page: T[]) => Child} draw
 */
export function paged(items, size, draw) {
  const last = Math.max(0, Math.ceil(items.length / size) - 1);
  const page = Math.min(last, Math.max(0, Math.trunc(Number(parameter('page'))) || 0));
  const shown = items.slice(page * size, (page + 1) * size);
  /** @param {number} to @param {string} text */
  const step = (to, text) => h('a', { key: text, class: 'button', href: linkHere({ page: `${to}` }) }, text);
  const range = [page * size + 1, page * size + shown.length, items.length].map((at) => at.toLocaleString('en'));
  return [
    draw(shown),
    last > 0 &&
      h(
        'nav',
        { class: 'pager', 'aria-label': 'Pages' },
        h('span', null, `${range[0]}–${range[1]} of ${range[2]}`),
        page > 0 && step(page - 1, 'Previous'),
        page < last && step(page + 1, 'Next'),
      ),
  ];
}

/**
 * @param {ObjectRow[]} rows
 * @param {[title: string, cell: (row: ObjectRow) => Child, style?: string][]} columns
 */
export function table(rows, columns) {
  const titles = columns.map(([title, , style = '']) => h('th', { scope: 'col', class: style }, title));
  /** @param {ObjectRow} row */
  const cells = (row) => columns.map(([, cell, style = '']) => h('td', { class: style }, cell(row)));
  const lines = rows.map((row) => h('tr', { key: row.id }, cells(row)));
  return h(
    'div',
    { class: 'card' },
    h('table', null, h('thead', null, h('tr', null, titles)), h('tbody', null, lines)),
  );
}
