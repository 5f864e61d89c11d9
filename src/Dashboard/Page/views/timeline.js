/** All changes, by day. */

import { readChanges } from '../reads.js';
import { choose, chosenNamespace, linkHere, parameter } from '../route.js';
import { clock, day, visible } from '../text.js';
import { h } from '../vendor/preact.js';
import { changeCard, changesOr } from './changes.js';
import { filterBox, header, section } from './parts.js';

/** @param {ChangeEntry[]} changes */
const byDay = (changes) =>
  [...Map.groupBy(changes, (change) => day(change.time))].map(([date, same]) => section(date, null, changeCard(same)));

/** @param {ChangeList} list */
export const historyPager = (list) =>
  h(
    'nav',
    { class: 'pager', 'aria-label': 'Pages of changes' },
    h(
      'span',
      null,
      `Complete from ${day(list.completeSince)}, ${clock(list.completeSince)}.`,
      list.note && visible(` Note: ${list.note}.`),
    ),
    parameter('continue') && h('a', { class: 'button', href: linkHere({ continue: '' }) }, 'Newest'),
    list.continue && h('a', { class: 'button', href: linkHere({ continue: list.continue }) }, 'Older'),
  );

export function timeline() {
  const hasControllers = parameter('controllers') !== '';
  const read = readChanges({
    namespace: chosenNamespace(),
    controllers: `${hasControllers}`,
    continue: parameter('continue'),
    limit: '50',
    q: parameter('q'),
  });
  const toggle = h('input', {
    type: 'checkbox',
    checked: hasControllers,
    onChange: () => choose({ controllers: hasControllers ? '' : 'yes' }),
  });
  return [
    header(
      'Timeline',
      filterBox('Filter changes'),
      h('label', { class: 'toggle' }, toggle, 'Also changes by controllers'),
    ),
    changesOr(read, byDay),
    read.value && historyPager(read.value),
  ];
}
