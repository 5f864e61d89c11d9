/** Nodes, with their usage and their pods. */

import { podsOn, rowsOf } from '../cluster.js';
import { readUsage } from '../reads.js';
import { byUrgency, gapIn } from '../rows.js';
import { bytes, count, quantity, visible } from '../text.js';
import { h } from '../vendor/preact.js';
import { none } from './lists.js';
import { badge, filterBox, filtered, header, meter, objectLink, paged } from './parts.js';

const NODES_PER_PAGE = 24;
const DOTS_MAX = 120;

/** @param {ObjectRow} row */
export function usageOf({ name, node }) {
  const { value, error } = readUsage();
  const usage = value?.items?.find(({ metadata }) => metadata.name === name)?.usage;
  if (!usage || !node) {
    return h('p', { class: 'muted' }, value || error ? 'Its usage is not known.' : 'Measuring…');
  }
  const [cpu, memory] = [quantity(usage.cpu), quantity(usage.memory)];
  return [
    meter('CPU', cpu, node.cpu, `${Number(cpu.toFixed(2))} of ${count(node.cpu, 'core')}`),
    meter('Memory', memory, node.memory, `${bytes(memory)} of ${bytes(node.memory)}`),
  ];
}

/** @param {ObjectRow} row */
function nodeCard(row) {
  const pods = byUrgency(podsOn(row.name)).filter((pod) => pod.state.health !== 'Idle');
  const failing = pods.filter((pod) => pod.state.health === 'Bad').length;
  const dots = pods
    .slice(0, DOTS_MAX)
    .map((pod) => h('span', { key: pod.id, class: pod.state.health.toLowerCase(), title: pod.name }));
  return h(
    'article',
    { key: row.id, class: 'card node' },
    h('div', { class: 'heading' }, h('h2', null, objectLink(row.id)), badge(row.state)),
    h('p', { class: 'muted' }, visible([row.node?.address, row.node?.version].filter(Boolean).join(' · '))),
    row.state.why ? h('p', { class: 'why' }, visible(row.state.why)) : usageOf(row),
    h('p', null, count(pods.length, 'pod'), failing > 0 && h('strong', { class: 'failing' }, `, ${failing} failing`)),
    h('div', { class: 'dots', 'aria-hidden': 'true' }, dots),
  );
}

export function nodes() {
  const rows = byUrgency(filtered(rowsOf('Node'), (row) => `${row.name} ${row.state.status} ${row.node?.address}`));
  return [
    header('Nodes', filterBox('Filter nodes')),
    rows.length > 0
      ? paged(rows, NODES_PER_PAGE, (page) => h('div', { class: 'grid' }, page.map(nodeCard)))
      : none('nodes', gapIn('Node')),
  ];
}
