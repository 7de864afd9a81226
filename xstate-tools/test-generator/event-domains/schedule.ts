/**
 * Test generator inputs for the machine that schedules green intervals at shared intersections. The
 * inputs cover a leader's term and the intervals that are already in its log.
 */
import type { EventDomain } from '../event-domain.ts';
import {
  callPreemption,
  clearPreemption,
  flashOrder,
  grantRight,
  openTimescale,
  reportReadyToFlash,
  startupCommands,
} from './rights.ts';
import {
  admit,
  callStartedEvent,
  committedEvent,
  receive,
  restoredEvent,
  self,
  sharedIntersection,
} from './shared-values.ts';

const timescaleKept = { type: 'timekeeper.kept', term: 1, offsetMs: 0, related: [] };

export const schedule: EventDomain = {
  starts: { 'a node': { id: 'b', timing: self.timing } },
  leaves: ['calls.started', 'replica.committed', 'replica.restored', 'demand.changed'],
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
    restoredEvent(),
    committedEvent(admit('a', sharedIntersection), 1),
    committedEvent(admit('b', sharedIntersection), 2),
    committedEvent(openTimescale(), 3),
    committedEvent(grantRight('p', 2_000, 20_000), 4),
    committedEvent(callPreemption('q'), 5),
    callStartedEvent('q'),
    committedEvent(clearPreemption, 6),
    committedEvent(flashOrder, 7),
    ...[true, false].map((isDark) => ({
      type: 'demand.changed',
      intersection: 'x',
      calls: isDark ? [] : ['p'],
      isDark,
    })),
  ],
  openings: [
    [
      ...startupCommands.map((command, k) => receive(committedEvent(command, k + 1))),
      receive(timescaleKept),
    ],
    // Events that bring both cabinets to the point where they are ready to start flashing for an
    // operator override.
    [
      ...[...startupCommands, flashOrder, reportReadyToFlash('a'), reportReadyToFlash('b')].map(
        (command, k) => receive(committedEvent(command, k + 1)),
      ),
      receive(timescaleKept),
    ],
  ],
};
