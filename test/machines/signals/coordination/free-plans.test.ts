/** The `free` marks of a plan in the log, and under an operator's changes. */
import { expect, test } from 'vitest';
import {
  applyPlanChanges,
  isIneffectiveCycleChange,
} from '../../../../machines/signals/coordination/plan-changes.ts';
import { checkPlan } from '../../../../protocol/district/check-intersection.ts';
import { createAdoptCommand, planOf } from '../../../../protocol/district/log/free-plans.ts';
import { createFreePlan, createTown } from '../../../simulation/time-base/town.ts';

const night = createFreePlan(2);

test('the log holds a plan without the key `free`, which earlier clients would reject', () => {
  const command = createAdoptCommand(night);
  expect(JSON.stringify(command.plan)).not.toContain('free');
  expect(planOf(command)).toEqual(night);
});

test('marks that an earlier release has kept do not apply to the next plan', () => {
  const { plan, ...kept } = createAdoptCommand(night);
  const next = { ...plan, id: 'day' };
  expect(planOf({ ...kept, plan: next })).toBe(next);
});

test('a changed split of a free intersection changes no other, and neither does the cycle', () => {
  const hours = { from: '07:00', to: '09:00' };
  const { intersections } = createTown({ count: 2, timeZone: 'UTC', hours });
  const splits = [{ intersection: 'x1', stage: 'ew', splitS: 20 }];
  const changed = applyPlanChanges(night, { cycleS: 82, offsets: [], splits }, intersections);
  expect(changed.intersections.map((one) => one.splits.map(({ splitS }) => splitS))).toEqual([
    [29, 20],
    [29, 12],
  ]);
  expect(checkPlan(changed, intersections)).toEqual([]);
});

test.each([
  ['runs free', {}, 'coordinated', true],
  ['runs the common cycle', { free: false }, 'coordinated', false],
  ['runs half of it', { free: false, cycleS: night.cycleS / 2 }, 'coordinated', false],
  ['runs an unrelated cycle', { free: false, cycleS: 57 }, 'coordinated', true],
  ['ignores plans', { free: false }, 'actuated', true],
] as const)(
  'whether a change of cycle is ineffective if the only intersection %s',
  (_, timing, control, expected) => {
    const town = createTown({ count: 1, timeZone: 'UTC', hours: { from: '07:00', to: '09:00' } });
    const intersections = town.intersections.map((one) => ({ ...one, control }));
    const plan = {
      ...night,
      intersections: night.intersections.map((one) => ({ ...one, ...timing })),
    };
    const changes = { cycleS: 80, offsets: [], splits: [] };
    expect(isIneffectiveCycleChange(plan, changes, intersections)).toBe(expected);
    const splits = [{ intersection: 'x1', stage: 'ew', splitS: 20 }];
    expect(isIneffectiveCycleChange(plan, { ...changes, splits }, intersections)).toBe(false);
  },
);
