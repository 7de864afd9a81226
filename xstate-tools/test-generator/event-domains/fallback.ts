/** Test generator inputs for `fallback`: everything that arms the cycle or withdraws it. */
import type { EventDomain } from '../event-domain.ts';
import {
  callStartedEvent,
  committedEvent,
  restoredEvent,
  sharedIntersection,
  soleIntersection,
  state,
} from './shared-values.ts';

const node = { intersection: soleIntersection, isEnabled: true, plan: null };
const events = [
  restoredEvent(state),
  committedEvent({ kind: 'term.open', leader: 'a' }),
  { type: 'orders.changed', orders: [] },
  { type: 'orders.changed', orders: [{ intersection: 'x', order: 'flash' }] },
  { type: 'lamps.input', input: 'preempt', group: 'p', active: true },
  { type: 'lamps.input', input: 'preempt', group: 'p', active: false },
  { type: 'lamps.ready' },
  callStartedEvent('p'),
];

export const fallback: EventDomain = {
  starts: {
    'a node': node,
    'a node without the setting': { ...node, isEnabled: false },
    'a node of a shared intersection': { ...node, intersection: sharedIntersection },
  },
  leaves: events.map(({ type }) => type),
  values: { 'description.checked allowsGreen': [true, false] },
  events,
};
