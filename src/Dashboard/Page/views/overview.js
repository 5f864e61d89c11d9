/** The first view: what is wrong and why, what is in motion, and what changed last. */

import { cluster } from '../cluster.js';
import { readChanges, readStore } from '../reads.js';
import { chosenNamespace, linkTo, nameIn } from '../route.js';
import { byUrgency, gapIn, gapInWorkloads, shownProblems, shownRows, shownWorkloads } from '../rows.js';
import { age, bytes, count, visible } from '../text.js';
import { h } from '../vendor/preact.js';
import { changesOr } from './changes.js';
import { workloadTable } from './lists.js';
import { lastWords } from './log.js';
import { badge, command, header, paged, section } from './parts.js';

const PROBLEMS_PER_PAGE = 10;
const ROLLOUTS_MAX = 8;

/** @type {Verdict} */
const WITHOUT_LINK = { health: 'Unknown', status: 'The present state is not known.' };

/** @param {Problem} problem */
export function problemCard({ title, state, subject, view, pods, crashed, commands }) {
  const { kind, namespace, name } = nameIn(subject ?? '');
  const place = name === title ? [kind, namespace].filter(Boolean).join(' in ') : name;
  const extent = [pods > 0 && count(pods, 'pod'), state.since && `for ${age(state.since)}`];
  const pod = cluster.rows.get(crashed ?? '');
  return h(
    'div',
    { key: `${subject ?? state.why} ${title} ${state.status}`, class: 'stack' },
    h(
      'a',
      {
        class: `card problem ${state.health.toLowerCase()}`,
        href: subject ? linkTo('object', { id: subject }) : linkTo(view),
      },
      h(
        'span',
        { class: 'line' },
        h('strong', null, visible(title)),
        h('span', { class: 'muted' }, place),
        badge(state),
        h('span', { class: 'muted end' }, extent.filter(Boolean).join(' · ')),
      ),
      state.why && h('span', { class: 'why' }, visible(state.why)),
      pod && lastWords(pod),
    ),
    commands.map((line) => command('On the machine that the advice names, or else on a master:', line)),
  );
}

/** @param {string} view @param {string} label @param {string} value @param {string} note */
const tile = (view, label, value, note) =>
  h(
    'a',
    { class: 'card tile', href: linkTo(view) },
    h('span', { class: 'muted' }, label),
    h('span', null, h('strong', null, value), ' ', h('span', { class: 'muted' }, note)),
  );

/**
 * @param {string} view
 * @param {string} label
 * @param {ObjectRow[] | undefined} rows Undefined if they are not all known.
 * @param {string} word
 */
function healthTile(view, label, rows, word) {
  const healths = rows?.map((row) => row.state.health).filter((health) => health !== 'Idle');
  if (!healths || healths.includes('Unknown')) {
    return tile(view, label, '?', 'not known');
  }
  const good = healths.filter((health) => health === 'Good').length;
  return tile(view, label, good.toLocaleString('en'), `of ${healths.length.toLocaleString('en')} ${word}`);
}

function headline() {
  const { health, status } = cluster.link === 'open' ? cluster.state.headline : WITHOUT_LINK;
  return h('p', { class: `card headline ${health.toLowerCase()}` }, visible(status));
}

export function overview() {
  const { value: store, error } = readStore();
  const { unchecked, nodes, hasHistory } = cluster.state;
  const problems = shownProblems();
  const workloads = shownWorkloads();
  const moving = byUrgency(workloads.filter((row) => row.state.health === 'Busy'));
  const cards = (/** @type {Problem[]} */ page) => h('div', { class: 'stack' }, page.map(problemCard));
  const gaps = unchecked.map((text) => h('li', null, visible(text)));
  return [
    header('Overview'),
    problems.length > 0
      ? section(count(problems.length, 'problem'), null, paged(problems, PROBLEMS_PER_PAGE, cards))
      : headline(),
    h(
      'div',
      { key: 'tiles', class: 'tiles' },
      healthTile('workloads', 'Workloads', gapInWorkloads() ? undefined : workloads, 'settled'),
      healthTile('pods', 'Pods', gapIn('Pod') ? undefined : shownRows('Pod'), 'ready'),
      nodes && tile('nodes', 'Nodes', '', visible(nodes)),
      store && !error && tile('store', 'Store', bytes(store.usedBytes), `on ${count(store.members.length, 'member')}`),
    ),
    gaps.length > 0 && section('Not checked', null, h('ul', { class: 'card gaps' }, gaps)),
    moving.length > 0 &&
      section(
        'In motion',
        moving.length > ROLLOUTS_MAX && h('a', { href: linkTo('workloads') }, `All ${moving.length}`),
        workloadTable(moving.slice(0, ROLLOUTS_MAX)),
      ),
    hasHistory &&
      section(
        'Latest changes',
        h('a', { href: linkTo('timeline') }, 'Timeline'),
        changesOr(readChanges({ namespace: chosenNamespace(), limit: '5' })),
      ),
  ];
}
