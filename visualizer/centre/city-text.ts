/** Formats ages and timestamps for the control centre's web UI. */

const UNITS = [
  [86_400, 'days'],
  [3_600, 'h'],
  [60, 'min'],
] as const;

/** Formats an age, such as `12 s`, `5 min`, `3 h` or `2 days`. */
export const formatAge = (ms: number): string => {
  const seconds = Math.round(ms / 1000);
  const unit = UNITS.find(([length]) => seconds >= 2 * length);
  return unit ? `${Math.floor(seconds / unit[0])} ${unit[1]}` : `${seconds} s`;
};

/** Formats a timestamp as local time, and includes the date if it is not today. */
export const formatTimestamp = (ms: number, nowMs: number): string => {
  const [date, now] = [new Date(ms), new Date(nowMs)];
  const time = date.toLocaleTimeString('en-GB');
  if (date.toDateString() === now.toDateString()) return time;
  return `${date.toLocaleDateString('en-GB', { day: 'numeric', month: 'short' })}, ${time}`;
};
