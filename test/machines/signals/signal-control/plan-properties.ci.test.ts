/**
 * Property test of actuated coordination. Generated ring-and-barrier plans run with random calls, and
 * an independent oracle compares the lamps with the timing sheet.
 */
import { expect, test } from 'vitest';
import { checkIntersection, checkPlan } from '../../../../protocol/district/check-intersection.ts';
import {
  findPlanDepartures,
  type PlanRecord,
  type TimingSheet,
} from '../../../../simulation/timing-check/plan-oracle.ts';
import { findBrokenRules } from '../../../../simulation/timing-check/rules-oracle.ts';
import { listSeeds, sized } from '../../../size.ts';
import { seeded } from '../../../transport/seeded-random.ts';
import { drawRingPlan, type ExtraStages } from './random-ring-plan.ts';
import { runRingPlan } from './ring-plan-run.ts';

const SEEDS = sized(10, 100);

/** Finds permissive overlaps beside a red through signal. Conflicts by phase hide most overlaps. */
const findTurnsOnRed = ({ overlaps }: TimingSheet, { changes }: PlanRecord): string[] =>
  changes.flatMap(({ atMs, lamps }) =>
    overlaps
      .filter(
        ({ id }) => lamps[id] === 'greenPermissive' && lamps[id.replace('-r', '-s')] === 'red',
      )
      .map(({ id }) => `${id} is permissive beside a red through signal at ${atMs} ms`),
  );

const findFailures = (seed: number, extra: ExtraStages): string[] => {
  const random = seeded(seed);
  const drawn = drawRingPlan(random, extra);
  const { sheet, intersection, plan } = drawn;
  const { bench, record } = runRingPlan(random, drawn);
  const whole = { id: 'p', cycleS: sheet.cycleMs / 1000, intersections: [plan] };
  return [
    ...[...checkIntersection(intersection), ...checkPlan(whole, [intersection])].map(
      ({ message }) => `invalid file: ${message}`,
    ),
    ...bench.faults,
    ...bench.checker.verdict().unsafe.map(({ message }) => `unsafe: ${message}`),
    ...findBrokenRules(intersection, bench.changes, { toleranceMs: 3, allowsAcceptedTraps: false }),
    ...findPlanDepartures(sheet, record),
    ...(extra === 'phased' ? [] : findTurnsOnRed(sheet, record)),
  ];
};

test.each<ExtraStages>(['rings', 'maximal', 'phased'])(
  'generated plans with %s stages are run as written',
  { timeout: SEEDS * 120_000 },
  (extra) => {
    const failures = listSeeds(0, SEEDS).flatMap((seed) =>
      findFailures(seed, extra)
        .slice(0, 1)
        .map((failure) => `seed ${seed}: ${failure}`),
    );
    expect(failures).toEqual([]);
  },
);
