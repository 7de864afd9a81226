/**
 * Test generator inputs for voter reconfiguration: members that join and leave, and voter changes
 * that take effect.
 */
import type { EventDomain } from '../event-domain.ts';
import {
  admit,
  committedEvent,
  member,
  receive,
  restoredEvent,
  self,
  state,
  voters,
  wait,
} from './shared-values.ts';

const members = ['a', 'b', 'c', 'd'].map((node) => member(node));
const joined = (peer: string) =>
  receive({
    type: 'membership.joined',
    peer,
    peerIncarnation: 1,
    store: `s${peer}`,
    host: '127.0.0.1',
    port: 6000,
  });

export const electorate: EventDomain = {
  starts: { 'a node': self },
  leaves: ['replica.committed', 'replica.restored'],
  values: {
    'election.elected leader': ['b', 'a'],
    peer: ['a', 'd'],
    'detector.storeChanged peer': ['a', 'b'],
    'detector.storeChanged store': (_, { peer }) => [`s${peer}`],
    'membership.joined store': (_, { peer }) => [`s${peer}`],
    'replica.configured voters': [voters, voters.slice(0, 2)],
    'replica.configured index': [0, 2],
    'detector.alive from': ['d'],
    'detector.alive index': [0, 9],
    'replica.answered ticket': ({ ticket }) => [ticket, 0],
  },
  events: ({ term }) => [
    restoredEvent({ members: [] }),
    restoredEvent({ voters: state.voters, members }),
    committedEvent({ kind: 'term.open', leader: 'b' }, 1, Number(term ?? 1)),
    committedEvent({ kind: 'voters.change', voters: voters.slice(0, 2) }, 2),
    committedEvent(admit('d'), 3),
    restoredEvent({ retired: [{ node: self.id, store: self.store }] }),
  ],
  // The leader of two voters probes the learner d.
  openings: [
    [
      receive(restoredEvent({ members }, 1)),
      receive({ type: 'replica.configured', voters: voters.slice(0, 2), index: 0 }),
      ...['b', 'd'].map(joined),
      receive({ type: 'election.elected', leader: self.id, term: 1 }),
      ...Array.from({ length: 4 }, () => wait),
    ],
  ],
};
