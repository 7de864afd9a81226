/** Formats measured figures as Markdown. */
import type { Estimate } from '../../studies/comparison/statistics.ts';

/** `plus` is the sign of a number that is still positive after rounding. */
export const formatNumber = (value: number, digits: number, plus = ''): string => {
  const text = Math.abs(value).toFixed(digits);
  if (Number(text) === 0) return text;
  return (value < 0 ? '−' : plus) + text;
};

export const formatEstimate = ({ mean, margin }: Estimate, digits: number, plus = ''): string =>
  formatNumber(mean, digits, plus) + (margin === undefined ? '' : ` ± ${margin.toFixed(digits)}`);

export const formatChangePercent = (change: Estimate, digits = 0): string =>
  `${formatEstimate(change, digits, '+')} %`;

export const formatTable = (
  headings: readonly string[],
  rows: readonly (readonly string[])[],
): string =>
  [
    `| ${headings.join(' | ')} |`,
    `|${'---|'.repeat(headings.length)}`,
    ...rows.map((cells) => `| ${cells.join(' | ')} |`),
  ].join('\n');
