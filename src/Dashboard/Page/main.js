/** The frame around the views, and the start. */

import { cluster, follow } from './cluster.js';
import { sweep } from './reads.js';
import { drawWith, redraw } from './redraw.js';
import { choose, chosenNamespace, linkTo, nameIn, parameter, viewName } from './route.js';
import { shownProblems } from './rows.js';
import { arrive, settle } from './scroll.js';
import { enter } from './session.js';
import { visible } from './text.js';
import { h, render } from './vendor/preact.js';
import { pods, workloads } from './views/lists.js';
import { nodes } from './views/nodes.js';
import { object } from './views/object.js';
import { overview } from './views/overview.js';
import { empty, header } from './views/parts.js';
import { store } from './views/store.js';
import { timeline } from './views/timeline.js';

/** Ages change without any news. */
const TICK_MS = 1000;

/** @type {[name: string, title: string, view: () => Child][]} */
const VIEWS = [
  ['', 'Overview', overview],
  ['workloads', 'Workloads', workloads],
  ['pods', 'Pods', pods],
  ['nodes', 'Nodes', nodes],
  ['timeline', 'Timeline', timeline],
  ['store', 'Store', store],
];

/** The user has gone to another view, whose heading is to get the focus. */
let hasMoved = false;

function namespacePicker() {
  const chosen = chosenNamespace();
  const names = cluster.state.namespace ? [chosen] : [...new Set(['', ...cluster.state.namespaces, chosen])];
  return h(
    'select',
    {
      'aria-label': 'Namespace',
      value: chosen,
      onChange: (event) => choose({ ns: /** @type {HTMLSelectElement} */ (event.currentTarget).value }),
    },
    names.map((name) => h('option', { key: name, value: name }, visible(name) || 'All namespaces')),
  );
}

/** @param {number} problems */
function sidebar(problems) {
  const isLive = cluster.link === 'open' && cluster.state.isLive;
  const links = VIEWS.map(([name, title]) =>
    h(
      'a',
      { href: linkTo(name), 'aria-current': name === viewName() ? 'page' : 'false' },
      title,
      name === '' && problems > 0 && h('span', { class: 'count', title: 'Problems' }, problems),
    ),
  );
  return h(
    'header',
    { class: 'sidebar' },
    h('p', { class: 'brand' }, h('img', { src: '/icon.svg', alt: '', width: 28, height: 28 }), 'Keelson'),
    namespacePicker(),
    h('nav', { 'aria-label': 'Views' }, links),
    h(
      'p',
      { class: 'server' },
      h('span', { class: isLive ? 'live' : 'offline' }, isLive ? 'Live' : 'Not connected'),
      h('span', null, cluster.state.server),
      h('span', null, visible(cluster.state.version)),
    ),
  );
}

/** Says why the page may not show the present. */
function notices() {
  if (cluster.link === 'lost') {
    return ['The connection to keelson dashboard is lost. This is the last known state; trying again.'];
  }
  return cluster.state.notice ? [cluster.state.notice] : [];
}

/** @returns {[title: string, content: Child]} */
function content() {
  if (cluster.link === 'refused') {
    const advice = 'Each link works once. The terminal in which keelson dashboard runs shows the next one.';
    return ['Not signed in', [header('This browser is not signed in'), empty(advice)]];
  }
  if (!cluster.state.hasLoaded) {
    return ['Loading', [header('Keelson'), empty('Loading the cluster…')]];
  }
  if (viewName() === 'object') {
    return [nameIn(parameter('id')).name, object()];
  }
  const [, title, view] = VIEWS.find(([name]) => name === viewName()) ?? ['', 'Overview', overview];
  return [title, view()];
}

const focusHeading = () => document.querySelector('h1')?.focus({ preventScroll: true });

function draw() {
  const problems = shownProblems().length;
  const [title, view] = content();
  const banners = notices().map((text) => h('p', { class: 'notice' }, visible(text)));
  render(
    [
      h('button', { type: 'button', class: 'skip button', onClick: focusHeading }, 'Skip to the content'),
      sidebar(problems),
      h('main', null, h('div', { role: 'status' }, banners), h('div', { key: title, class: 'view' }, view)),
    ],
    document.body,
  );
  document.title = `${problems > 0 ? `(${problems}) ` : ''}${visible(title)} · Keelson`;
  document.body.classList.toggle('stale', cluster.link !== 'open');
  sweep();
  settle();
  if (hasMoved) {
    hasMoved = false;
    focusHeading();
  }
}

addEventListener('hashchange', async () => {
  await enter();
  arrive();
  hasMoved = true;
  redraw();
});
addEventListener('keydown', (event) => {
  const filter = document.querySelector('input[type=search]');
  if (event.key === '/' && filter instanceof HTMLElement && event.target !== filter) {
    event.preventDefault();
    filter.focus();
  }
});
// A hidden tab is not drawn, so nothing else would end its reads.
document.addEventListener('visibilitychange', () => (document.hidden ? sweep() : redraw()));

await enter();
arrive();
document.body.replaceChildren();
drawWith(draw);
setInterval(redraw, TICK_MS);
redraw();
await follow();
