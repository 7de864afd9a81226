/** Validates the stages and plans of random districts with random flows. */
import { describe, expect, test } from 'vitest';
import { estimateDelayS } from '../../../../machines/signals/coordination/delay-estimate.ts';
import {
  buildPlan,
  selectNeededStages,
  stagesOf,
} from '../../../../machines/signals/coordination/plan-builder.ts';
import { checkPlan, stageSecondsMin } from '../../../../protocol/district/check-intersection.ts';
import type { Stage } from '../../../../protocol/district/district.ts';
import type { State } from '../../../../protocol/district/log/log-commands.ts';
import { greenGroupsOf } from '../../../../protocol/district/queries.ts';
import { seeded } from '../../../transport/seeded-random.ts';
import { anyIntersection, anyMembers } from '../../any-intersection.ts';

const flow = (perHour: number, used = 0) => ({ perHour, used });
const flows = (of: Record<string, number>) =>
  new Map(Object.entries(of).map(([id, perHour]) => [id, flow(perHour)]));

describe('stage selection', () => {
  test('serves every signal group that belongs to a stage', () => {
    for (let seed = 0; seed < 300; seed += 1) {
      const random = seeded(seed);
      const intersection = anyIntersection(random);
      const of = Object.fromEntries(intersection.groups.map(({ id }) => [id, 1500 * random()]));
      const lit = (stages: readonly Stage[]) => new Set(stages.flatMap(greenGroupsOf));
      const green = (stages: readonly Stage[]) => new Set(stages.flatMap((one) => one.green));
      const [all, some] = [stagesOf(intersection), selectNeededStages(intersection, flows(of))];
      expect(lit(some)).toEqual(lit(all));
      expect(green(some)).toEqual(green(all));
    }
  });
});

describe('a random district with random flows', () => {
  const cases = Array.from({ length: 200 }, (_, seed) => {
    const random = seeded(seed);
    const members = anyMembers(random);
    const state: State = { voters: [], members };
    const measured = new Map(
      members.flatMap(({ intersection }) =>
        intersection && random() < 0.8
          ? [
              [
                intersection.id,
                new Map(
                  intersection.groups.map(({ id }) => [
                    id,
                    flow(random() ** 3 * 3000, random() ** 3),
                  ]),
                ),
              ] as const,
            ]
          : [],
      ),
    );
    return { seed, members, state, measured, plan: buildPlan(state, 'p', measured) };
  });

  test('gets a valid plan that respects all minimum greens and intergreen times', () => {
    for (const { seed, members, plan } of cases) {
      const intersections = members.flatMap(({ intersection }) => intersection ?? []);
      expect({ seed, problems: checkPlan(plan, intersections) }).toEqual({ seed, problems: [] });
      for (const { id, splits } of plan.intersections) {
        const intersection = intersections.find((one) => one.id === id);
        for (const { stage, splitS } of splits) {
          const found = intersection?.stages.find((one) => one.id === stage);
          const leastS = intersection && found ? stageSecondsMin(intersection, found) : Infinity;
          expect(splitS).toBeGreaterThan(leastS - 1e-6);
        }
      }
    }
  });

  test('gets the same plan regardless of the order of its members', () => {
    for (const { members, measured, plan } of cases.slice(0, 50)) {
      const state = { voters: [], members: [...members].reverse() };
      expect(buildPlan(state, 'p', measured)).toEqual(plan);
    }
  });

  test('gets a plan with less expected delay than a plan without flows, summed over all districts', () => {
    let [before, after] = [0, 0];
    for (const { state, measured, plan } of cases) {
      before += estimateDelayS(state, buildPlan(state, 'q'), measured) ?? 0;
      after += estimateDelayS(state, plan, measured) ?? 0;
    }
    expect(after).toBeLessThan(before);
  });
});
