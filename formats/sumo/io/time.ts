/**
 * Parses a SUMO time value: either seconds, or colon-separated days, hours, minutes and seconds
 * (`--human-readable-time`). Returns `NaN` for any other input.
 */
export const parseSumoTime = (text: string): number => {
  if (!text.includes(':')) return text.trim() === '' ? Number.NaN : Number(text);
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
