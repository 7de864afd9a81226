/** Tests that every random district gets a valid plan. */
import { describe, expect, test } from 'vitest';
import { buildPlan } from '../../../../machines/signals/coordination/plan-builder.ts';
import { checkPlan, stageSecondsMin } from '../../../../protocol/district/check-intersection.ts';
import type { Member, State } from '../../../../protocol/district/log/log-commands.ts';
import { seeded } from '../../../transport/seeded-random.ts';
import { anyMembers } from '../../any-intersection.ts';

const stateOf = (members: Member[]): State => ({ voters: [], members });

describe('a random district', () => {
  const plans = Array.from({ length: 1000 }, (_, seed) => {
    const members = anyMembers(seeded(seed));
    return { seed, members, plan: buildPlan(stateOf(members), 'p') };
  });

  test('gets a plan that passes validation', () => {
    for (const { seed, members, plan } of plans) {
      const intersections = members.flatMap(({ intersection }) => intersection ?? []);
      expect({ seed, problems: checkPlan(plan, intersections) }).toEqual({ seed, problems: [] });
      expect(plan.intersections).toHaveLength(intersections.length);
    }
  });

  test('gets splits that add up to the cycle length and respect the minimum of each stage', () => {
    for (const { members, plan } of plans) {
      for (const { id, splits } of plan.intersections) {
        const intersection = members.find((one) => one.intersection?.id === id)?.intersection;
        expect(splits.reduce((sum, { splitS }) => sum + splitS, 0)).toBeCloseTo(plan.cycleS, 6);
        for (const { stage, splitS } of splits) {
          const found = intersection?.stages.find((one) => one.id === stage);
          const leastS = intersection && found ? stageSecondsMin(intersection, found) : Infinity;
          expect(splitS).toBeGreaterThan(leastS - 1e-6);
        }
      }
    }
  });

  test('gets the same plan regardless of the order of its members', () => {
    for (const { members, plan } of plans.slice(0, 100)) {
      expect(buildPlan(stateOf([...members].reverse()), 'p')).toEqual(plan);
    }
  });
});
