/**
 * Reads a time as SUMO writes it: in seconds, or as days, hours, minutes and seconds between colons
 * (`--human-readable-time`). Anything else is `NaN`.
 */
export const secondsOf = (text: string): number => {
  const [, sign = '', rest = ''] = /^\s*(-?)(.*?)\s*$/s.exec(text) ?? [];
  const weights = [1, 60, 3600, 86_400];
  const seconds = rest
    .split(':')
    .reverse()
    .reduce(
      (sum, part, k) =>
        sum + (part === '' ? Number.NaN : Number(part)) * (weights[k] ?? Number.NaN),
      0,
    );
  return sign === '-' ? -seconds : seconds;
};
