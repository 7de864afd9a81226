/** Tests that broken links between followers are reported, and lower the promised tolerance. */
import { expect, test } from 'vitest';
import { listSeeds, sized } from '../size.ts';
import { expectPromisedTolerance, startDistrict } from './fault-tolerance.ts';

test.each([
  [3, 'tcp', 1],
  [3, 'udp', 1],
  [3, 'reject', 1],
  [5, 'udp', 2],
  [18, 'udp', 3],
] as const)(
  'among %i nodes, a fault (%s) between two followers costs one of %i failures, and nothing else',
  async (count, fault, tolerated) => {
    const { town, ids, leader, followers, readStatus } = await startDistrict(count);
    const [from = '', to = ''] = followers;
    const healthy = await readStatus();
    expect(healthy).toMatchObject({ failuresTolerated: tolerated, alarms: [] });
    const departures: unknown[] = [];
    for (const id of ids)
      town.node(id).watch((event) => event.type === 'membership.left' && departures.push(event));

    if (fault === 'reject') town.network.reject(from, to);
    else town.network.block(from, to, fault);
    await town.advance(40_000);
    const { term } = healthy;
    expect(await readStatus()).toMatchObject({ leader, term, failuresTolerated: tolerated - 1 });
    expect(town.alarms(to)).toEqual(['nodeUnreachable']);
    expect(ids.filter((id) => id !== from && id !== to).flatMap(town.alarms)).toEqual([]);
    expect(departures).toEqual([]);

    town.network.heal();
    await town.advance(3_000);
    expect(await readStatus()).toMatchObject({ failuresTolerated: tolerated, alarms: [] });
  },
);

// The first three seeds block only links between followers, and the last also one of the leader.
test.each([
  [3, 0],
  [3, 54],
  [5, 58],
  [5, 1],
  ...[3, 4, 5].flatMap((count) =>
    listSeeds(100, sized(0, 30)).map((seed): [number, number] => [count, seed]),
  ),
])('%i nodes survive the promised failures with the blocked links of seed %i', (count, seed) =>
  expectPromisedTolerance(count, seed),
);
