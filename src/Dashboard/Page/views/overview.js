/** The first view: what is wrong and why, what is in motion, and what changed last. */

import { cluster, rowsOf, unreadable } from '../cluster.js';
import {
  byUrgency,
  objectProblems,
  shownRows,
  stateOf,
  statusProblems,
  storeProblems,
  WORKLOADS,
} from '../problems.js';
import { readChanges, readStatus, readStore } from '../reads.js';
import { chosenNamespace, linkTo } from '../route.js';
import { age, bytes, count, visible } from '../text.js';
import { h } from '../vendor/preact.js';
import { changesOr } from './changes.js';
import { workloadTable } from './lists.js';
import { lastWords } from './log.js';
import { badge, header, paged, section } from './parts.js';

const PROBLEMS_PER_PAGE = 10;
const ROLLOUTS_MAX = 8;

/** @param {Problem} problem */
export const problemCard = ({ key, title, place, link, state, extent, crashed }) =>
  h(
    'a',
    { key, class: 'card problem', href: link },
    h(
      'span',
      { class: 'line' },
      h('strong', null, visible(title)),
      h('span', { class: 'muted' }, place),
      badge(state),
      h('span', { class: 'muted end' }, [extent, state.since && `for ${age(state.since)}`].filter(Boolean).join(' · ')),
    ),
    state.why && h('span', { class: 'why' }, visible(state.why)),
    crashed && lastWords(crashed),
  );

/** @param {string} view @param {string} label @param {string} value @param {string} note */
const tile = (view, label, value, note) =>
  h(
    'a',
    { class: 'card tile', href: linkTo(view) },
    h('span', { class: 'muted' }, label),
    h('span', null, h('strong', null, value), ' ', h('span', { class: 'muted' }, note)),
  );

/** @param {string} view @param {string} label @param {ObjectRow[]} rows @param {string} word */
function healthTile(view, label, rows, word) {
  const healths = rows.map((row) => stateOf(row).health).filter((health) => health !== 'Idle');
  const good = healths.filter((health) => health === 'Good').length;
  return tile(view, label, good.toLocaleString('en'), `of ${healths.length.toLocaleString('en')} ${word}`);
}

/** Says no more than is known. */
function allClear() {
  const isPartial = cluster.link !== 'open' || cluster.state.error || unreadable().length > 0;
  return h('p', { class: 'card clear' }, isPartial ? 'No problems in what can be seen.' : 'Everything is healthy.');
}

export function overview() {
  const store = readStore().value;
  // A server that is no master's has no status, and one without a majority may not give it.
  const { value: status, error } = readStatus();
  const problems = [...(status && !error ? statusProblems(status) : storeProblems(store)), ...objectProblems()];
  const workloads = shownRows(...WORKLOADS);
  const moving = byUrgency(workloads.filter((row) => row.state.health === 'Busy'));
  const cards = (/** @type {Problem[]} */ page) => h('div', { class: 'stack' }, page.map(problemCard));
  return [
    header('Overview'),
    problems.length > 0
      ? section(count(problems.length, 'problem'), null, paged(problems, PROBLEMS_PER_PAGE, cards))
      : allClear(),
    h(
      'div',
      { key: 'tiles', class: 'tiles' },
      healthTile('workloads', 'Workloads', workloads, 'settled'),
      healthTile('pods', 'Pods', shownRows('Pod'), 'ready'),
      !cluster.state.kinds.Node && healthTile('nodes', 'Nodes', rowsOf('Node'), 'ready'),
      store && tile('store', 'Store', bytes(store.usedBytes), `on ${count(store.members.length, 'member')}`),
    ),
    moving.length > 0 &&
      section(
        'In motion',
        moving.length > ROLLOUTS_MAX && h('a', { href: linkTo('workloads') }, `All ${moving.length}`),
        workloadTable(moving.slice(0, ROLLOUTS_MAX)),
      ),
    section(
      'Latest changes',
      h('a', { href: linkTo('timeline') }, 'Timeline'),
      changesOr(readChanges({ namespace: chosenNamespace(), limit: '5' })),
    ),
  ];
}
