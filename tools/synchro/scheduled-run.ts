/**
 * Runs one imported intersection as a whole simulated node, through the change from its first to its
 * second plan. Unlike the test bench, this includes the timetable, the leader's choice of the plan
 * and the control mode that the import wrote. There are no sensors.
 */
import { checkDistrict } from '../../protocol/district/check-district.ts';
import type { DistrictFile, NumberedIntersection } from '../../protocol/district/district.ts';
import { parseTimetable } from '../../runtime/district/operator/timetable-rows.ts';
import { createSimulation } from '../../simulation/district/simulation.ts';
import type { LampChange } from './lamp-records.ts';
import { type LampRun, RUN_CYCLES } from './timing-comparison.ts';

/** Offsets count from midnight, so the second plan starts then. */
const MIDNIGHT_MS = Date.parse('2027-01-06T00:00:00Z');
const FIRST_PLAN_S = 150;
/** A plan may start a minute late, and the first cycles after it make up for the new offset. */
const TRANSITION_CYCLES = 3;

/** Times count from a whole number of cycles after midnight. */
export const runScheduled = async (
  { name, timing, plans = [] }: DistrictFile,
  intersection: NumberedIntersection,
  cycleS: number,
): Promise<LampRun> => {
  const own = plans.map((plan) => ({
    ...plan,
    intersections: plan.intersections.filter(({ id }) => id === intersection.id),
  }));
  const rows = [`daily 12:00 ${own[0]?.id}`, `daily 00:00 ${own[1]?.id}`];
  const checked = checkDistrict({
    name,
    timing,
    expect: 1,
    timeZone: 'UTC',
    intersections: [intersection],
    plans: own,
    timetable: parseTimetable(rows, { plans: own }),
  });
  if ('problems' in checked)
    return { changes: [], violations: checked.problems.map(({ message }) => message) };
  const startS = FIRST_PLAN_S + TRANSITION_CYCLES * cycleS;
  const changes: LampChange[] = [];
  const simulation = createSimulation({
    seed: 1,
    district: checked.district,
    clocks: { offsetMsMax: 0, driftPpmMax: 0 },
    startWallMs: MIDNIGHT_MS - FIRST_PLAN_S * 1000,
    shown: ({ t, lamps }) => changes.push({ atS: t / 1000 - startS, lamps }),
  });
  simulation.start();
  await simulation.runFor((startS + RUN_CYCLES * cycleS) * 1000);
  return { changes, violations: simulation.violations.map((one) => JSON.stringify(one)) };
};
