/**
 * The time that a clock at the intersection shows. Logs have that and no offset to UTC, because
 * engineers compare signals by the time of day.
 */

/** Offsets change at full quarters of an hour. In milliseconds. */
const QUARTER_MS = 15 * 60_000;

/**
 * Returns a function from milliseconds since the Unix epoch to what the clock shows, in milliseconds
 * since 1970 there. The time zone is that of the host, if none is given.
 */
export const wallClockIn = (timeZone?: string): ((at: number) => number) => {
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
    const begin = Math.floor(at / QUARTER_MS) * QUARTER_MS;
    if (begin !== quarter) {
      const parts = new Map(format.formatToParts(begin).map(({ type, value }) => [type, +value]));
      const [year, month, day, hour, minute] = (
        ['year', 'month', 'day', 'hour', 'minute'] as const
      ).map((type) => parts.get(type) ?? 0) as [number, number, number, number, number];
      offsetMs = Date.UTC(year, month - 1, day, hour, minute) - begin;
      quarter = begin;
    }
    return at + offsetMs;
  };
};
