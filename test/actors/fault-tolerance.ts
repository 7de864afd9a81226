/** Compares the tolerance that `status` promises with what a district survives. */
import { expect } from 'vitest';
import type { InboundMessage } from '../../protocol/district/events/event.ts';
import { computeStatus } from '../../runtime/district/operator/district-status.ts';
import { ReceivedStatuses } from '../../runtime/district/operator/received-statuses.ts';
import { createRandom } from '../../simulation/district/random.ts';
import { COMMITTED, darkOrder, FaultyDistrict } from './faulty-district.ts';

/** Starts a district, and returns it with its leader and the voters that follow it. */
export const startDistrict = async (count: number) => {
  const town = new FaultyDistrict(count);
  const ids = Array.from({ length: count }, (_, k) => `n${k + 1}`);
  await town.start(...ids);
  await town.advance(30_000);
  const readStatus = async () => {
    await town.start('watcher');
    const received = new ReceivedStatuses();
    town.node('watcher').watch((event) => received.record(event as unknown as InboundMessage));
    await town.advance(3_000);
    town.node('watcher').survey(1_000, { alarms: true });
    await town.advance(1_000);
    town.kill('watcher');
    const { groups, alarms } = computeStatus(received, town.district);
    return { ...groups.find(({ leader }) => leader !== null), alarms };
  };
  const { leader, voters = [] } = await readStatus();
  const followers = voters.map(({ node }) => node).filter((node) => node !== leader);
  return { town, ids, leader: leader ?? '', followers, readStatus };
};

/**
 * Blocks random links for a minute, in both directions if the seed is even. Then kills as many voters
 * as `status` allows, and expects a leader that commits.
 */
export const expectPromisedTolerance = async (count: number, seed: number): Promise<void> => {
  const { town, ids, readStatus } = await startDistrict(count);
  const random = createRandom(seed, 'links');
  const pickVoters = (status: Awaited<ReturnType<typeof readStatus>>) =>
    (status.voters ?? []).map(({ node }) => node);
  const voters = pickVoters(await readStatus());
  for (let k = 0; k <= seed % 3; k++) {
    const from = random.pick(voters);
    const to = random.pick(voters.filter((node) => node !== from));
    const protocol = random.pick(['tcp', 'udp'] as const);
    town.network.block(from, to, protocol);
    if (seed % 2 === 0) town.network.block(to, from, protocol);
  }
  await town.advance(56_000);
  const status = await readStatus();
  if (!status.leader) return;
  expect(status.failuresTolerated).toBeGreaterThanOrEqual(0);
  const killed = [status.leader].slice(0, status.failuresTolerated);
  while (killed.length < (status.failuresTolerated ?? 0))
    killed.push(random.pick(pickVoters(status).filter((node) => !killed.includes(node))));
  town.kill(...killed);
  await town.advance(30_000);
  const leaders = ids.filter(
    (id) => !killed.includes(id) && town.node(id).getSnapshot('election')?.value === 'leader',
  );
  expect(leaders, `after the loss of ${killed.join(', ')}`).toHaveLength(1);
  // A tolerance of 0 promises no commit, because every link of the leader may be broken already.
  if (killed.length === 0) return;
  const leader = leaders[0] ?? '';
  const order = darkOrder(leader.replace('n', 'x'));
  expect(await town.submit(leader, order, 10_000)).toMatchObject(COMMITTED);
};
