/** Test generator inputs for the progress check: silent voters and uncommitted entries. */
import type { EventDomain } from '../event-domain.ts';
import { receive, self, voters, wait } from './shared-values.ts';

const peer = { peer: 'a', peerIncarnation: 1, store: 'sa', host: '10.0.0.1', port: 6000 };
const elected = receive({ type: 'election.elected', leader: 'b', term: 1 });
const checks = (count: number) => Array.from({ length: count }, () => wait);

const configured = receive({ type: 'replica.configured', voters, index: 0 });
const joined = receive({ type: 'membership.joined', ...peer });

export const progress: EventDomain = {
  starts: { 'a node': { id: 'b', timing: self.timing } },
  values: {
    'detector.beat term': [1],
    'detector.beat leader': ['b'],
    'detector.beat index': [0],
    'detector.beat commit': [0],
    'detector.beat cannotWrite': [undefined],
    'detector.beat view': [undefined],
    'election.elected leader': ['b', 'a'],
    'replica.configured voters': [voters],
    'replica.configured former': [undefined],
    'replica.appended index': [2],
    'replica.appended hasUnflushed': [undefined, true],
    'replica.appended commit': [0, 1, 2],
    'detector.topologyChanged topology': ['ring'],
    'timekeeper.ask sentMs': [0],
    'timekeeper.ask heard': [undefined],
  },
  openings: [
    [configured, joined, elected, ...checks(9)],
    [configured, joined, ...checks(6)],
    [configured, joined, receive({ type: 'detector.topologyChanged', topology: 'star' }), wait],
    [
      elected,
      receive({ type: 'replica.appended', index: 2, term: 1, matched: 2, commit: 0 }),
      ...checks(9),
    ],
  ],
};
