/**
 * Test generator inputs for the machine that controls a node's lamps at a shared intersection
 * (`holder`): logs with and without scheduled green intervals, and the lamp driver's responses.
 */
import type { Command } from '../../../protocol/district/log/log-commands.ts';
import type { EventDomain } from '../event-domain.ts';
import {
  callPreemption,
  clearPreemption,
  endOrder,
  flashOrder,
  grantOrderedFlash,
  grantRight,
  openTimescale,
  registerNode,
  reportReadyToFlash,
  startupCommands,
} from './rights.ts';
import {
  callStartedEvent,
  committedEvent,
  receive,
  restoredEvent,
  sharedIntersection,
  soleIntersection,
  timing,
} from './shared-values.ts';

const input = {
  id: 'b',
  incarnation: 1,
  timing,
  filed: timing,
  intersection: sharedIntersection,
  settled: null,
};
const committedStartup = startupCommands.map((command, k) =>
  receive(committedEvent(command, k + 1)),
);
const synced = { type: 'timekeeper.synced', offsetMs: 0, boundMs: 5, term: 1, isOwn: false };

export const holder: EventDomain = {
  starts: {
    'a node': { ...input, settled: 'g' },
    'a node that is new to the cluster': input,
    'a node with an unshared intersection': { ...input, intersection: soleIntersection },
  },
  leaves: ['calls.started', 'replica.committed', 'replica.restored'],
  values: {
    'lamps.accepted ticket': ({ ticket }) => [ticket, 0],
    'storage.written ticket': [1, 2],
    'timekeeper.synced offsetMs': [0],
    'timekeeper.synced boundMs': [5],
    'timekeeper.synced term': [1],
    'lamps.ready boundMs': [undefined, 5],
    'genesis.formed voters': [undefined],
  },
  events: [
    restoredEvent(),
    committedEvent(registerNode('b'), 4),
    committedEvent(registerNode('b', 9), 5),
    committedEvent(openTimescale(), 6),
    committedEvent(grantRight('p', 2_000, 20_000), 7),
    committedEvent(callPreemption('q'), 8),
    committedEvent({ ...callPreemption('q'), afterS: 5 } as Command, 8),
    callStartedEvent('q'),
    committedEvent(clearPreemption, 9),
    committedEvent(flashOrder, 10),
    committedEvent(reportReadyToFlash('b'), 11),
    committedEvent(endOrder, 14),
  ],
  openings: [
    [
      ...committedStartup,
      receive({ type: 'genesis.formed', group: 'g' }),
      receive(synced),
      receive({ type: 'lamps.ready' }),
    ],
    [
      ...committedStartup,
      receive({ type: 'genesis.formed', group: 'g' }),
      receive(synced),
      receive({ type: 'lamps.ready' }),
      receive(committedEvent(grantRight('p', 2_000, 20_000), 7)),
      receive(committedEvent(callPreemption('q'), 8)),
    ],
    // An event sequence that switches all cabinets to flashing amber.
    [
      ...committedStartup,
      ...[
        flashOrder,
        reportReadyToFlash('a'),
        reportReadyToFlash('b'),
        grantOrderedFlash(2_000, 30_000),
      ].map((command, k) => receive(committedEvent(command, k + 10))),
      receive({ type: 'genesis.formed', group: 'g' }),
      receive(synced),
      receive({ type: 'lamps.ready' }),
    ],
  ],
};
