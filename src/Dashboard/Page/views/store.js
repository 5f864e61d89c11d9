/** The store's members, leader and size. */

import { storeProblems } from '../problems.js';
import { readStore } from '../reads.js';
import { bytes, visible } from '../text.js';
import { h } from '../vendor/preact.js';
import { problemCard } from './overview.js';
import { badge, empty, header, meter, section } from './parts.js';

/** @param {StoreReport['members'][number]} member @param {string | null} leader */
function memberCard({ name, error, isLearner }, leader) {
  const role = name === leader ? 'Leader' : isLearner ? 'Learner' : 'Follower';
  const state = badge(error ? { health: 'Bad', status: 'Down' } : { health: 'Good', status: role });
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
  if (!value) {
    return [header('Store'), empty(error ? `The store's state cannot be read: ${error}` : 'Loading…')];
  }
  const problems = storeProblems(value);
  const members = value.members.map((member) => memberCard(member, value.leader));
  return [
    header('Store'),
    problems.length > 0 && h('div', { class: 'stack' }, problems.map(problemCard)),
    section(value.isExternal ? 'External endpoints' : 'Members', null, h('div', { class: 'grid' }, members)),
    section('Size', null, size(value)),
  ];
}
