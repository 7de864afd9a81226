/** Rounds the figures of runs for JSON output. */
import { RISK_MEASURES } from './risk-measures.ts';

/** The fields whose nested numbers are rounded too. */
const BREAKDOWNS = new Set(['classes', 'intersections', 'approaches', 'directions']);

const RECORDS = new Set([
  'endToEnd',
  'riskCounts',
  'existingRiskCounts',
  'riskChanges',
  'worstMovement',
]);

const roundField = (key: string, value: unknown): unknown => {
  if (BREAKDOWNS.has(key) && Array.isArray(value)) return value.map(roundNumbers);
  if ((RECORDS.has(key) || key in RISK_MEASURES) && typeof value === 'object' && value)
    return roundNumbers(value);
  return typeof value === 'number' ? Math.round(value * 100) / 100 : value;
};

/** Rounds all numeric fields to two decimals, because further digits would be noise. */
export const roundNumbers = <T extends object>(figures: T): T =>
  Object.fromEntries(
    Object.entries(figures).map(([key, value]) => [key, roundField(key, value)]),
  ) as T;
