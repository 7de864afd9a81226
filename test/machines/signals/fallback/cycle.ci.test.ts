/** The cycles that nodes compute, judged by the real lamp driver and the safety checker. */

import { expect, test } from 'vitest';
import { fallbackCycleOf } from '../../../../machines/signals/fallback/fallback-cycle.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import { readDistrict } from '../../../../runtime/files/district-file.ts';
import { findProblems } from './cycle-problems.ts';

const arterial = readDistrict('districts/arterial.json');

test.each(arterial.intersections)(
  '$id serves every group, with and without a plan',
  (intersection) => {
    for (const plan of [null, ...arterial.plans])
      expect(findProblems(intersection, plan, 5)).toEqual([]);
  },
);

test('the cycle has the length, offset and splits of the plan', () => {
  const cycle = fallbackCycleOf(
    arterial.intersections[0] as Intersection,
    arterial.plans[0] ?? null,
  );
  expect(cycle?.timelines['W-l']).toEqual([
    { lamp: 'red', untilMs: 30_000 },
    { lamp: 'green', untilMs: 38_000 },
    { lamp: 'amber', untilMs: 41_000 },
    { lamp: 'red', untilMs: 70_000 },
  ]);
});
