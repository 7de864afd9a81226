/** How a member of a replicated actor catches up after a restart. */
import { expect, test } from 'vitest';
import { assign, createMachine } from 'xstate';
import { commit } from '../../../runtime/replicated-actor/replicate.ts';
import { startReplicas } from './simulated-replicas.ts';

/** Each entry fills a batch of a retransmission. */
const counter = createMachine({
  context: { count: 0, padding: 'x'.repeat(5000) },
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
    const { cluster, other, ...members } = await startReplicas(counter);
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
