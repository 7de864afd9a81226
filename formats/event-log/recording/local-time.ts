/**
 * Converts Unix time to local time at the intersection. Logs use local time without a UTC offset,
 * because engineers compare signals by time of day.
 */
import { createLocalMsConverter } from '../../../actors/district/time/local-time.ts';

/**
 * How long a UTC offset is cached, in milliseconds. Time zones change their offsets only on
 * quarter-hour boundaries.
 */
const QUARTER_MS = 15 * 60_000;

/**
 * Returns a function that converts a Unix timestamp in milliseconds to local time by adding the
 * time zone's UTC offset. The default time zone is the host's.
 */
export const createLocalTimeConverter = (timeZone?: string): ((at: number) => number) => {
  const toLocalMs = createLocalMsConverter(timeZone);
  let quarter = Number.NaN;
  let offsetMs = 0;
  return (at) => {
    const quarterStart = Math.floor(at / QUARTER_MS) * QUARTER_MS;
    if (quarterStart !== quarter) {
      offsetMs = toLocalMs(quarterStart) - quarterStart;
      quarter = quarterStart;
    }
    return at + offsetMs;
  };
};
