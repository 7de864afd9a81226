/** Builds the fallback cycle of every controller of Tempe. */
import { existsSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { importUtdf } from '../../../../formats/synchro/import/import-utdf.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import { withDefaults } from '../../../../protocol/district/resolved-district.ts';
import { externalData } from '../../../external-data.ts';
import { findProblems } from './cycle-problems.ts';

const TEMPE = externalData('field/tempe/UTDF.csv');

test.skipIf(!existsSync(TEMPE))(
  'every dual-ring controller of Tempe gets a cycle that serves every group',
  () => {
    const { intersections, plans } = withDefaults(
      importUtdf(readFileSync(TEMPE, 'utf8'), { name: 'tempe' }).district,
    );
    const planOf = ({ id }: Intersection) =>
      plans.find((plan) => plan.intersections.some((one) => one.id === id)) ?? null;
    expect(intersections.flatMap((one) => findProblems(one, planOf(one), 1))).toEqual([]);
  },
);
