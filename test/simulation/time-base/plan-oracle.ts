/**
 * Says when a green should end. It knows only the district file, the operator's schedule and the true
 * time, and shares no code with the nodes.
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

/** Returns the minute by which a schedule goes. It stands still while the clocks repeat an hour. */
const readScheduleMinute = (timeZone: string, unixMs: number): string => {
  const zoned = Temporal.Instant.fromEpochMilliseconds(Math.floor(unixMs)).toZonedDateTimeISO(
    timeZone,
  );
  const isRepeated = !zoned.equals(zoned.toPlainDateTime().toZonedDateTime(timeZone));
  const change = isRepeated && zoned.add({ milliseconds: 1 }).getTimeZoneTransition('previous');
  return readClock(timeZone, change ? change.epochMilliseconds - 1 : unixMs).slice(0, 5);
};

/** The plans within and outside a daily period. Without one, no plan is due. */
export interface Schedule {
  readonly from: string;
  readonly to: string;
  readonly within: string | undefined;
  readonly outside: string | undefined;
}

/** Returns the plan that is due, or else the first of the file, which is the default plan. */
export const findExpectedPlan = (
  { plans, timeZone = 'UTC' }: District,
  { from, to, within, outside }: Schedule,
  unixMs: number,
): ConfiguredPlan => {
  const time = readScheduleMinute(timeZone, unixMs);
  const isWithin = from < to ? time >= from && time < to : time >= from || time < to;
  const due = isWithin ? within : outside;
  return plans.find(({ id }) => id === due) ?? (plans[0] as ConfiguredPlan);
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
  const { offsetS = Number.NaN, splits = [] } =
    intersections.find(({ id }) => id === intersection) ?? {};
  const forceOffS = offsetS + (group === 'NS' ? (splits[0]?.splitS ?? 0) : cycleS) - CHANGE_S;
  return wrap(sinceMidnightS - forceOffS, cycleS);
};
