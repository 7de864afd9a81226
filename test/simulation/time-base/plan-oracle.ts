/**
 * Says when a green should end. It knows only the district file and the true time, and shares no
 * code with the nodes.
 */
import type { ConfiguredPlan } from '../../../protocol/district/plan.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { CHANGE_S } from './town.ts';

export interface GreenEnd {
  readonly intersection: string;
  readonly group: string;
  /** The true Unix time. */
  readonly atMs: number;
}

const formats = new Map<string, Intl.DateTimeFormat>();

/** Returns the time on a clock in the zone, such as `07:30:15`. */
export const readClock = (timeZone: string, unixMs: number): string => {
  const format =
    formats.get(timeZone) ?? new Intl.DateTimeFormat('en-GB', { timeZone, timeStyle: 'medium' });
  formats.set(timeZone, format);
  return format.format(unixMs);
};

export const findDuePlan = (
  { plans, timeZone = 'UTC' }: District,
  unixMs: number,
): ConfiguredPlan => {
  const time = readClock(timeZone, unixMs).slice(0, 5);
  const isDue = ({ hours }: ConfiguredPlan) =>
    hours &&
    (hours.from < hours.to
      ? time >= hours.from && time < hours.to
      : time >= hours.from || time < hours.to);
  return plans.find(isDue) ?? (plans[0] as ConfiguredPlan);
};

export const wrap = (seconds: number, cycleS: number): number =>
  seconds - Math.round(seconds / cycleS) * cycleS;

/** Returns how much later than its force-off in `plan` a green ended, counted from midnight. */
export const computeLatenessS = (
  { timeZone = 'UTC' }: District,
  { cycleS, intersections }: ConfiguredPlan,
  { intersection, group, atMs }: GreenEnd,
): number => {
  const [hour = 0, minute = 0, second = 0] = readClock(timeZone, atMs).split(':').map(Number);
  const sinceMidnightS = hour * 3600 + minute * 60 + second + (atMs % 1000) / 1000;
  const offsetS = intersections.find(({ id }) => id === intersection)?.offsetS ?? Number.NaN;
  const forceOffS = offsetS + (group === 'NS' ? cycleS / 2 : cycleS) - CHANGE_S;
  return wrap(sinceMidnightS - forceOffS, cycleS);
};
