/**
 * Converts the times of a district from SUMO time to the time of the simulated nodes, which start
 * at zero and warm up before the scenario begins. SUMO time is also the time of day for plans.
 */

import { mod } from '../../../protocol/arithmetic.ts';
import type { DistrictFile } from '../../../protocol/district/district.ts';
import type { ConfiguredPlan } from '../../../protocol/district/plan.ts';
import { computeWarmUpS } from './warm-up.ts';

/** A scenario has no date, so it runs as an ordinary working day. */
export const SCENARIO_DAY = 'wed';
const EVERY_DAY = ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'];
const MINUTES_PER_DAY = 1440;

/** Shifts the offsets of programs and plans, and the hours of plans. */
export const alignWithScenario = (
  { timeZone: _zone, holidays: _holidays, ...district }: DistrictFile,
  beginS: number,
): DistrictFile => {
  const shiftS = computeWarmUpS(district.intersections) - beginS;
  const intersections = district.intersections.map((intersection) => ({
    ...intersection,
    programs: (intersection.programs ?? []).map((program) => ({
      ...program,
      offsetS: program.offsetS + shiftS,
    })),
  }));
  const plans = district.plans
    ?.filter(({ hours }) => hours?.days?.includes(SCENARIO_DAY) ?? true)
    .map((plan) => shiftPlan(plan, shiftS));
  return { ...district, intersections, ...(plans && { plans }) };
};

const shiftPlan = ({ hours, ...plan }: ConfiguredPlan, shiftS: number): ConfiguredPlan => ({
  ...plan,
  intersections: plan.intersections.map((one) => ({
    ...one,
    offsetS: mod(one.offsetS + shiftS, one.cycleS ?? plan.cycleS),
  })),
  ...(hours && {
    hours: {
      from: shiftTimeOfDay(hours.from, shiftS),
      to: shiftTimeOfDay(hours.to, shiftS),
      // A plan with days still takes precedence over one without.
      ...(hours.days && { days: EVERY_DAY }),
    },
  }),
});

/** Rounds down, so that a plan that is due when the scenario begins is adopted in the warm-up. */
const shiftTimeOfDay = (time: string, shiftS: number): string => {
  const [hour = 0, minute = 0] = time.split(':').map(Number);
  const shifted = mod(hour * 60 + minute + Math.floor(shiftS / 60), MINUTES_PER_DAY);
  return [Math.floor(shifted / 60), shifted % 60].map((n) => `${n}`.padStart(2, '0')).join(':');
};
