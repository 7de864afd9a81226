/** Tests that the heartbeat plans of a cluster's nodes fit together in every topology. */
import { describe, expect, test } from 'vitest';
import {
  type PlanInput,
  planHeartbeats,
} from '../../../../machines/cluster/membership/heartbeat-plan.ts';
import {
  entryOf,
  type Ring,
  withEntry,
} from '../../../../machines/cluster/membership/monitor-ring.ts';
import { lan } from '../../../../protocol/cluster/timing.ts';

const listIds = (count: number) => Array.from({ length: count }, (_, k) => `n${k + 1}`);

const plan = (id: string, ids: readonly string[], input: Partial<PlanInput>) =>
  planHeartbeats({
    id,
    timing: lan(),
    leader: 'n1',
    ring: [id, ...ids].reduce<Ring>((ring, node) => withEntry(ring, entryOf(node, 1)), []),
    ...input,
  });

describe.each([
  ['16 nodes on multicast', 16, {}, 'mesh'],
  ['2 nodes with seed peers', 2, { isUnicast: true }, 'star'],
  ['16 nodes with seed peers', 16, { isUnicast: true }, 'star'],
  ['seed peers without a leader', 5, { isUnicast: true, leader: null }, 'mesh'],
  ['17 nodes on multicast', 17, {}, 'ring'],
  ['17 nodes with seed peers', 17, { isUnicast: true }, 'ring'],
] as const)('%s', (_, count, input, topology) => {
  const ids = listIds(count);
  const plans = ids.map((id) => ({ id, ...plan(id, ids, input) }));

  test(`form a ${topology}, also for an observer`, () => {
    const observer = plan('watch', ids, { ...input, isObserver: true });
    expect(new Set([...plans, observer].map((one) => one.topology))).toEqual(new Set([topology]));
  });

  test('a node monitors only peers that send it heartbeats', () => {
    const observer = { id: 'watch', ...plan('watch', ids, { ...input, isObserver: true }) };
    for (const { id, monitored } of [...plans, observer]) {
      const senders = plans.filter(({ monitors }) => monitors?.includes(id) ?? true);
      expect(senders.map((one) => one.id)).toEqual(expect.arrayContaining([...monitored.keys()]));
    }
  });

  test('every node learns of each failure, by itself or from a monitor that reports it', () => {
    for (const failed of ids) {
      const others = plans.filter(({ id }) => id !== failed);
      const isReported = others.some(
        ({ monitored, reported }) => monitored.has(failed) && reported.includes(failed),
      );
      expect(isReported || others.every(({ monitored }) => monitored.has(failed))).toBe(true);
    }
  });
});
