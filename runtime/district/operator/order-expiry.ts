/**
 * Computes when an operator override expires: after a duration, or at a given time in the
 * district's time zone.
 */

import { realClock } from '../../../actors/bus/clock.ts';
import { createLocalTimeConverter } from '../../../actors/district/time/local-time.ts';
import { findClockChange, findZoneMs } from '../../../actors/district/time/schedule-time.ts';
import { CLOCK_TOLERANCE_MS } from '../../../protocol/cluster/time-base.ts';
import { forcedMsMax } from '../../../protocol/district/queries.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { formatClockOffset } from '../../../protocol/time-span.ts';
import { OperatorError } from '../../files/operator-error.ts';
import type { DistrictSession } from './district-session.ts';
import { isForcing, type OrderExpiry, type OrderSpec } from './order-commands.ts';
import { formatTimeOfDay } from './timetable-rows.ts';

const MINUTE_MS = 60_000;
const DAY_MS = 1440 * MINUTE_MS;
/** How long to wait for a report that contains the majority time. */
const CLOCK_TIMEOUT_MS = 3_000;
/** Maximum duration of an operator override, in days. */
export const DAYS_MAX = 366;

/** A local time: the minute of the day, and optionally a date. */
export interface LocalDeadline {
  readonly date: string | undefined;
  readonly minute: number;
}

/**
 * Returns the next occurrence after `nowMs` of the given local time in `timeZone`, in milliseconds
 * since the Unix epoch. Throws if a change to daylight saving time skips that occurrence.
 */
export const findNextOccurrence = (
  { date, minute }: LocalDeadline,
  nowMs: number,
  timeZone: string | undefined,
): number => {
  const localTime = createLocalTimeConverter(timeZone);
  const label = `${date === undefined ? '' : `${date} `}${formatTimeOfDay(minute)}`;
  const dayMs = Date.parse(date ?? localTime(nowMs).date);
  if (dayMs - DAY_MS - nowMs > DAYS_MAX * DAY_MS) {
    throw new OperatorError(`${label} is more than a year in the future`);
  }
  for (const days of date === undefined ? [0, 1] : [0]) {
    const localMs = dayMs + days * DAY_MS + minute * MINUTE_MS;
    const toUtcMs = (nearMs: number) => localMs - findZoneMs(localTime, nearMs);
    // These differ around a clock change. Both occur in a repeated hour, and neither in a skipped one.
    const [beforeMs, afterMs] = [toUtcMs(localMs - DAY_MS), toUtcMs(localMs + DAY_MS)];
    const nextMs = [beforeMs, afterMs].find((ms) => ms > nowMs && toUtcMs(ms) === ms);
    if (nextMs !== undefined) return nextMs;
    const change = findClockChange(localTime, beforeMs);
    if (change && change.atMs > nowMs) {
      const next = formatTimeOfDay(localTime(change.atMs).minute);
      throw new OperatorError(
        `${label} is skipped by a clock change, in which the clocks go forward to ${next}: choose another time, or use --for`,
      );
    }
  }
  throw new OperatorError(`${label} is in the past`);
};

export interface ExpiryOptions {
  readonly for?: number | undefined;
  readonly until?: LocalDeadline;
}

/**
 * Returns the duration of the override in milliseconds, or undefined if it lasts until another
 * operator command ends it.
 */
export const computeOrderDuration = (
  spec: OrderSpec,
  district: District,
  options: ExpiryOptions,
): number | undefined => {
  const nowMs = Date.now();
  const { for: forMs, until } = options;
  if (forMs !== undefined && until !== undefined) {
    throw new OperatorError('--for and --until are mutually exclusive');
  }
  const isEnd = spec.order === 'normal' || (isForcing(spec) && spec.on === undefined);
  if (isEnd && (forMs ?? until) !== undefined) {
    throw new OperatorError('a return to normal control does not expire: omit --for and --until');
  }
  const durationMs =
    forMs ?? (until && findNextOccurrence(until, nowMs, district.timeZone) - nowMs);
  if (isEnd || !isForcing(spec)) return durationMs;
  if (durationMs !== undefined && durationMs > forcedMsMax(district)) {
    const hours = forcedMsMax(district) / 3_600_000;
    throw new OperatorError(
      `a forced value can last at most ${hours} h (forcedHoursMax in the district file)`,
    );
  }
  return durationMs ?? forcedMsMax(district);
};

/** Waits for the leader's report, and then returns `readClockOffsetMs`. */
export const measureClockOffsetMs = async (session: DistrictSession): Promise<number> => {
  const { client, reports } = session;
  await session.waitUntil(() => reports.byNode.has(client.leader() ?? ''), CLOCK_TIMEOUT_MS);
  return readClockOffsetMs(session);
};

/**
 * Returns how far the district's clock is ahead of this computer's, according to the leader or else
 * any node. Returns 0 if no node reports its time.
 */
export const readClockOffsetMs = ({ client, reports: { byNode } }: DistrictSession): number => {
  const { wallMs, at = 0 } = byNode.get(client.leader() ?? '') ?? [...byNode.values()][0] ?? {};
  return wallMs === undefined ? 0 : wallMs + (realClock.now() - at) - Date.now();
};

/**
 * Returns the expiry of an override, given how far the district's clock is ahead of this computer's.
 * If the clocks differ, a duration is still valid, but a time of day is ambiguous and is refused.
 */
export const computeOrderExpiry = (
  forMs: number,
  offsetMs: number,
  { until }: ExpiryOptions,
): { expiry: OrderExpiry; warning?: string } => {
  const nowMs = Date.now();
  if (Math.abs(offsetMs) <= CLOCK_TOLERANCE_MS) {
    // If either clock could be the right one, the later end is the safe one.
    const marginMs = until ? Math.max(0, -Math.round(offsetMs)) : 0;
    return { expiry: { forMs: forMs + marginMs, untilMs: nowMs + forMs } };
  }
  const difference = `the clock of this computer is ${formatClockOffset(-offsetMs)} the clock of the district`;
  if (until) {
    throw new OperatorError(
      `${difference}, so --until is ambiguous: use --for, or correct the clock`,
    );
  }
  const untilMs = Math.max(0, Math.round(nowMs + offsetMs + forMs));
  return {
    expiry: { forMs, untilMs },
    warning: `${difference}. The duration is not affected; times are shown on the district's clock`,
  };
};
