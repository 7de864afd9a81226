/**
 * Test generator inputs for the countdowns of calls (`calls`): calls of known and unknown age, under
 * this node and under another leader.
 */
import type { EventDomain } from '../event-domain.ts';
import {
  committedEvent,
  member,
  messageFrom,
  receive,
  restoredEvent,
  state,
  wait,
} from './shared-values.ts';

const call = { id: 'fire', intersection: 'x', group: 'p', forS: 10 };
const members = ['a', 'b'].map((id) => member(id));
const called = {
  ...committedEvent({ kind: 'preempt.call', ...call }, 3),
  state: { ...state, members, preemptions: [call] },
};
const witnessed = { ...called, appendedAtMs: 0 };
const cleared = {
  ...committedEvent({ kind: 'preempt.clear', id: 'fire' }, 4),
  state: { ...state, members },
};
const reported = [{ kind: 'preemption', id: 'fire', index: 3, leftMs: 4_000 }];
const told = messageFrom('a', { type: 'calls.tell', sentMs: 0, commit: 3, calls: reported });
const elected = (leader: string) => ({ type: 'election.elected', leader, term: 1 });

export const calls: EventDomain = {
  starts: {
    'a node': { id: 'b', intersection: 'x' },
    'an observer': { id: 'b', intersection: null, isObserver: true },
  },
  leaves: ['replica.committed', 'replica.restored', 'election.elected', 'calls.tell'],
  values: { 'clock.jumped byMs': [3_000] },
  events: [
    ...['a', 'b'].map(elected),
    called,
    witnessed,
    cleared,
    restoredEvent({ members, preemptions: [call] }, 3),
    told,
    { ...told, sentMs: -5_000 },
  ],
  cases: [
    [receive(elected('a')), receive(called), wait, receive(told), wait],
    [receive(elected('b')), receive(witnessed), wait, wait],
  ],
};
