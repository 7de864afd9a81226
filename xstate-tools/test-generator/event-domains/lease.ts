/** Test generator inputs for lease-based reads. */
import type { EventDomain } from '../event-domain.ts';
import {
  committedEvent,
  messageFrom,
  receive,
  restoredEvent,
  self,
  stall,
  voters,
  wait,
} from './shared-values.ts';

/**
 * Events that make the node a leader that has committed an entry in its own term and has waited for
 * all earlier leases to expire.
 */
const becomesLeader = [
  receive({ type: 'replica.configured', voters, index: 0 }),
  receive({ type: 'election.elected', leader: 'b', term: 1 }),
  receive(committedEvent({ kind: 'term.open', leader: 'b' })),
  stall(1_100),
];
const readRequest = receive({ type: 'lease.ask', owner: 'x', ticket: 1 });

export const lease: EventDomain = {
  starts: { 'a node': self },
  leaves: ['lease.ask', 'replica.restored'],
  values: {
    'election.elected leader': ['b', 'a'],
    'lease.grant round': ({ round }) => [round, Number(round) + 1],
    'lease.renew round': [1],
    'replica.committed command': [{ kind: 'term.open', leader: 'b' }],
    'replica.committed index': ({ commit }) => [Number((commit as { index: number }).index) + 1],
    'replica.committed term': ({ term }) => [term, 0],
    'replica.configured index': [0],
  },
  events: ({ term, timing }) => [
    { type: 'lease.ask', owner: 'x', ticket: 1 },
    restoredEvent(),
    committedEvent(
      {
        kind: 'contract.prepare',
        from: timing as never,
        to: { ...(timing as object), leaseMs: 900 } as never,
      },
      1,
      Number(term),
    ),
  ],
  openings: [
    [...becomesLeader, readRequest],
    [
      ...becomesLeader,
      readRequest,
      receive(messageFrom('a', { type: 'lease.grant', term: 1, round: 1, store: 'sa' })),
    ],
    [...becomesLeader, readRequest, wait, wait],
    [...becomesLeader, ...Array.from({ length: 64 }, () => readRequest)],
  ],
  stallsMs: [1_100],
};
