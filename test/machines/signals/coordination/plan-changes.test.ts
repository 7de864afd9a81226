/**
 * Tests operator changes to a plan: the requested values are applied, the other splits fill the
 * rest of the cycle, and the result is valid.
 */
import { describe, expect, test } from 'vitest';
import { buildPlan } from '../../../../machines/signals/coordination/plan-builder.ts';
import { applyPlanChanges } from '../../../../machines/signals/coordination/plan-changes.ts';
import { checkPlan, stageSecondsMin } from '../../../../protocol/district/check-intersection.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import type { Member } from '../../../../protocol/district/log/log-commands.ts';
import type { Plan } from '../../../../protocol/district/plan.ts';
import { seeded } from '../../../transport/seeded-random.ts';
import { anyIntersection } from '../../any-intersection.ts';
import { crossroads } from '../signal-control/two-stage-intersection.ts';

const NOTHING = { offsets: [], splits: [] };
const junction: Intersection = { ...crossroads, id: 'x1', node: 'n1' };
const [first, second] = junction.stages.map(({ id }) => id) as [string, string];
const plan = (a: number, b: number, offsetS = 50): Plan => {
  const splits = [
    { stage: first, splitS: a },
    { stage: second, splitS: b },
  ];
  return { id: 'rush', cycleS: a + b, intersections: [{ id: 'x1', offsetS, splits }] };
};
const splitsOf = ({ intersections: [one] }: Plan) => one?.splits.map(({ splitS }) => splitS);

describe('a modified plan', () => {
  test('uses the requested split and gives the rest of the cycle to the other stages', () => {
    const splits = [{ intersection: 'x1', stage: first, splitS: 25 }];
    const changed = applyPlanChanges(plan(40, 30), { offsets: [], splits }, [junction]);
    expect(splitsOf(changed)).toEqual([25, 45]);
    expect(changed.cycleS).toBe(70);
  });

  test('distributes the time above the minimums in the same proportions in a new cycle, and wraps the offset', () => {
    const minimums = junction.stages.map((stage) => stageSecondsMin(junction, stage));
    const [leastA = 0, leastB = 0] = minimums;
    const before = plan(leastA + 20, leastB + 10, 25);
    const changed = applyPlanChanges(before, { ...NOTHING, cycleS: leastA + leastB + 15 }, [
      junction,
    ]);
    expect(splitsOf(changed)).toEqual([leastA + 10, leastB + 5]);
    const short = applyPlanChanges(plan(40, 30, 65), { ...NOTHING, cycleS: 60 }, [junction]);
    expect(short.intersections[0]?.offsetS).toBe(5);
  });

  test('gets a new id with each change', () => {
    const next = (current: Plan) => applyPlanChanges(current, NOTHING, [junction]);
    const once = next(plan(40, 30));
    expect([once.id, next(once).id]).toEqual(['rush+1', 'rush+2']);
    expect(next({ ...plan(40, 30), id: 'measured.t3.2' }).id).toBe('measured+1');
    expect(next({ ...plan(40, 30), id: 't3.2' }).id).toBe('plan+1');
    const long = next({ ...plan(40, 30), id: 'x'.repeat(64) });
    expect([long.id.length, long.id.slice(-3)]).toEqual([64, 'x+1']);
  });

  test('fails validation if the cycle has no room for the minimum splits', () => {
    const splits = [{ intersection: 'x1', stage: first, splitS: 68 }];
    const changed = applyPlanChanges(plan(40, 30), { offsets: [], splits }, [junction]);
    expect(checkPlan(changed, [junction])).toMatchObject([
      { path: ['intersections', 0, 'splits', 1, 'splitS'] },
    ]);
  });

  test('is valid at any intersection if the cycle is long enough', () => {
    for (let seed = 1; seed <= 200; seed += 1) {
      const random = seeded(seed);
      const intersection = anyIntersection(random, 'x1', 'n1');
      const member: Member = { node: 'n1', store: 's1', links: [], intersection };
      const before = buildPlan({ voters: [], members: [member] }, 'any');
      const cycleS = before.cycleS + Math.round(random() * 100);
      const changed = applyPlanChanges(before, { ...NOTHING, cycleS }, [intersection]);
      expect({ seed, problems: checkPlan(changed, [intersection]) }).toEqual({
        seed,
        problems: [],
      });
    }
  });
});
