/** What the diagnosis says of the store, and its members, leader and size. */

import { cluster } from '../cluster.js';
import { readStore } from '../reads.js';
import { bytes, visible } from '../text.js';
import { h } from '../vendor/preact.js';
import { problemCard } from './overview.js';
import { badge, empty, header, meter, section } from './parts.js';

/** @param {StoreReport['members'][number]} member @param {string | null} leader */
function memberCard({ name, error, isLearner }, leader) {
  const role = name === leader ? 'Leader' : isLearner ? 'Learner' : 'Follower';
  const state = badge({ health: 'Idle', status: error ? 'No response' : role });
  return h(
    'article',
    { key: name, class: 'card node' },
    h('div', { class: 'heading' }, h('h3', null, visible(name)), state),
    error && h('p', { class: 'why' }, visible(error)),
  );
}

/** @param {StoreReport} report */
function size({ usedBytes, quotaBytes }) {
  const content =
    quotaBytes > 0
      ? meter('In use', usedBytes, quotaBytes, `${bytes(usedBytes)} of ${bytes(quotaBytes)}`)
      : h('p', null, `${bytes(usedBytes)} in use. The store does not report its quota.`);
  return h('div', { class: 'card node' }, content);
}

export function store() {
  const { value, error } = readStore();
  const findings = h('div', { key: 'findings', class: 'stack' }, cluster.state.store.map(problemCard));
  if (error || !value) {
    return [header('Store'), findings, empty(error ? `The store's members are not shown: ${error}` : 'Loading…')];
  }
  const members = value.members.map((member) => memberCard(member, value.leader));
  return [
    header('Store'),
    findings,
    value.alarms.length > 0 && section('Alarms', null, empty(value.alarms.join(', '))),
    section(value.isExternal ? 'External endpoints' : 'Members', null, h('div', { class: 'grid' }, members)),
    section('Size', null, size(value)),
  ];
}
