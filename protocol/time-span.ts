/** Parses and formats durations for operators. */

const UNIT_MS = { ms: 1, s: 1000, m: 60_000, min: 60_000, h: 3_600_000, d: 86_400_000 } as const;

export type TimeUnit = keyof typeof UNIT_MS;

const isTimeUnit = (text: string): text is TimeUnit => Object.hasOwn(UNIT_MS, text);

/**
 * Parses a duration such as `500ms`, `90s`, `2m`, `1.5h` or `3d`. The result and a bare number are
 * in `unit`. Returns NaN for anything else, which fails the caller's range check.
 */
export const parseDuration = (text: string, unit: TimeUnit): number => {
  const [, digits, suffix = ''] = /^([\d.]+) ?([a-z]+)$/.exec(text.trim()) ?? [];
  if (!isTimeUnit(suffix)) return text.trim() === '' ? Number.NaN : Number(text);
  // Without rounding, 1.1h would be 3960.0000000000005 s.
  return Number(((Number(digits) * UNIT_MS[suffix]) / UNIT_MS[unit]).toPrecision(15));
};

const UNITS = [
  ['d', 86_400_000],
  ['h', 3_600_000],
  ['min', 60_000],
] as const;

/** Formats a duration in its largest unit with at most one decimal, such as `90 s` or `2.5 h`. */
export const formatTimeSpan = (ms: number): string => {
  const [unit, unitMs] = UNITS.find(([, size]) => ms >= 2 * size || ms === size) ?? ['s', 1000];
  return `${Math.round((ms / unitMs) * 10) / 10} ${unit}`;
};

/** Formats the offset of a clock, such as `2 h ahead of` or `40 s behind`. */
export const formatClockOffset = (ms: number): string =>
  `${formatTimeSpan(Math.round(Math.abs(ms) / 1000) * 1000)} ${ms > 0 ? 'ahead of' : 'behind'}`;

/** Formats a time in seconds without trailing zeros, such as `3 s` or `3.5 s`. */
export const formatSeconds = (seconds: number, decimalsMax = 1): string =>
  `${Number(seconds.toFixed(decimalsMax))} s`;
