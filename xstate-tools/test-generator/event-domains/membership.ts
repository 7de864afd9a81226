/**
 * Test generator inputs for cluster membership: peers, a duplicate node with the same id, and newer
 * incarnations of this node.
 */
import { INCARNATION_STABLE_MS } from '../../../protocol/cluster/incarnation.ts';
import { contractDigest, discoveryDefault } from '../../../protocol/cluster/timing.ts';
import type { Context, EventDomain } from '../event-domain.ts';
import { messageFrom, receive, self, stall, timing, wait } from './shared-values.ts';

const contract = { timing, discovery: discoveryDefault };
const input = {
  id: 'b',
  incarnation: 2,
  outbids: 0,
  store: 'sb',
  district: 'd',
  contract,
  filed: timing,
  agreed: null,
  versions: [1, 1],
  isObserver: false,
};
const clusterNames = ({ group: own }: Context) => [own || 'g', ''];
const digest = contractDigest(contract);
const only = (value: unknown) => [value];
const announcementFrom = (from: string, overrides: object = {}) =>
  messageFrom(from, {
    type: 'membership.announce',
    district: 'd',
    host: '127.0.0.1',
    port: 6000,
    store: `s${from}`,
    phase: 'member',
    asks: false,
    versions: [1, 1],
    contract: digest,
    term: 1,
    ...overrides,
  });
const transportOpened = receive({ type: 'wire.opened', host: '127.0.0.1', port: 6000 });
/** Events after which the node has finished joining and is a member of its cluster. */
const becomesMember = [
  transportOpened,
  wait,
  wait,
  receive({ type: 'genesis.formed', group: 'g' }),
  wait,
];
/** A peer declares this node's current incarnation dead. The node responds after a delay. */
const declaredFailed = receive(
  messageFrom('a', {
    type: 'detector.obituary',
    peer: 'b',
    peerIncarnation: 2,
    reason: 'a reason',
  }),
);
/**
 * A message from another node that has the same id and has been running for an hour. The message
 * challenges this node's use of the id.
 */
const challengeFromOlderNode = messageFrom('b', {
  type: 'membership.challenge',
  district: 'd',
  store: 'sz',
  presentMs: 3_600_000,
  reply: { host: '127.0.0.1', port: 6000 },
});
const manyPeers = Array.from({ length: 40 }, (_, k) => receive(announcementFrom(`n${k}`)));

export const membership: EventDomain = {
  starts: {
    'a node': input,
    'an observer': { ...input, isObserver: true },
    'a node that was superseded too often': { ...input, outbids: 99 },
  },
  values: {
    incarnation: (_, { from }) => (from === 'b' ? [3, 1] : [1, 2]),
    'membership.announce from': ['a', 'c', 'b'],
    'membership.announce store': (_, { from }) => [from === 'b' ? 'sa' : `s${from}`, 'sz'],
    'membership.announce group': clusterNames,
    'membership.announce phase': ['member', 'joining', 'observer'],
    'membership.announce versions': [
      [1, 1],
      [2, 3],
    ],
    'membership.announce contract': [digest, '0123456789abcdef'],
    'membership.announce former': [undefined],
    'membership.announce alarms': [undefined],
    'membership.announce forecast': [undefined],
    'membership.announce next': [undefined],
    'membership.announce intersection': [undefined],
    'membership.announce leader': [undefined, 'a'],
    'membership.announce term': [1],
    'membership.challenge store': ['sa', 'sz'],
    'membership.challenge presentMs': [undefined],
    'membership.present from': ['b', 'a'],
    'membership.life peer': ['b', 'a'],
    'membership.life announced': [2, 1],
    'membership.life known': [2, 9],
    'membership.contract contract': [contract],
    'membership.compare prints': [Array.from({ length: 16 }, () => 1)],
    'membership.view from': ({ leader }) => [leader ?? 'a', 'c'],
    'membership.view part': Array.from({ length: 16 }, (_, k) => k),
    'membership.view members': [
      [],
      [{ node: 'b', incarnation: 2, store: 'sb', host: 'h', port: 1 }],
    ],
    'detector.beat from': ({ leader }) => [leader ?? 'a', 'c', 'b'],
    'detector.beat view': [undefined, 1],
    'detector.beat leader': [undefined],
    'detector.beat index': [0],
    'detector.beat commit': [0],
    'detector.obituary peer': ['b', 'a'],
    'detector.obituary peerIncarnation': [2, 1],
    'detector.obituary from': ['a'],
    'election.elected leader': ['b', 'a'],
    'election.elected term': [1],
    'lamps.outlived by': [3, 1],
    'holder.outlived by': [3, 1],
    'contract.changed timing': [self.timing, { ...timing, retryMs: 500 }],
    'contract.changed former': [[]],
    'contract.changed next': [undefined],
    'contract.changed changes': [[]],
    'genesis.formed voters': only(undefined),
  },
  events: [announcementFrom('b', { store: 'sz', phase: 'joining' }), challengeFromOlderNode],
  openings: [
    [transportOpened, receive({ type: 'lamps.outlived', by: 3 }), wait, wait],
    [transportOpened, ...manyPeers.slice(0, 34)],
    [...becomesMember, receive(announcementFrom('a'))],
    [
      ...becomesMember,
      receive(announcementFrom('a')),
      receive({ type: 'election.elected', leader: 'a', term: 1 }),
    ],
    [
      ...becomesMember,
      receive(announcementFrom('a')),
      receive({ type: 'election.elected', leader: 'a', term: 1 }),
      declaredFailed,
    ],
    [
      ...becomesMember,
      receive({ type: 'election.elected', leader: 'b', term: 1 }),
      receive({ type: 'node.stopping' }),
    ],
    [...becomesMember, ...manyPeers],
    [...becomesMember, stall(INCARNATION_STABLE_MS), wait],
    [...becomesMember, receive({ type: 'lamps.outlived', by: 3 })],
  ],
};
