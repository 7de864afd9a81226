/**
 * Tests that the stage controller synchronises with a plan and cluster time, keeps its greens
 * within their bounds while doing so, and stays synchronised. Force-offs and offsets follow NTCIP
 * 1202.
 */
import { describe, expect, test } from 'vitest';
import { buildPlan } from '../../../../machines/signals/coordination/plan-builder.ts';
import {
  changeMs,
  minGreenMs,
} from '../../../../machines/signals/intersection-model/stage-sequence.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import type { Plan } from '../../../../protocol/district/plan.ts';
import { seeded } from '../../../transport/seeded-random.ts';
import { anyIntersection } from '../../any-intersection.ts';
import {
  adopt,
  type ControllerRunner,
  greensOf,
  LATE_MS,
  plan,
  ready,
  time,
} from './two-stage-intersection.ts';

/**
 * Returns two totals for a plan: how far its greens fall short of their minimum greens, and how far
 * they exceed them.
 */
const computeSlack = (intersection: Intersection, { splits }: Plan['intersections'][number]) => {
  const stages = splits.flatMap(
    ({ stage }) => intersection.stages.find(({ id }) => id === stage) ?? [],
  );
  const rooms = stages.map((stage, k) => {
    const after = stages[(k + 1) % stages.length] ?? stage;
    const greenMs = (splits[k]?.splitS ?? 0) * 1000 - changeMs(intersection, stage, after);
    return greenMs - minGreenMs(intersection, stage) - LATE_MS;
  });
  const sum = (of: (ms: number) => number) => rooms.reduce((total, ms) => total + of(ms), 0);
  return { lackMs: sum((ms) => Math.max(0, -ms)), roomMs: sum((ms) => Math.max(0, ms)) };
};

describe('with a plan and cluster time', () => {
  /**
   * Runs until the node is synchronised with its plan, and returns the time within the cycle at
   * which stage A turns green.
   */
  const phaseOf = (runner: ControllerRunner, { cycleS }: Plan, offsetMs: number) => {
    runner.pass(15 * 60_000);
    const last = greensOf(runner).findLast(({ stage }) => stage === 'A');
    return ((last?.fromMs ?? 0) + offsetMs) % (cycleS * 1000);
  };

  test.each([
    [0, 0],
    [17, 0],
    [17, 1234],
    [54, 987_654],
    [30, -55_000],
  ])(
    'the controller synchronises with an offset of %d s and cluster time ahead by %d ms',
    (offsetS, offsetMs) => {
      const runner = ready();
      runner.send(adopt(plan(25, 30, offsetS)));
      runner.send(time(offsetMs));
      expect(phaseOf(runner, plan(25, 30), offsetMs)).toBeCloseTo(offsetS * 1000, 3);
      expect(greensOf(runner, runner.nowMs - 60_000)).toMatchObject([{ mode: 'coordinated' }, {}]);
    },
  );

  test('greens stay within their bounds during the transition', () => {
    for (let offsetS = 0; offsetS < 55; offsetS += 3) {
      const runner = ready();
      runner.send(adopt(plan(25, 30, offsetS)));
      runner.send(time(0));
      runner.pass(5 * 60_000);
      for (const { stage, greenMs } of greensOf(runner)) {
        expect(greenMs).toBeGreaterThanOrEqual(stage === 'A' ? 5200 : 8200);
        // Stage A may exceed its maximum green, because the plan assigns it more. Stage B is never
        // extended beyond its maximum green.
        expect(greenMs).toBeLessThanOrEqual(stage === 'A' ? 20_000 + LATE_MS : 30_000);
      }
    }
  });

  test('the controller stays synchronised when cluster time shifts slightly', () => {
    const runner = ready();
    runner.send(adopt(plan(25, 30)));
    for (let k = 0; k < 400; k += 1) {
      runner.send(time(k % 7));
      runner.pass(2000);
      if (k < 200) continue;
      const { greenMs = 0, stage } = greensOf(runner).at(-1) ?? {};
      expect(Math.abs(greenMs - (stage === 'A' ? 20_000 : 25_000))).toBeLessThan(20);
    }
  });

  test('a stage whose split allows only its minimum green is not extended, and the next stage compensates', () => {
    const runner = ready();
    const tight = plan(10, 30);
    runner.send(adopt(tight));
    for (let k = 0; k < 400; k += 1) {
      runner.send(time(k % 3));
      runner.pass(2000);
    }
    const settled = greensOf(runner, runner.nowMs - 300_000);
    expect(settled.length).toBeGreaterThan(10);
    for (const { stage, greenMs, fromMs } of settled) {
      if (stage === 'A') expect(greenMs).toBe(5200);
      if (stage === 'A') expect((fromMs + 10) % 40_000).toBeLessThan(20);
    }
  });

  test('any intersection synchronises with any plan that has enough slack', () => {
    let tried = 0;
    for (let seed = 0; seed < 90; seed += 1) {
      const random = seeded(seed);
      // The default waiting limit would interrupt a plan that omits a signal group.
      const intersection = { ...anyIntersection(random, 'x0'), maxWaitS: 3600 };
      const member = { node: 'n1', store: 's1', intersection, links: [] };
      const computed = buildPlan({ voters: [], members: [member] }, 'p');
      const offsetS = Math.floor(random() * computed.cycleS);
      const [planned] = computed.intersections;
      if (!planned) continue;
      const { lackMs, roomMs } = computeSlack(intersection, planned);
      if (roomMs <= lackMs * 3 + 1000) continue;
      const runner = ready(intersection);
      runner.send(adopt({ ...computed, intersections: [{ ...planned, offsetS }] }));
      runner.send(time(random() * 1e6));
      runner.pass(computed.cycleS * 1000 * 25);
      const first = greensOf(runner).findLast(({ stage }) => stage === planned.splits[0]?.stage);
      const offsetMs = runner.snapshot.context.offsetMs ?? 0;
      const cycleMs = computed.cycleS * 1000;
      const phaseMs = ((first?.fromMs ?? 0) + offsetMs - offsetS * 1000 + cycleMs / 2) % cycleMs;
      const errorMs = Math.abs(phaseMs - cycleMs / 2);
      expect({ seed, isInStep: errorMs <= lackMs + 1 }).toEqual({ seed, isInStep: true });
      tried += 1;
    }
    expect(tried).toBeGreaterThan(30);
  });

  test('a new plan takes effect from the next stage decision', () => {
    const runner = ready();
    runner.send(adopt(plan(25, 30)));
    runner.send(time(0));
    runner.pass(300_000);
    runner.send(adopt(plan(15, 45, 7)));
    expect(phaseOf(runner, plan(15, 45), 0)).toBeCloseTo(7000, 3);
  });

  test('the controller also loads the plan from a snapshot', () => {
    const runner = ready();
    const state = { voters: [], members: [], plan: plan(25, 30) };
    runner.send({ type: 'replica.restored', index: 9, term: 1, state });
    runner.pass(20_000);
    expect(greensOf(runner)).toMatchObject([{ mode: 'fixed', greenMs: 20_000 }]);
  });
});
