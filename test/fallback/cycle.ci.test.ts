/** The cycles that nodes compute, judged by the real lamp driver and the safety checker. */
import { existsSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { importUtdf } from '../../integrations/synchro/import-utdf.ts';
import { fallbackCycleOf } from '../../machines/fallback/cycle.ts';
import { isGreen } from '../../protocol/cabinet/lamp.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import type { Plan } from '../../protocol/district/plan.ts';
import { withDefaults } from '../../protocol/district/resolved-district.ts';
import { readDistrict } from '../../runtime/files/district-file.ts';
import { setUpDriver } from '../cabinet/crossing.ts';
import { externalData } from '../external-data.ts';

/** Joins the cycle at evenly spaced positions, plays it twice from each, and lists what went wrong. */
const findProblems = (intersection: Intersection, plan: Plan | null, joins: number): string[] => {
  const { id, node = '', groups } = intersection;
  const cycle = fallbackCycleOf(intersection, plan);
  if (!cycle) return [`${id}: no cycle`];
  return Array.from({ length: joins }, (_, k) => {
    const { driver, clock, checker, reports, lit } = setUpDriver({ intersection });
    const shifted = { ...cycle, originMs: (cycle.cycleMs * k) / joins };
    const { refused } = driver.setFallback(node, { incarnation: 1, counter: 1, cycle: shifted });
    if (refused !== undefined) return [`${id}: ${refused}`];
    while (clock.step(60_000 + 2 * cycle.cycleMs));
    const unserved = groups.filter((group) => !lit.some(({ lamps }) => isGreen(lamps[group.id])));
    return [
      ...reports,
      ...checker.verdict().unsafe.map(({ message }) => message),
      ...unserved.map((group) => `${group.id} is not served`),
    ].map((problem) => `${id}: ${problem}`);
  }).flat();
};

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
  { timeout: 300_000 },
  () => {
    const { intersections, plans } = withDefaults(
      importUtdf(readFileSync(TEMPE, 'utf8'), { name: 'tempe' }).district,
    );
    const planOf = ({ id }: Intersection) =>
      plans.find((plan) => plan.intersections.some((one) => one.id === id)) ?? null;
    expect(intersections.flatMap((one) => findProblems(one, planOf(one), 1))).toEqual([]);
  },
);
