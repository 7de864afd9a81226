/** Event domain of the right-of-way scheduler: a leader's term and the grants in its log. */
import type { EventDomain } from '../event-domain.ts';
import { called, cleared, flash, granted, left, opened, up } from './rights.ts';
import { admit, committed, hear, restored, self, sharedIntersection } from './shared-values.ts';

const kept = { type: 'timekeeper.kept', term: 1, offsetMs: 0, related: [] };

export const schedule: EventDomain = {
  starts: { 'a node': { id: 'b', timing: self.timing } },
  leaves: ['replica.committed', 'replica.restored', 'demand.changed'],
  values: {
    'election.elected leader': ['b', 'a'],
    'timekeeper.kept term': [1],
    'timekeeper.kept offsetMs': [0],
    'timekeeper.kept related': [[]],
    'timekeeper.present term': [1, 2],
    'timekeeper.present sinceMs': [0],
    peer: ['a'],
    intersection: ['x'],
    calls: [['p'], []],
    'membership.left how': ['goodbye'],
    'clock.jumped byMs': [100],
    'replica.answered ticket': ({ ticket }) => [ticket, 0],
    'replica.answered index': [undefined],
  },
  events: [
    restored(),
    committed(admit('a', sharedIntersection), 1),
    committed(admit('b', sharedIntersection), 2),
    committed(opened(), 3),
    committed(granted('p', 2_000, 20_000), 4),
    committed(called('q'), 5),
    committed(cleared, 6),
    committed(flash, 7),
    ...[true, false].map((isDark) => ({
      type: 'demand.changed',
      intersection: 'x',
      calls: isDark ? [] : ['p'],
      isDark,
    })),
  ],
  openings: [
    [...up.map((command, k) => hear(committed(command, k + 1))), hear(kept)],
    // Reaches the state in which both cabinets are ready to flash on an operator's order.
    [
      ...[...up, flash, left('a'), left('b')].map((command, k) => hear(committed(command, k + 1))),
      hear(kept),
    ],
  ],
};
