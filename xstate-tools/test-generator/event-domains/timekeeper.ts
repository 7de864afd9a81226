/**
 * Test generator inputs for cluster time synchronisation (`timekeeper`): responses that arrive
 * early, arrive late or contradict each other.
 */
import type { EventDomain } from '../event-domain.ts';
import { self } from './shared-values.ts';

export const timekeeper: EventDomain = {
  starts: { 'a node': { id: 'b', incarnation: 1, timing: self.timing } },
  values: {
    'election.elected leader': ['b', 'a'],
    'timekeeper.tell from': ({ leader }) => [leader ?? 'a', 'c'],
    'timekeeper.tell groupMs': [1_000, 9_000_000],
    'timekeeper.tell sentMs': [0, 2_000],
    'timekeeper.tell life': [1, 2],
    'timekeeper.ask sentMs': [0],
    'timekeeper.ask heard': ({ term }) => [undefined, { term, groupMs: 5 }],
    'clock.jumped byMs': [100],
  },
};
