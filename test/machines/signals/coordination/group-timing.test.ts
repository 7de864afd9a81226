/** Tests that computed and changed plans use the timing rules of each signal group. */
import { describe, expect, test } from 'vitest';
import {
  computeGreenWindows,
  computeStageWindows,
} from '../../../../machines/signals/coordination/green-windows.ts';
import { computeMinSplitsS } from '../../../../machines/signals/coordination/minimum-splits.ts';
import { buildPlan } from '../../../../machines/signals/coordination/plan-builder.ts';
import { applyPlanChanges } from '../../../../machines/signals/coordination/plan-changes.ts';
import { checkPlan } from '../../../../protocol/district/check-intersection.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import type { State } from '../../../../protocol/district/log/log-commands.ts';
import type { IntersectionPlan, Plan } from '../../../../protocol/district/plan.ts';
import { junction } from '../../../protocol/district/junction.ts';

const stateOf = (intersection: Intersection): State => ({
  voters: [],
  members: [{ node: 'n1', store: 's1', links: [], intersection }],
});
const splitsOf = (splits: Record<string, number>) =>
  Object.entries(splits).map(([stage, splitS]) => ({ stage, splitS }));
const planOf = (
  cycleS: number,
  splits: Record<string, number>,
  more: Partial<IntersectionPlan> = {},
): Plan => ({
  id: 'p',
  cycleS,
  intersections: [{ id: 'x', offsetS: 0, splits: splitsOf(splits), ...more }],
});
const NO_CHANGES = { offsets: [], splits: [] };

/** Stage `early` starts the main street and the walk before the turn. */
const overlapping = junction({
  stages: [{ id: 'early', green: ['main', 'walk'] }, ...junction().stages],
});

test('green windows follow the matrix, the leading interval and the pedestrian clearance', () => {
  const intersection = junction(
    { intergreensS: { side: { main: 9, left: 9, walk: 9 } } },
    { walk: { leadingIntervalS: 4 } },
  );
  const windows = computeStageWindows(intersection, splitsOf({ A: 40, B: 30 }));
  const greens = ['main', 'left', 'walk', 'side'].flatMap((id) =>
    computeGreenWindows(windows, id, 70),
  );
  expect(greens).toEqual([
    { fromS: 0, lengthS: 35 },
    { fromS: 4, lengthS: 31 },
    { fromS: 0, lengthS: 29 },
    { fromS: 40, lengthS: 21 },
  ]);
});

test('consecutive stages share a minimum only in files that earlier releases cannot read', () => {
  const sumOf = (intersection: Intersection) =>
    computeMinSplitsS(intersection, intersection.stages).reduce((sum, minS) => sum + minS, 0);
  expect(sumOf(overlapping)).toBe(16 + 16 + 10);
  const stated = { ...overlapping, intergreensS: {} };
  expect(sumOf(stated)).toBe(16 + 10);
  expect(checkPlan(buildPlan(stateOf(stated), 'p'), [stated])).toEqual([]);
});

test('a computed cycle stays within the waiting limit', () => {
  expect(buildPlan(stateOf(junction()), 'p').cycleS).toBeGreaterThan(40);
  expect(buildPlan(stateOf(junction({ maxWaitS: 40 })), 'p').cycleS).toBe(40);
});

describe('an intersection with a half cycle and actuated coordination', () => {
  const settings = { coordinated: ['main'], fixedForceOffs: ['side'] };
  const half = planOf(120, { B: 25, A: 35 }, { ...settings, cycleS: 60, offsetS: 55 });

  test('keeps both when an operator changes the common cycle', () => {
    const changed = applyPlanChanges(half, { ...NO_CHANGES, cycleS: 100 }, [junction()]);
    expect(changed.intersections).toMatchObject([{ ...settings, cycleS: 50, offsetS: 5 }]);
    expect(checkPlan(changed, [junction()])).toEqual([]);
  });

  test('keeps its settings and its stage order in a computed plan', () => {
    const computed = buildPlan(stateOf(junction()), 'q', half);
    const splits = [{ stage: 'B' }, { stage: 'A' }];
    expect(computed.intersections).toMatchObject([{ ...settings, splits }]);
    expect(checkPlan(computed, [junction()])).toEqual([]);
  });
});

test('an own cycle that is unrelated to the common cycle keeps its length', () => {
  const own = planOf(120, { A: 45, B: 25 }, { cycleS: 70 });
  const changed = applyPlanChanges(own, { ...NO_CHANGES, cycleS: 100 }, [junction()]);
  expect(changed.intersections).toEqual(own.intersections);
  expect(buildPlan(stateOf(junction()), 'q', own).intersections[0]?.cycleS).toBe(70);
});

test('a short split keeps its length when the cycle changes', () => {
  const short = planOf(70, { early: 2, A: 38, B: 30 });
  for (const cycleS of [50, 90]) {
    const changed = applyPlanChanges(short, { ...NO_CHANGES, cycleS }, [overlapping]);
    expect(changed.intersections[0]?.splits[0]?.splitS).toBe(2);
    expect(checkPlan(changed, [overlapping])).toEqual([]);
  }
});
