/**
 * Test generator inputs for the `demand` machine: calls and preemption inputs from a cabinet at a
 * shared intersection.
 */
import type { EventDomain } from '../event-domain.ts';
import {
  committedEvent,
  receive,
  self,
  sharedIntersection,
  soleIntersection,
  stall,
  wait,
} from './shared-values.ts';

const lampInput = (kind: string, group: string, active: boolean) => ({
  type: 'lamps.input',
  input: kind,
  group,
  active,
});

/** A shared intersection at which pedestrians can call signal group `p`. */
const onCallIntersection = {
  ...sharedIntersection,
  groups: sharedIntersection.groups.map((group) =>
    group.id === 'p' ? { ...group, onCall: true } : group,
  ),
};
const lampsReady = receive({ type: 'lamps.ready' });
const lampsRefused = receive({ type: 'lamps.refused', reason: 'a reason' });

export const demand: EventDomain = {
  starts: {
    'a node': { id: 'b', timing: self.timing, intersection: onCallIntersection },
    'a node with an unshared intersection': {
      id: 'b',
      timing: self.timing,
      intersection: soleIntersection,
    },
  },
  leaves: ['replica.committed', 'lamps.input', 'lamps.shown'],
  values: { 'election.elected leader': ['b', 'a'], 'replica.answered ticket': [1, 2, 0] },
  events: [
    ...[true, false].flatMap((active) => [
      lampInput('preempt', 'p', active),
      lampInput('call', 'p', active),
    ]),
    { type: 'lamps.shown', lamps: { p: 'green', q: 'red' } },
    { type: 'lamps.shown', lamps: { p: 'red', q: 'red' } },
    committedEvent({ kind: 'term.open', leader: 'a' }),
    committedEvent({ kind: 'preempt.clear', id: 'local:x/p' }),
  ],
  openings: [
    [lampsReady, lampsRefused, wait],
    [lampsReady, lampsRefused, wait, stall(61_000), wait, wait],
    [
      lampsReady,
      receive(lampInput('call', 'p', true)),
      lampsRefused,
      stall(61_000),
      wait,
      wait,
      wait,
    ],
    [lampsReady, receive(lampInput('call', 'p', true))],
    [lampsReady, lampsRefused, receive(lampInput('call', 'p', true))],
    [
      lampsReady,
      receive(lampInput('preempt', 'p', true)),
      receive(lampInput('preempt', 'p', false)),
    ],
  ],
};
