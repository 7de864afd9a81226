/**
 * Test generator inputs for `description`: replicated states and files that agree or differ, and
 * changeovers that are pending or replaced.
 */

import type { Intersection } from '../../../protocol/district/district.ts';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import type { EventDomain } from '../event-domain.ts';
import {
  committedEvent,
  member,
  receive,
  restoredEvent,
  sharedIntersection,
  soleIntersection,
  state,
} from './shared-values.ts';

const slower: Intersection = {
  ...soleIntersection,
  groups: soleIntersection.groups.map((group) => ({ ...group, amberS: 4 })),
};
const node = { id: 'b', store: 'sb', incarnation: 1, file: soleIntersection };
const agreed = { intersection: soleIntersection, index: 0, term: 0 };
const stateWith = (intersection: Intersection, change?: string): State => ({
  ...state,
  members: [member('a'), member('b', intersection)],
  ...(change && { changeovers: [{ id: change, intersection: 'x', redMs: 5_000, waiting: ['b'] }] }),
});
const changing = restoredEvent(stateWith(soleIntersection, 'first'));
const red = { type: 'lamps.shown', lamps: { p: 'red' } };
const events = [
  restoredEvent(stateWith(soleIntersection)),
  { ...committedEvent({ kind: 'term.open', leader: 'a' }), state: stateWith(slower) },
  restoredEvent({ members: [member('a', { ...soleIntersection, node: 'a' })] }),
  changing,
  restoredEvent(stateWith(soleIntersection, 'second')),
  restoredEvent(stateWith(slower, 'second')),
  red,
  { type: 'lamps.shown', lamps: { p: 'green' } },
  { type: 'lamps.ready' },
  { type: 'node.fileChanged', intersection: slower },
  { type: 'startup.supplied', orders: [], isContradicted: true },
  { type: 'startup.changed', status: 'damagedStore' },
  { type: 'merge.retired' },
];

export const description: EventDomain = {
  starts: {
    'a node': node,
    'an empty board': { ...node, agreed: { ...agreed, doubt: 'unverified' } },
    'a node whose file has other wiring': { ...node, file: sharedIntersection, agreed },
    'a node without lamps': { ...node, file: null },
  },
  leaves: events.map(({ type }) => type),
  values: { 'lamps.lost code': [undefined, 'descriptionMismatch'] },
  events,
  openings: [[{ type: 'membership.settled' }, { type: 'lamps.ready' }, red, changing].map(receive)],
};
