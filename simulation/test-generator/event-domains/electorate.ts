/**
 * Test generator inputs for voter reconfiguration: members that join and leave, and voter changes
 * that take effect.
 */
import type { EventDomain } from '../event-domain.ts';
import {
  admit,
  committedEvent,
  member,
  restoredEvent,
  self,
  state,
  voters,
} from './shared-values.ts';

const members = ['a', 'b', 'c', 'd'].map((node) => member(node));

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
};
