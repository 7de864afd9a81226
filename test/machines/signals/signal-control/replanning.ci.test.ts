/**
 * Randomised plan changes with random intersections, flows, cycles, offsets and adoption times, and
 * late timers. The lamp driver, which enforces minimum greens and clearances independently, must
 * reject no sequence, and the safety checker must find no violation.
 */
import { expect, test } from 'vitest';
import { buildPlan } from '../../../../machines/signals/coordination/plan-builder.ts';
import { checkPlan } from '../../../../protocol/district/check-intersection.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import type { Plan } from '../../../../protocol/district/plan.ts';
import { seeded } from '../../../transport/seeded-random.ts';
import { anyIntersection, type Random } from '../../any-intersection.ts';
import { startLateBench } from '../../late-bench.ts';
import { adopt, time } from './two-stage-intersection.ts';

const SEEDS = 20;
const CHANGES = 20;

/**
 * Builds a plan as the leader would, then randomly changes its cycle length,
 * offset and splits.
 */
const anyPlan = (random: Random, intersection: Intersection): Plan => {
  const state = {
    voters: [],
    members: [{ node: 'n1', store: 's1', intersection, links: [] }],
  };
  const plan = buildPlan(state, 'p');
  const longerS = random() < 0.5 ? Math.floor(60 * random()) : 0;
  const cycleS = plan.cycleS + longerS;
  return {
    id: 'p',
    cycleS,
    intersections: plan.intersections.map(({ id, splits }) => {
      const longest = Math.floor(random() * splits.length);
      return {
        id,
        offsetS: Math.floor(random() * cycleS),
        splits: splits.map(({ stage, splitS }, k) => ({
          stage,
          splitS: k === longest ? splitS + longerS : splitS,
        })),
      };
    }),
  };
};

test('adopting plans at random times violates no minimum green or clearance', () => {
  let greens = 0;
  for (let seed = 0; seed < SEEDS; seed += 1) {
    const random = seeded(seed);
    const intersection = anyIntersection(random);
    const bench = startLateBench(intersection, random);
    bench.connect();
    bench.send(time(1e6 * random()));
    bench.advance(20_000 * random());
    for (let k = 0; k < CHANGES; k += 1) {
      const plan = anyPlan(random, intersection);
      expect({ seed, k, problems: checkPlan(plan, [intersection]) }).toMatchObject({
        problems: [],
      });
      bench.send(adopt(plan));
      if (random() < 0.2) bench.send(time(1e6 * random()));
      bench.advance(40_000 * random() ** 2);
    }
    const { unsafe } = bench.checker.verdict();
    expect({ seed, unsafe, refusals: bench.refusals }).toEqual({ seed, unsafe: [], refusals: [] });
    greens += bench.stages.length;
  }
  expect(greens).toBeGreaterThan(SEEDS * 10);
});
