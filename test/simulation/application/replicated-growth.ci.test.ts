/** Checks that a replicated actor stays the same size. */
import { expect, test } from 'vitest';
import { assign, createMachine } from 'xstate';
import { commit, readCurrent } from '../../../library/cluster.ts';
import { collectGarbage } from '../../collect-garbage.ts';
import { startReplicas } from '../../runtime/replicated-actor/simulated-replicas.ts';
import { sized } from '../../size.ts';

const EVENTS = sized(30_000, 100_000);

test('heap and store are no larger after many events than after 10,000, and a new member catches up', async () => {
  const actions = assign(({ context, event }) => ({ count: context['count'] + 1, event }));
  const { cluster, follower } = await startReplicas(
    createMachine({ context: { count: 0 }, on: { add: { actions } } }),
  );
  const event = { type: 'add', value: 'x'.repeat(256) };
  /** Both sizes rise and fall with each compaction of the log, so this returns their peaks. */
  const measureNext = async (count: number) => {
    const peak = { heap: 0, store: 0 };
    for (let sent = 0; sent < count; sent += 20) {
      await cluster.await(
        Promise.all(Array.from({ length: 20 }, () => commit(follower.actor, event))),
      );
      if (count - sent > 6_000 || sent % 200 !== 0) continue;
      await collectGarbage();
      const disks = [...cluster.disks.values()].map((disk) => [...disk.copy().content]);
      peak.heap = Math.max(peak.heap, process.memoryUsage().heapUsed);
      peak.store = Math.max(peak.store, JSON.stringify(disks).length);
    }
    return peak;
  };
  const [early, late] = [await measureNext(10_000), await measureNext(EVENTS - 10_000)];
  // The numbers have more digits, and more code is compiled. At full size, a leak of 20 bytes an
  // event exceeds this.
  expect(late.store).toBeLessThan(1.05 * early.store);
  expect(late.heap - early.heap).toBeLessThan(1_500_000);
  const { context } = await cluster.await(readCurrent(cluster.start('d').actor));
  expect(context['count']).toBe(EVENTS);
});
