/**
 * Chooses the peak hour among the counted hours. An hour that few nodes or days have says little
 * about the street, so completeness ranks above traffic.
 */
import { sumOf } from '../../../protocol/arithmetic.ts';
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

/** Lists the hours of each node. Only one node's hours are in memory at a time. */
type NodeHours = readonly (() => readonly HourTotal[])[];

/** If no single day covers the most nodes, each contributes its busiest day at the same time of day. */
export const selectBusiestDay = (nodes: NodeHours): BusiestHour => {
  const sameDay = selectBusiest(nodes, ({ days, minute }) => `${days[0]?.date} ${minute}`);
  const anyDay = selectBusiestMean(nodes);
  return anyDay.peak.length > sameDay.peak.length ? anyDay : sameDay;
};

export const selectBusiestMean = (nodes: NodeHours): BusiestHour =>
  selectBusiest(nodes, ({ minute }) => `${minute}`);

type KeyOf = (hour: HourTotal) => string;

/** The sums over the hours of one candidate. */
interface Score {
  readonly key: string;
  nodes: number;
  typicalNodes: number;
  total: number;
  /** The traffic above that of the peak, at the nodes of the peak. */
  excess: number;
}

const compareCompleteness = (a: Score, b: Score): number =>
  b.nodes - a.nodes || b.typicalNodes - a.typicalNodes;

/** Returns a node's busiest hour for each key. */
const indexBusiest = (hours: readonly HourTotal[], keyOf: KeyOf): Map<string, HourTotal> => {
  const busiest = new Map<string, HourTotal>();
  for (const hour of hours) {
    const key = keyOf(hour);
    if (hour.total > (busiest.get(key)?.total ?? -1)) busiest.set(key, hour);
  }
  return busiest;
};

const scoreCandidates = (nodes: NodeHours, keyOf: KeyOf): Score[] => {
  const scores = new Map<string, Score>();
  for (const listHours of nodes) {
    const hours = listHours();
    const mostDays = hours.reduce((most, { days }) => Math.max(most, days.length), 0);
    for (const [key, { days, total }] of indexBusiest(hours, keyOf)) {
      const score = scores.getOrInsert(key, {
        key,
        nodes: 0,
        typicalNodes: 0,
        total: 0,
        excess: 0,
      });
      score.nodes += 1;
      // A gap on one day must not move the peak, so half of a node's days suffice for its mean.
      if (2 * days.length >= mostDays) score.typicalNodes += 1;
      score.total += total;
    }
  }
  return [...scores.values()];
};

/** Hours with the same key form a candidate, to which each node contributes its busiest. */
const selectBusiest = (nodes: NodeHours, keyOf: KeyOf): BusiestHour => {
  const scores = scoreCandidates(nodes, keyOf);
  const [best] = scores.toSorted((a, b) => compareCompleteness(a, b) || b.total - a.total);
  if (!best) return { peak: [], busier: [] };
  const rivals = scores.filter((score) => compareCompleteness(best, score) < 0);
  const atPeak = nodes.flatMap((listHours) => {
    const busiest = indexBusiest(listHours(), keyOf);
    const hour = busiest.get(best.key);
    if (!hour) return [];
    for (const rival of rivals)
      rival.excess += (busiest.get(rival.key)?.total ?? hour.total) - hour.total;
    return { hour, listHours };
  });
  const [rival] = rivals.filter(({ excess }) => excess > 0).sort((a, b) => b.excess - a.excess);
  return {
    peak: atPeak.map(({ hour }) => hour),
    busier: rival
      ? atPeak.flatMap(({ listHours }) => indexBusiest(listHours(), keyOf).get(rival.key) ?? [])
      : [],
  };
};
