/** Tests that observers influence neither the bootstrap nor elections nor merges. */
import { expect, test } from 'vitest';
import { encode } from '../../protocol/cluster/codec.ts';
import { contractDigest } from '../../protocol/cluster/timing.ts';
import { decode } from '../../protocol/district/events/codec.ts';
import type { BusEvent } from '../../protocol/district/events/event.ts';
import { createObserverNode } from '../../runtime/district/operator/observer-node.ts';
import { COMMITTED, darkOrder, FaultyDistrict, replicaOf } from './faulty-district.ts';

const NODES = ['n1', 'n2', 'n3'];

const createWatch = ({ district, network, clock }: FaultyDistrict) =>
  createObserverNode({
    id: 'watch',
    district,
    transport: network.transport('watch'),
    clock,
    decode,
  });

/** Returns a function that announces an observer as `status` does. */
const openAnnouncer = async (town: FaultyDistrict) => {
  const ignore = () => {};
  const handlers = { heard: ignore, lost: ignore, troubled: ignore };
  const port = await town.network.transport('laptop').open(handlers);
  let counter = 0;
  return (id: string, group = '') => {
    const message = {
      type: 'membership.announce' as const,
      district: town.district.name,
      ...port.address,
      store: 'none',
      phase: 'observer' as const,
      asks: false,
      versions: [1, 1] as [number, number],
      contract: contractDigest({
        timing: town.district.timing,
        discovery: town.district.discovery,
      }),
      ...(group !== '' && { leader: 'n1' }),
      term: 7,
    };
    counter += 1;
    port.sendAll(encode(message, { id, group, incarnation: 1, counter, timestamp: 0 }), false);
  };
};

test('new nodes bootstrap a cluster beside an observer that has outlived its own', async () => {
  const town = new FaultyDistrict(3, 1);
  await town.start('n1');
  await town.advance(3_000);
  const watch = createWatch(town);
  const leaders: string[] = [];
  watch.watch((event) => event.type === 'election.elected' && leaders.push(event.leader));
  watch.start();
  await town.advance(3_000);
  town.kill('n1');
  await town.advance(2_000);
  await town.start('n2', 'n3');
  await town.advance(4_000);
  expect(await town.submit('n3', darkOrder('x3'))).toMatchObject(COMMITTED);

  await town.advance(15_000);
  expect(leaders).toEqual(['n1', 'n2']);
  expect(replicaOf(watch).state.orders).toHaveLength(1);
});

test('an observer follows a sole voter whose store was restored from an old copy', async () => {
  const town = new FaultyDistrict(1);
  const watch = createWatch(town);
  watch.start();
  await town.start('n1');
  await town.advance(4_000);
  const [image, cluster] = [town.copyStore('n1'), town.cluster('n1')];
  await town.submit('n1', darkOrder('x1'));
  await town.advance(500);
  expect(replicaOf(watch).state.orders).toHaveLength(1);
  town.kill('n1');
  town.install('n1', image);
  await town.start('n1');
  await town.advance(5_000);
  expect(town.cluster('n1')).toBe(cluster);
  expect(replicaOf(watch)).toMatchObject({ leader: 'n1', state: town.replica('n1').state });
  expect(replicaOf(watch).state.orders).toBeUndefined();
});

test('nodes neither join nor merge into the cluster that an observer announces', async () => {
  const town = new FaultyDistrict(3);
  const announce = await openAnnouncer(town);
  await town.start(...NODES);
  const requests: string[] = [];
  town.node('n1').watch((event) => {
    if ((event as BusEvent).type === 'merge.ask') requests.push(event.type);
  });
  for (let k = 0; k < 30; k += 1) {
    announce('watch', '9.9.n1.dead');
    await town.advance(200);
  }
  expect(town.cluster('n2')).toMatch(/^1\.3\./);
  expect(requests).toEqual([]);
  expect(await town.submit('n2', darkOrder('x2'))).toMatchObject(COMMITTED);
});

test('an observer that ends at once does not count towards the bootstrap quorum', async () => {
  const town = new FaultyDistrict(1);
  await town.start('n1', 'command');
  await town.advance(100);
  town.kill('command');
  await town.advance(2_000);
  expect(town.replica('n1').leader).toBe('n1');
});

test('an observer of a large cluster does not make a later cluster yield to it', async () => {
  const town = new FaultyDistrict(4, 1);
  // The cluster of n1 will rank higher by its name, so its leader decides which cluster yields.
  await town.start('n2');
  await town.advance(3_000);
  await town.start('n3', 'n4', 'watch');
  await town.advance(3_000);
  const requests: BusEvent[] = [];
  town.network.partition([['n1'], ['n2', 'n3', 'n4', 'watch']]);
  await town.start('n1');
  await town.advance(3_000);
  town.node('n1').watch((event) => requests.push(event));
  town.kill('n2', 'n3', 'n4');
  town.network.partition([]);
  await town.advance(20_000);
  expect(town.cluster('watch')).toBe(town.cluster('n1'));
  expect(requests.filter(({ type }) => type === 'replica.committed')).toEqual([]);
});

test('a node that joins after thousands of status requests is still reachable', async () => {
  const town = new FaultyDistrict(2, 1);
  const announce = await openAnnouncer(town);
  await town.start('n1');
  for (let k = 0; k < 2_100; k += 1) {
    announce(`status-${k}`);
    if (k % 10 === 0) await town.advance(100);
  }
  await town.start('n2');
  await town.advance(3_000);
  expect(await town.submit('n2', darkOrder('x2'))).toMatchObject(COMMITTED);
});
