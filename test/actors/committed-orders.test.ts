/** Tests which node's log `status` believes about the orders of intersections that it cannot reach. */
import { expect, test } from 'vitest';
import { computeStatus } from '../../runtime/district/operator/district-status.ts';
import { StatusListener } from '../../runtime/district/operator/status-listener.ts';
import { createSurveyRequest } from '../../runtime/district/operator/status-survey.ts';
import { startDistrict } from './fault-tolerance.ts';
import { COMMITTED, darkOrder, type FaultyDistrict } from './faulty-district.ts';

/** Asks as `greenwave status` does, with an announcement. */
const readOrders = async (town: FaultyDistrict) => {
  const listener = new StatusListener(town.district.name, undefined);
  const port = await town.network.transport('status').open(listener);
  listener.sendRequest(port, createSurveyRequest(town.district, port));
  await town.advance(3_000);
  return computeStatus(listener.received, town.district).orders;
};

/** Starts three nodes, and orders the leader's intersection dark. */
const startWithOrder = async () => {
  const { town, leader, followers } = await startDistrict(3);
  const [follower = '', other = ''] = followers;
  const intersection = leader.replace('n', 'x');
  expect(await town.submit(leader, darkOrder(intersection))).toMatchObject(COMMITTED);
  await town.advance(1_000);
  return { town, leader, follower, other, intersection };
};

test('without a majority, the status lists the order of a lost intersection as pending', async () => {
  const { town, leader, other, intersection } = await startWithOrder();
  town.kill(leader, other);
  await town.advance(10_000);
  expect(await readOrders(town)).toMatchObject([
    { intersection, order: 'dark', by: { user: 'crew' }, isPending: true },
  ]);
});

test('the status omits a cancelled order that only a cut-off node still has', async () => {
  const { town, leader, follower, other, intersection } = await startWithOrder();
  for (const peer of [leader, other]) {
    for (const protocol of ['tcp', 'udp'] as const) {
      town.network.block(follower, peer, protocol);
      town.network.block(peer, follower, protocol);
    }
  }
  await town.advance(10_000);
  expect(await town.submit(leader, { kind: 'order.end', intersection })).toMatchObject(COMMITTED);
  expect(town.ordered(follower)).toEqual([intersection]);
  expect(await readOrders(town)).toEqual([]);
});
