/**
 * Converts the times of a district from SUMO time to the time of the simulated nodes, which start
 * at zero and warm up before the scenario begins. SUMO time is also the time of day for plans.
 */

import { mod } from '../../protocol/arithmetic.ts';
import { parseMinuteOfDay } from '../../protocol/district/calendar.ts';
import type { DistrictFile } from '../../protocol/district/district.ts';
import type { ConfiguredPlan } from '../../protocol/district/plan.ts';
import {
  restrictTimetable,
  type Switch,
  type Timetable,
} from '../../protocol/district/plan-timetable.ts';
import { findScheduledPlan, resolveSchedule } from '../../protocol/district/schedule.ts';
import { computeWarmUpS } from './warm-up.ts';

/** A scenario has no date, so it runs as an ordinary working day. */
export const SCENARIO_DAY = 'wed';
const EVERY_DAY = ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'];
export const MINUTES_PER_DAY = 1440;

export const createDailyTimetable = (switches: Switch[]): Timetable => ({
  week: EVERY_DAY.map(() => 1),
  tables: [{ number: 1, switches }],
});

/** Shifts the offsets of programs and plans, and the schedule. */
export const alignWithScenario = (
  { timeZone: _zone, holidays: _holidays, ...district }: DistrictFile,
  beginS: number,
): DistrictFile => {
  const ofDay = district.plans?.filter(({ hours }) => hours?.days?.includes(SCENARIO_DAY) ?? true);
  const shiftS = computeWarmUpS({ ...district, plans: ofDay }) - beginS;
  const intersections = district.intersections.map((intersection) => ({
    ...intersection,
    programs: (intersection.programs ?? []).map((program) => ({
      ...program,
      offsetS: program.offsetS + shiftS,
    })),
  }));
  const plans = ofDay?.map((plan) => shiftPlan(plan, shiftS));
  const timetable =
    district.timetable && restrictTimetable(shiftTimetable(district, shiftS), plans ?? []);
  return { ...district, intersections, ...(plans && { plans }), ...(timetable && { timetable }) };
};

/** Repeats the schedule of the scenario's day on every day. */
const shiftTimetable = (district: DistrictFile, shiftS: number): Timetable => {
  const schedule = resolveSchedule(district);
  const days = { today: [SCENARIO_DAY], yesterday: [] };
  const due = Array.from(
    { length: MINUTES_PER_DAY },
    (_, minute) => findScheduledPlan(schedule, minute, days)?.id,
  );
  const minutes = [...due.keys()].filter((minute) => due[minute] !== due.at(minute - 1));
  return createDailyTimetable(
    (minutes.length > 0 ? minutes : [0]).map((minute) => {
      const plan = due[minute];
      return { minute: shiftMinute(minute, shiftS), ...(plan !== undefined && { plan }) };
    }),
  );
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
const shiftMinute = (minute: number, shiftS: number): number =>
  mod(minute + Math.floor(shiftS / 60), MINUTES_PER_DAY);

const shiftTimeOfDay = (time: string, shiftS: number): string => {
  const shifted = shiftMinute(parseMinuteOfDay(time), shiftS);
  return [Math.floor(shifted / 60), shifted % 60].map((n) => `${n}`.padStart(2, '0')).join(':');
};
