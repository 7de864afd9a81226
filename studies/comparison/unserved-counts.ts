/**
 * Checks that a baseline carries its counts. If it does not, its queues grow for as long as the run
 * lasts, which exaggerates its delay and any gain against it.
 *
 * The GEH statistic is too weak for this: a shortfall of 12 % of 1,250 vehicles passes it. Comparing
 * the served traffic with the count would also include the randomness of the arrivals. The check
 * therefore counts the vehicles that are still waiting at the end.
 */
import { formatList } from '../../protocol/list-text.ts';
import type { RunFigures } from '../drive/summary/run-figures.ts';
import { computeMean } from './statistics.ts';

/** A movement that leaves too many of its vehicles waiting at the end of a run. */
export interface UnservedCount {
  readonly node: string;
  /** The column of the Synchro file, such as `NBL`. */
  readonly movement: string;
  readonly countedVph: number;
  /** The vehicles that were due but have not passed, as a mean over the runs. */
  readonly unserved: number;
}

/**
 * A shortfall must reach both limits. The share is three minutes of traffic, which is more than one
 * red stores.
 */
export const SHORTFALL_MIN = { share: 0.05, vehicles: 20 };
const MOVEMENTS_SHOWN_MAX = 3;

/** Returns the largest shortfall first. The runs must be those of one scenario and timing. */
export const findUnservedCounts = (
  runs: readonly Pick<RunFigures, 'movements'>[],
): UnservedCount[] => {
  const all = runs.flatMap(({ movements = [] }) => movements);
  return [...Map.groupBy(all, ({ node, movement }) => `${node} ${movement}`).values()]
    .flatMap((own) => {
      const [first] = own;
      if (!first?.countedVph) return [];
      const { node, movement, countedVph } = first;
      const unserved = Math.round(computeMean(own.map((one) => one.unserved)));
      const limit = Math.max(SHORTFALL_MIN.vehicles, SHORTFALL_MIN.share * countedVph);
      return unserved >= limit ? { node, movement, countedVph, unserved } : [];
    })
    .sort((a, b) => b.unserved - a.unserved);
};

/** Returns no sentence if the baseline serves its counts. */
export const describeUnservedCounts = (counts: readonly UnservedCount[] = []): string[] => {
  if (counts.length === 0) return [];
  const shortfalls = counts.map(
    ({ node, movement, countedVph, unserved }) =>
      `${unserved} of ${movement} at ${node} (${Math.round((100 * unserved) / countedVph)} % of its ${countedVph} an hour)`,
  );
  return [
    'The existing timing does not serve its counts in SUMO, so the change in delay is not reliable. ' +
      `Vehicles still waiting at the end: ${formatList(shortfalls, MOVEMENTS_SHOWN_MAX)}.`,
  ];
};
