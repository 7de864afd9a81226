/** How a member of a replicated actor catches up after a restart, and what its store holds. */
import { expect, test } from 'vitest';
import { assign, createMachine } from 'xstate';
import { commit } from '../../../runtime/replicated-actor/replicate.ts';
import { startReplicas } from './simulated-replicas.ts';

const createCounter = (paddingChars: number) =>
  createMachine({
    context: { count: 0, padding: 'x'.repeat(paddingChars) },
    on: { add: { actions: assign({ count: ({ context }) => context.count + 1 }) } },
  });

test.each([
  ['follower', 0],
  ['follower', 20],
  ['leader', 0],
  ['leader', 20],
] as const)(
  'a restarted %s that missed %i commits is current a second after it has a leader, and shows no older state',
  async (role, missed) => {
    // Each entry fills a batch of a retransmission.
    const { cluster, other, ...members } = await startReplicas(createCounter(5000));
    const add = async (count: number) => {
      for (let k = 0; k < count; k += 1) await cluster.await(commit(other.actor, { type: 'add' }));
    };
    await add(30);
    cluster.crash(members[role]);
    await cluster.awaitLeader();
    await add(missed);
    const { actor } = cluster.start(members[role].id);
    const shown = new Set<number>();
    actor.subscribe(({ context, replication }) => {
      if (replication.revision > 0) shown.add(context.count);
    });
    await cluster.run(10_000, () => actor.getSnapshot().replication.leader !== null);
    await cluster.run(1000);
    expect([...shown]).toEqual([30 + missed]);
  },
);

test('a state of 100 kB keeps less than 2 MB in each store, and a member catches up from it', async () => {
  const { cluster, leader, follower } = await startReplicas(createCounter(100_000));
  cluster.crash(follower);
  for (let k = 0; k < 40; k += 1) {
    await cluster.await(commit(leader.actor, { type: 'add' }));
    for (const disk of cluster.disks.values())
      expect(JSON.stringify([...disk.copy().content]).length).toBeLessThan(2_000_000);
  }
  const { actor } = cluster.start(follower.id);
  await cluster.run(10_000, () => actor.getSnapshot().replication.leader !== null);
  await cluster.run(1000);
  expect(actor.getSnapshot().context.count).toBe(40);
});
