/** Tests the names and the displayed range of the time-space diagram. */
import { expect, test } from 'vitest';
import { createDistrict } from '../../simulation/district/generated-district.ts';
import { type Corridor, layOutCorridors } from '../../simulation/time-space/corridor.ts';
import { applyLine } from '../../visualizer/model/apply-line.ts';
import { createEmptyView } from '../../visualizer/model/district-view.ts';
import { findMainStreet, nameStops } from '../../visualizer/model/time-space/street-names.ts';
import { computeDisplaySpan } from '../../visualizer/views/time-space/scene.ts';
import { createFreePlan } from '../simulation/time-base/town.ts';

test('the shared street names a corridor, and the cross streets name its intersections', () => {
  const district = createDistrict(4, { shape: 'line' });
  const [corridor] = layOutCorridors(district) as [Corridor];
  const streets = { ...district, names: { x1: 'Mill / 1st', x2: '2nd & Mill', x3: 'Mill' } };
  expect([...nameStops(corridor, streets).values()]).toEqual(['x1 1st', 'x2 2nd', 'x3 Mill', 'x4']);
  expect(findMainStreet(corridor, streets)).toBe('Mill');
  expect(findMainStreet(corridor, district)).toBeUndefined();
});

test('the displayed range has a constant length, and does not begin before the journal', () => {
  const plan = { id: 'p', cycleS: 70, intersections: [] };
  expect(computeDisplaySpan(15_000, 2, plan, 5000)).toEqual({ fromMs: 5000, toMs: 215_000 });
  expect(computeDisplaySpan(200_000, 2, plan, 5000)).toEqual({ fromMs: 60_000, toMs: 270_000 });
});

test('a free plan does not set the displayed range', () => {
  expect(computeDisplaySpan(200_000, 2, createFreePlan(2))).toEqual(
    computeDisplaySpan(200_000, 2, undefined),
  );
});

test('a plan does not set the displayed range if all intersections are under actuated control', () => {
  const intersections = createDistrict(2, { shape: 'line' }).intersections.map((one) => ({
    ...one,
    control: 'actuated' as const,
  }));
  const view = createEmptyView('town', { intersections, links: [] });
  const parts = intersections.map(({ id }) => ({ id, offsetS: 0, splits: [] }));
  const command = {
    kind: 'plan.adopt',
    plan: { id: 'p', cycleS: 90, intersections: parts },
  } as const;
  const event = { type: 'replica.committed', index: 1, term: 1, command } as const;
  applyLine(view, { t: 0, node: 'n1', kind: 'fact', event });
  expect(view.plan?.plan.id).toBe('p');
  expect(computeDisplaySpan(200_000, 2, view.plan?.plan)).toEqual(
    computeDisplaySpan(200_000, 2, undefined),
  );
});
