/**
 * Signal timing forecasts: the next start and end of green for each signal group. The fields
 * correspond to those of SAE J2735 (SPaT: minEndTime, maxEndTime, likelyTime, confidence) and RSMP
 * status S0025.
 *
 * Times are relative to when the message was sent, because host clocks differ. As in SPaT, they
 * have a resolution of a tenth of a second. Lower bounds are rounded down and upper bounds up, so
 * the bounds still hold after a few milliseconds of network delay.
 */
import { type Static, Type } from '../../schema.ts';

const relativeMs = Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER });

export const expectedChangeSchema = Type.Object({
  earliestMs: relativeMs,
  latestMs: Type.Optional(relativeMs),
  likelyMs: Type.Optional(relativeMs),
  confidence: Type.Optional(Type.Integer({ minimum: 0, maximum: 100 })),
});
/**
 * The forecast time of a signal change, in milliseconds from now. The change occurs between
 * `earliestMs` and `latestMs` unless a preemption, an operator command or a fault intervenes. If
 * `latestMs` is absent, the change may not occur at all. `confidence` is the probability, in
 * percent, that the change occurs within two seconds of `likelyMs`.
 */
export type ExpectedChange = Static<typeof expectedChangeSchema>;

export const groupForecastSchema = Type.Object({
  group: Type.String({ maxLength: 200 }),
  isGreen: Type.Boolean(),
  greenStart: Type.Optional(expectedChangeSchema),
  greenEnd: Type.Optional(expectedChangeSchema),
});
/**
 * The forecast for one signal group. `greenStart` is the next start of green. `greenEnd` is the end
 * of the current green, or of the next green if the signal group is not currently green. A green
 * ends when amber starts. A field is absent if no forecast is available.
 */
export type GroupForecast = Static<typeof groupForecastSchema>;

/**
 * A forecast is displayed as an exact time if its earliest and latest times differ by no more than
 * this tolerance.
 */
const EXACT_RANGE_MS = 1000;

/**
 * Formats the forecast time of a signal change: `9 s` for an exact time, `about 9 s` for the likely
 * time, or `after 9 s` if only the earliest time is available.
 */
export const formatExpectedChange = ({
  earliestMs,
  latestMs,
  likelyMs,
}: ExpectedChange): string => {
  const text = `${Math.round((likelyMs ?? earliestMs) / 1000)} s`;
  if (latestMs !== undefined && latestMs - earliestMs <= EXACT_RANGE_MS) return text;
  return likelyMs === undefined ? `after ${text}` : `about ${text}`;
};
