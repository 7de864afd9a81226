/**
 * Test generator inputs for the failure detector: heartbeats, probes, suspicions, and peers that
 * are unresponsive for different durations.
 */
import type { Context, EventDomain } from '../event-domain.ts';
import { messageFrom, receive, self, voters, wait } from './shared-values.ts';

const joinedEvent = (peer: string) => ({
  type: 'membership.joined',
  peer,
  peerIncarnation: 1,
  store: `s${peer}`,
  host: '127.0.0.1',
  port: 6000,
});
const manyPeers = Array.from({ length: 20 }, (_, k) => receive(joinedEvent(`n${k}`)));
const clusterFormed = receive({ type: 'genesis.formed', group: 'g' });
const ownTerm = ({ term: own }: Context): number[] => [Number(own) || 1];

export const detector: EventDomain = {
  starts: { 'a node': self },
  values: {
    term: ownTerm,
    peer: ['a', 'c'],
    incarnation: [1, 0],
    'detector.beat leader': [undefined, 'a'],
    'detector.beat index': [1],
    'detector.beat commit': [1],
    'detector.beat cannotWrite': [undefined, true],
    'detector.beat view': [undefined],
    'election.elected leader': ['b', 'a'],
    'election.elected term': [1, 2],
    'replica.appended matched': [1],
    'replica.appended commit': [1],
    'replica.appended index': [1],
    'replica.configured voters': [voters],
    'replica.configured index': [0],
    'detector.obituary peerIncarnation': [1, 0],
    'membership.joined peerIncarnation': [1, 2],
    'membership.left how': ['goodbye'],
    'detector.ask peer': ['a', 'z'],
  },
  contextsMax: 12,
  openings: [
    [
      clusterFormed,
      receive(joinedEvent('a')),
      receive(messageFrom('a', leaderHeartbeat())),
      ...Array.from({ length: 6 }, () => wait),
    ],
    [
      clusterFormed,
      ...manyPeers,
      receive(joinedEvent('a')),
      receive({ type: 'election.elected', leader: 'b', term: 1 }),
    ],
    [
      clusterFormed,
      ...manyPeers,
      receive(joinedEvent('a')),
      receive({ type: 'replica.configured', voters, index: 0 }),
      receive({ type: 'election.elected', leader: 'a', term: 1 }),
    ],
    [
      receive({ type: 'wire.opened', host: '127.0.0.1', port: 6000, isUnicast: true }),
      clusterFormed,
      receive(joinedEvent('a')),
      receive(joinedEvent('c')),
      receive({ type: 'election.elected', leader: 'a', term: 1 }),
      ...Array.from({ length: 3 }, () => wait),
    ],
  ],
  stallsMs: [4_000],
};

function leaderHeartbeat() {
  return { type: 'detector.beat', term: 1, leader: 'a', store: 'sa', index: 1, commit: 1 };
}
