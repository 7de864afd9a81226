/**
 * Test generator inputs for the machine that reports lamp status (`witness`): subscribers,
 * scheduled green intervals in the log, and lamp driver reports.
 */
import type { EventDomain } from '../event-domain.ts';
import { callPreemption, grantRight } from './rights.ts';
import { committedEvent, sharedIntersection, soleIntersection } from './shared-values.ts';

export const witness: EventDomain = {
  contextsMax: 24,
  starts: {
    'a node': { id: 'b', intersection: sharedIntersection },
    'a node with an unshared intersection': { id: 'b', intersection: soleIntersection },
  },
  leaves: ['replica.committed', 'mode.changed'],
  values: {
    'phases.ask forMs': [5_000, 0],
    'phases.ask alarms': [undefined],
    'phases.ask forecast': [undefined],
    'phases.ask reply': [{ host: '127.0.0.1', port: 7000 }],
    'timekeeper.synced offsetMs': [0],
    'timekeeper.synced boundMs': [5],
    'timekeeper.synced term': [1],
    'lamps.shown lamps': [
      { p: 'green', q: 'red' },
      { p: 'red', q: 'red' },
    ],
  },
  events: [
    committedEvent(grantRight('p', 2_000, 20_000), 4),
    committedEvent(grantRight('q', 2_000, 20_000), 4),
    committedEvent(callPreemption('p'), 5),
    committedEvent({ kind: 'term.open', leader: 'a' }, 6),
    { type: 'mode.changed', mode: 'flash', reason: 'override' },
  ],
};
