/** Tests that commands reach the district, and not the old cluster of a node that it has retired. */
import { expect, test } from 'vitest';
import { toDistrictStore } from '../../actors/district/io/store.ts';
import { buildRetireCommand } from '../../protocol/district/log/roster.ts';
import { buildRecoveredStore } from '../../runtime/district/store/new-cluster.ts';
import { COMMITTED, darkOrder, FaultyDistrict } from './faulty-district.ts';

const RETIRED = { outcome: 'refused', problems: [expect.stringMatching(/^n1 is retired/)] };

/** Stops all nodes, recovers the last one, and retires the others. n1 was the leader. */
const recoverAndRetire = async (count: number) => {
  const town = new FaultyDistrict(count, 1);
  const nodes = town.district.intersections.map(({ node = '' }) => node);
  const survivor = `n${count}`;
  await town.start('n1');
  await town.advance(3_000);
  await town.start(...nodes.slice(1));
  await town.advance(8_000);
  town.kill(...nodes);
  const { store } = town.install(survivor, town.copyStore(survivor));
  const { recovered } = toDistrictStore(store.reopen());
  const { puts } = buildRecoveredStore(recovered, { node: survivor, store: 'recovered' });
  town.install(survivor, { id: 'recovered', values: new Map(puts.map((p) => [p.key, p.value])) });
  await town.start(survivor);
  await town.advance(3_000);
  const retirement = { nodes: nodes.slice(0, -1), intersections: [] };
  const command = buildRetireCommand(town.replica(survivor).state, retirement);
  expect(await town.submit(survivor, command)).toMatchObject(COMMITTED);
  return { town, survivor };
};

test.each([
  ['leads its old cluster', 2],
  ['has no majority', 3],
])('commands go to the district at once beside a retired node that %s', async (_, count) => {
  const { town, survivor } = await recoverAndRetire(count);
  await town.start('n1');
  await town.advance(15_000);
  expect(town.alarms('n1')).toContain('nodeRetired');
  for (let k = 0; k < 6; k += 1) {
    const client = `client-${k}`;
    await town.start(client);
    await town.advance(1_500);
    expect(town.cluster(client)).toBe(town.cluster(survivor));
    expect(await town.submit(client, darkOrder(`x${count}`))).toMatchObject(COMMITTED);
    town.kill(client);
  }
  expect(town.ordered('n1')).toEqual([]);
});

test('a retired node refuses commands, also after a restart, and its observer moves to the district', async () => {
  const { town, survivor } = await recoverAndRetire(2);
  await town.start('n1');
  await town.advance(15_000);
  town.network.partition([['n1', 'gateway'], [survivor]]);
  town.kill('n1');
  await town.start('n1', 'gateway');
  await town.advance(8_000);
  expect(town.replica('gateway').leader).toBe('n1');
  expect(await town.submit('gateway', darkOrder('x2'))).toEqual(RETIRED);
  expect(await town.submit('n1', darkOrder('x2'))).toEqual(RETIRED);
  expect(town.ordered('n1')).toEqual([]);

  town.network.partition([]);
  await town.advance(7_000);
  expect(town.cluster('gateway')).toBe(town.cluster(survivor));
  expect(await town.submit('gateway', darkOrder('x2'))).toMatchObject(COMMITTED);
});
