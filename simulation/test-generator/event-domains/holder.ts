/**
 * Event domain of the right-of-way holder: logs with and without right-of-way grants, and the lamp
 * driver's responses.
 */
import type { Command } from '../../../protocol/cluster/log-commands.ts';
import type { EventDomain } from '../event-domain.ts';
import {
  called,
  cleared,
  entered,
  flash,
  granted,
  left,
  opened,
  rested,
  signalsAgain,
  up,
} from './rights.ts';
import {
  committed,
  hear,
  restored,
  sharedIntersection,
  soleIntersection,
  timing,
} from './shared-values.ts';

const node = {
  id: 'b',
  incarnation: 1,
  timing,
  filed: timing,
  intersection: sharedIntersection,
  settled: null,
};
const committedUp = up.map((command, k) => hear(committed(command, k + 1)));
const synced = { type: 'timekeeper.synced', offsetMs: 0, boundMs: 5, term: 1, isOwn: false };

export const holder: EventDomain = {
  starts: {
    'a node': { ...node, settled: 'g' },
    'a node that is new to the cluster': node,
    'a node with an unshared intersection': { ...node, intersection: soleIntersection },
  },
  leaves: ['replica.committed', 'replica.restored'],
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
    restored(),
    committed(entered('b'), 4),
    committed(entered('b', 9), 5),
    committed(opened(), 6),
    committed(granted('p', 2_000, 20_000), 7),
    committed(called('q'), 8),
    committed({ ...called('q'), afterS: 5 } as Command, 8),
    committed(cleared, 9),
    committed(flash, 10),
    committed(left('b'), 11),
    committed(signalsAgain, 14),
  ],
  openings: [
    [
      ...committedUp,
      hear({ type: 'genesis.formed', group: 'g' }),
      hear(synced),
      hear({ type: 'lamps.ready' }),
    ],
    [
      ...committedUp,
      hear({ type: 'genesis.formed', group: 'g' }),
      hear(synced),
      hear({ type: 'lamps.ready' }),
      hear(committed(granted('p', 2_000, 20_000), 7)),
      hear(committed(called('q'), 8)),
    ],
    // Reaches the state in which all cabinets flash amber.
    [
      ...committedUp,
      ...[flash, left('a'), left('b'), rested(2_000, 30_000)].map((command, k) =>
        hear(committed(command, k + 10)),
      ),
      hear({ type: 'genesis.formed', group: 'g' }),
      hear(synced),
      hear({ type: 'lamps.ready' }),
    ],
  ],
};
