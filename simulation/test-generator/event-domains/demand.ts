/**
 * Event domain of the `demand` machine: calls and preemption inputs from a cabinet at a shared
 * intersection.
 */
import type { EventDomain } from '../event-domain.ts';
import {
  committed,
  hear,
  self,
  sharedIntersection,
  soleIntersection,
  stall,
  wait,
} from './shared-values.ts';

const input = (kind: string, group: string, active: boolean) => ({
  type: 'lamps.input',
  input: kind,
  group,
  active,
});

/** A shared intersection at which pedestrians can call signal group `p`. */
const walked = {
  ...sharedIntersection,
  groups: sharedIntersection.groups.map((group) =>
    group.id === 'p' ? { ...group, onCall: true } : group,
  ),
};
const ready = hear({ type: 'lamps.ready' });
const refused = hear({ type: 'lamps.refused', reason: 'a reason' });

export const demand: EventDomain = {
  starts: {
    'a node': { id: 'b', timing: self.timing, intersection: walked },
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
      input('preempt', 'p', active),
      input('call', 'p', active),
    ]),
    { type: 'lamps.shown', lamps: { p: 'green', q: 'red' } },
    { type: 'lamps.shown', lamps: { p: 'red', q: 'red' } },
    committed({ kind: 'term.open', leader: 'a' }),
    committed({ kind: 'preempt.clear', id: 'local:x/p' }),
  ],
  openings: [
    [ready, refused, wait],
    [ready, refused, wait, stall(61_000), wait, wait],
    [ready, hear(input('call', 'p', true)), refused, stall(61_000), wait, wait, wait],
    [ready, hear(input('call', 'p', true))],
    [ready, refused, hear(input('call', 'p', true))],
    [ready, hear(input('preempt', 'p', true)), hear(input('preempt', 'p', false))],
  ],
};
