/**
 * Chooses the peak hour among the counted hours. An hour that few nodes or days have says little
 * about the street, so completeness ranks above traffic.
 */
import { sumOf } from '../../../protocol/arithmetic.ts';
import { groupBy } from '../../../protocol/collections.ts';
import type { CountedHour } from './counted-hours.ts';

/** What the choice needs of an hour. The hours of a year would take gigabytes with their counts. */
export type HourTotal = Pick<CountedHour, 'node' | 'minute' | 'days' | 'total'>;

/** One hour for each of some nodes, all at the same time of day. */
type Candidate = readonly HourTotal[];

export interface BusiestHour {
  /** Empty if no hour was counted. */
  readonly peak: Candidate;
  /** A less complete hour that has more traffic than the peak at its nodes, or else empty. */
  readonly busier: Candidate;
}

export const sumTotals = (hours: Candidate): number => sumOf(hours.map(({ total }) => total));

/** If no single day covers the most nodes, each contributes its busiest day at the same time of day. */
export const selectBusiestDay = (hours: readonly HourTotal[]): BusiestHour => {
  const sameDay = selectBusiest(hours, ({ days, minute }) => `${days[0]?.date} ${minute}`);
  const anyDay = selectBusiest(hours, ({ minute }) => `${minute}`);
  return anyDay.peak.length > sameDay.peak.length ? anyDay : sameDay;
};

export const selectBusiestMean = (means: readonly HourTotal[]): BusiestHour =>
  selectBusiest(means, ({ minute }) => `${minute}`);

/** Hours with the same key form a candidate, to which each node contributes its busiest. */
const selectBusiest = (
  hours: readonly HourTotal[],
  keyOf: (hour: HourTotal) => string,
): BusiestHour => {
  const candidates = [...groupBy(hours, keyOf).values()].map((same) =>
    [...groupBy(same, ({ node }) => node).values()].map((own) =>
      own.reduce((a, b) => (b.total > a.total ? b : a)),
    ),
  );
  const mostDays = new Map<string, number>();
  for (const { node, days } of hours)
    mostDays.set(node, Math.max(days.length, mostDays.get(node) ?? 0));
  // A gap on one day must not move the peak, so half of a node's days suffice for its mean.
  const countTypical = (some: Candidate) =>
    some.filter(({ node, days }) => 2 * days.length >= (mostDays.get(node) ?? 0)).length;
  const compareCompleteness = (a: Candidate, b: Candidate) =>
    b.length - a.length || countTypical(b) - countTypical(a);
  const [peak = []] = candidates.toSorted(
    (a, b) => compareCompleteness(a, b) || sumTotals(b) - sumTotals(a),
  );
  const peakTotals = new Map(peak.map(({ node, total }) => [node, total]));
  const measureExcess = (some: Candidate) =>
    sumOf(some.map(({ node, total }) => total - (peakTotals.get(node) ?? 0)));
  const [busier = []] = candidates
    .filter((one) => compareCompleteness(peak, one) < 0)
    .map((one) => one.filter(({ node }) => peakTotals.has(node)))
    .filter((one) => measureExcess(one) > 0)
    .sort((a, b) => measureExcess(b) - measureExcess(a));
  return { peak, busier };
};
