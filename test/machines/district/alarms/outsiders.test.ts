/** Tests which announcements from outside a node's cluster raise `nodeOutsideCluster`. */
import { expect, test } from 'vitest';
import { lan } from '../../../../protocol/cluster/timing.ts';
import type { FactOf } from '../../../../protocol/district/events/event.ts';
import { createWatchedNode } from './watched-node.ts';

type Peer = Partial<FactOf<'membership.sighted'>>;

const setUp = (cluster: string) => {
  const { alarms, see } = createWatchedNode();
  if (cluster !== '') {
    see({ type: 'genesis.formed', group: cluster }, { type: 'election.elected', term: 1 });
    see({ type: 'replica.appended', index: 1, commit: 1, term: 1 });
  }
  const announce = (rounds: number, ...peers: Peer[]) => {
    for (let k = 0; k < rounds; k += 1) {
      const defaults = { peer: 'n2', store: 's', group: 'b', phase: 'member', host: 'h', port: 6 };
      for (const peer of peers) see({ ...defaults, ...peer, type: 'membership.sighted' });
      see(lan().announceMs);
    }
  };
  return { alarms, announce, subjects: () => alarms.standing().map(({ about }) => about) };
};

test.each<[string, string, Peer[], string[]]>([
  ['another cluster', 'a', [{ peer: 'n3', leader: 'n2' }, { leader: 'n2' }], ['n2']],
  ['a peer without a cluster', 'a', [{ group: '' }], ['n2']],
  ['a member of the same cluster', 'a', [{ group: 'a' }], []],
  ['an observer', 'a', [{ group: '', phase: 'observer' }], []],
  ['a retired node', 'a', [{ isRetired: true }], []],
  ['too few nodes for a cluster', '', [{ group: '' }], []],
  ['enough nodes for a cluster', '', [{ group: '' }, { group: '', peer: 'n3' }], ['n2', 'n3']],
])('%s', (_, cluster, peers, expected) => {
  const { announce, subjects } = setUp(cluster);
  announce(2, ...peers);
  expect(subjects()).toEqual([]);
  announce(1, ...peers);
  expect(subjects()).toEqual(expected);
  announce(4);
  expect(subjects()).toEqual([]);
});

test('a second leader is named with its address and port', () => {
  const { alarms, announce } = setUp('a');
  announce(3, { leader: 'n2' });
  expect(alarms.standing()[0]?.reason).toMatch(/^n2 at h:6 is heard, but leads another cluster/);
});

test('the network is not blamed for a merge that is known to be blocked', () => {
  const { alarms, announce } = setUp('a');
  alarms.raise('mergeBlocked', 'refused');
  announce(3, { leader: 'n2' });
  expect(alarms.standing()).toMatchObject([{ alarm: 'mergeBlocked' }]);
});
