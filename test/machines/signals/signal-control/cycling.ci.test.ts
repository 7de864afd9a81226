/** Every valid intersection cycles, within its waiting limit and the lamp driver's horizon. */
import { describe, expect, test } from 'vitest';
import type { Intersection } from '../../../../protocol/district/district.ts';
import type { Plan } from '../../../../protocol/district/plan.ts';
import {
  findFallbackWarnings,
  findSequenceWarnings,
} from '../../../../protocol/district/sequence-limit.ts';
import { listGreens } from '../../../../simulation/timing-check/rules-oracle.ts';
import { TestBench } from '../../../../simulation/timing-check/test-bench.ts';
import { listSeeds, sized } from '../../../size.ts';
import { runJoinedLight } from './cycling-run.ts';
import { fromStages, vehicles } from './dual-ring.ts';
import { plan } from './two-stage-intersection.ts';

test.each(sized([6, 17, 28, 59, 264], listSeeds(0, 300)))(
  'the generated light of seed %d cycles within its waiting limit',
  (seed) => {
    expect(runJoinedLight(seed).failures).toEqual([]);
  },
);

/** With this seed, a button is pressed after a walk that has begun and ended within a stage change. */
const LOST_CALL_SEED = 2014;

test.each([...listSeeds(0, sized(1, 60)), LOST_CALL_SEED])(
  'the generated light of seed %d keeps its limit while it skips groups and detectors die',
  (seed) => {
    expect(runJoinedLight(seed, { hasDeadDetectors: true }).failures).toEqual([]);
  },
);

const start = (intersection: Intersection, stored: Plan | null = null) => {
  const cabinet = new TestBench(intersection);
  cabinet.startNode({ plan: stored });
  cabinet.connect();
  return cabinet;
};

describe("the lamp driver's horizon", () => {
  const twoStages = (minGreenS: number, rest: Partial<Intersection> = {}) =>
    fromStages(
      [vehicles('A', { minGreenS, maxGreenS: 600 }), vehicles('B')],
      { stages: ['A', 'B'] },
      { control: 'coordinated', maxWaitS: 3600, ...rest },
    );

  test.each([
    ['an intergreen of 154 s', twoStages(5, { intergreensS: { A: { B: 154 } } }), null, 20, 154],
    ['an intergreen of 660 s', twoStages(5, { intergreensS: { A: { B: 660 } } }), null, 20, 660],
    ['a split of 500 s', twoStages(5), plan(500, 20), 496, 4],
    ['a minimum green of 287 s', twoStages(287), null, 287, 4],
  ])('does not shorten or refuse %s', (_, intersection, stored, greenS, intergreenS) => {
    const cabinet = start(intersection, stored);
    cabinet.advance(2_200_000);
    expect([...cabinet.refusals, ...cabinet.faults]).toEqual([]);
    const [, a] = listGreens(cabinet.changes, 'A');
    const [, b] = listGreens(cabinet.changes, 'B');
    expect(((a?.untilMs ?? 0) - (a?.fromMs ?? 0)) / 1000).toBeCloseTo(greenS, 0);
    expect(((b?.fromMs ?? 0) - (a?.untilMs ?? 0)) / 1000).toBeCloseTo(intergreenS, 0);
    expect(findSequenceWarnings(intersection)).toEqual([]);
  });

  test.each([
    [282, 'armed', []],
    [290, undefined, ['intergreenTooLong']],
  ])('does not make an intergreen of %d s look like a failed node', (seconds, fallback, codes) => {
    const intersection = twoStages(5, { intergreensS: { A: { B: seconds } } });
    const cabinet = new TestBench(intersection);
    cabinet.startNode({ hasFallback: true });
    cabinet.connect();
    cabinet.advance(1_000_000);
    expect([...cabinet.refusals, ...cabinet.faults]).toEqual([]);
    expect(listGreens(cabinet.changes, 'B').length).toBeGreaterThanOrEqual(2);
    expect(cabinet.driver.status()).toEqual({ mode: 'steady', fallback });
    expect(findFallbackWarnings(intersection).map(({ code }) => code)).toEqual(codes);
  });

  test('a green that no sequence can hold causes a warning, and the node sends nothing', () => {
    const intersection = twoStages(300);
    expect(findSequenceWarnings(intersection)).toMatchObject([
      { code: 'greenTooLong', path: ['groups', 0, 'minGreenS'] },
    ]);
    const cabinet = start(intersection);
    cabinet.advance(60_000);
    expect([...cabinet.refusals, ...cabinet.stages]).toEqual([]);
  });
});

test('a joined light returns to its waiting limit after a preemption has made every group late', () => {
  const order = ['a', 'e', 'c', 'f', 'd', 'b'];
  const rowOf = (from: number) =>
    order.flatMap((id, to) => (to === from ? [] : [[id, 19 * ((to - from + 6) % 6) - 13]]));
  const groups = [...order].sort().map((id) => vehicles(id, { minGreenS: 13 }));
  const intergreensS = Object.fromEntries(order.map((id, k) => [id, Object.fromEntries(rowOf(k))]));
  const cabinet = start(fromStages(groups, { stages: order }, { intergreensS }));
  for (const [active, forS] of [
    [true, 400],
    [false, 1500],
  ] as const) {
    cabinet.send({ type: 'lamps.input', input: 'preempt', group: 'c', active });
    cabinet.advance(forS * 1000);
  }
  const waitsS = order.flatMap((id) =>
    listGreens(cabinet.changes, id).flatMap(({ untilMs }, k, greens) =>
      untilMs > 400_000 && untilMs < 1_500_000
        ? [((greens[k + 1]?.fromMs ?? Infinity) - untilMs) / 1000]
        : [],
    ),
  );
  expect(waitsS.length).toBeGreaterThan(30);
  expect(Math.max(...waitsS)).toBeLessThanOrEqual(180);
});
