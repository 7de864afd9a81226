/**
 * Event domain of membership: peers, a duplicate node with the same id, and newer incarnations of
 * this node.
 */
import { contractDigest, discoveryDefault } from '../../../protocol/district/timing.ts';
import type { Context, EventDomain } from '../event-domain.ts';
import { hear, messageFrom, self, timing, wait } from './shared-values.ts';

const contract = { timing, discovery: discoveryDefault };
const node = {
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
const group = ({ group: own }: Context) => [own || 'g', ''];
const digest = contractDigest(contract);
const stay = (value: unknown) => [value];
const announced = (from: string, rest: object = {}) =>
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
    ...rest,
  });
const opened = hear({ type: 'wire.opened', host: '127.0.0.1', port: 6000 });
/** Reaches the state in which the node is a settled member of its cluster. */
const settled = [opened, wait, wait, hear({ type: 'genesis.formed', group: 'g' }), wait];
/** A peer declares this incarnation dead. The node responds after a delay. */
const declaredFailed = hear(
  messageFrom('a', {
    type: 'detector.obituary',
    peer: 'b',
    peerIncarnation: 2,
    reason: 'a reason',
  }),
);
/** A challenge from another node that has the same id and has been running for an hour. */
const challengedBySenior = messageFrom('b', {
  type: 'membership.challenge',
  district: 'd',
  store: 'sz',
  presentMs: 3_600_000,
  reply: { host: '127.0.0.1', port: 6000 },
});
const manyPeers = Array.from({ length: 40 }, (_, k) => hear(announced(`n${k}`)));

export const membership: EventDomain = {
  starts: {
    'a node': node,
    'an observer': { ...node, isObserver: true },
    'a node that was superseded too often': { ...node, outbids: 99 },
  },
  values: {
    incarnation: (_, { from }) => (from === 'b' ? [3, 1] : [1, 2]),
    'membership.announce from': ['a', 'c', 'b'],
    'membership.announce store': (_, { from }) => [from === 'b' ? 'sa' : `s${from}`, 'sz'],
    'membership.announce group': group,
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
    'genesis.formed voters': stay(undefined),
  },
  events: [announced('b', { store: 'sz', phase: 'joining' }), challengedBySenior],
  openings: [
    [opened, hear({ type: 'lamps.outlived', by: 3 }), wait, wait],
    [opened, ...manyPeers.slice(0, 34)],
    [...settled, hear(announced('a'))],
    [...settled, hear(announced('a')), hear({ type: 'election.elected', leader: 'a', term: 1 })],
    [
      ...settled,
      hear(announced('a')),
      hear({ type: 'election.elected', leader: 'a', term: 1 }),
      declaredFailed,
    ],
    [...settled, ...manyPeers],
    [...settled, hear({ type: 'lamps.outlived', by: 3 })],
  ],
};
