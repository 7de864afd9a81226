/** Judges an adjustment by the waits that the sensors have measured before and after it. */

import { sumOf } from '../../../protocol/arithmetic.ts';
import type { TrafficReport } from '../../../protocol/district/events/retiming-job.ts';
import type { Measurement } from '../../../protocol/district/log/adjustments.ts';

/** The measured wait varies by about this factor from one period to the next. */
const WAIT_NOISE_FACTOR = 1.1;

/** Little's law gives the mean wait from the number of waiting vehicles and the flow. */
export const measureTraffic = (reports: readonly TrafficReport[]): Measurement => {
  const perHour = sumOf(reports.flatMap(({ flows }) => flows.map((flow) => flow.perHour)));
  const waiting = sumOf(reports.map((report) => report.waiting ?? 0));
  return { waitS: perHour > 0 ? Math.round((36_000 * waiting) / perHour) / 10 : 0, perHour };
};

/** True if the wait has grown by more than the traffic, and by more than chance explains. */
export const measuresWorse = (before: Measurement, after: Measurement): boolean =>
  after.waitS > WAIT_NOISE_FACTOR * before.waitS * Math.max(1, after.perHour / before.perHour);
