/**
 * Converts Unix time to local time at the intersection. Logs use local time without a UTC offset,
 * because engineers compare signals by time of day.
 */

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
  const format = new Intl.DateTimeFormat('en', {
    ...(timeZone !== undefined && { timeZone }),
    year: 'numeric',
    month: 'numeric',
    day: 'numeric',
    hour: 'numeric',
    minute: 'numeric',
    hourCycle: 'h23',
  });
  let quarter = Number.NaN;
  let offsetMs = 0;
  return (at) => {
    const quarterStart = Math.floor(at / QUARTER_MS) * QUARTER_MS;
    if (quarterStart !== quarter) {
      const parts = new Map(
        format.formatToParts(quarterStart).map(({ type, value }) => [type, +value]),
      );
      const [year, month, day, hour, minute] = (
        ['year', 'month', 'day', 'hour', 'minute'] as const
      ).map((type) => parts.get(type) ?? 0) as [number, number, number, number, number];
      offsetMs = Date.UTC(year, month - 1, day, hour, minute) - quarterStart;
      quarter = quarterStart;
    }
    return at + offsetMs;
  };
};
