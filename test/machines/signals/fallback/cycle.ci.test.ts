/** The cycles that nodes compute, judged by the real lamp driver and the safety checker. */

import { existsSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { importUtdf } from '../../../../formats/synchro/import/import-utdf.ts';
import { fallbackCycleOf } from '../../../../machines/signals/fallback/fallback-cycle.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import { withDefaults } from '../../../../protocol/district/resolved-district.ts';
import { readDistrict } from '../../../../runtime/district/files/district-file.ts';
import { externalData } from '../../../external-data.ts';
import { sized } from '../../../size.ts';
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

const TEMPE = externalData('field/tempe/UTDF.csv');

test.skipIf(!existsSync(TEMPE))(
  'every dual-ring controller of Tempe gets a cycle that serves every group',
  () => {
    const { intersections, plans } = withDefaults(
      importUtdf(readFileSync(TEMPE, 'utf8'), { name: 'tempe' }).district,
    );
    const planOf = ({ id }: Intersection) =>
      plans.find((plan) => plan.intersections.some((one) => one.id === id)) ?? null;
    expect(
      intersections
        .slice(0, sized(20, Infinity))
        .flatMap((one) => findProblems(one, planOf(one), 1)),
    ).toEqual([]);
  },
);
