/** Pairs each row of the results with its baseline, seed by seed. */
import {
  computeMean,
  type Estimate,
  estimateChangePercent,
  estimateDifference,
} from '../../../studies/comparison/statistics.ts';
import { GRID, type Network } from './networks.ts';
import type { Figure, Row } from './results.ts';

export interface Comparison<Place extends Network = Network> {
  readonly network: Place;
  /** The baseline, by default the network's first row. */
  readonly before: Row;
  /** The same as `before` in the comparison of the baseline itself. */
  readonly after: Row;
}

/** More teleports in a run indicate a jam. */
export const TELEPORTS_MAX = 2;

/** Returns a comparison for each row of these networks. The rows must be those of one table. */
export const compareRows = <Place extends Network>(
  rows: readonly Row[],
  networks: readonly Place[],
): Comparison<Place>[] =>
  networks.flatMap((network) => {
    const own = rows.filter((row) => row.network === network.name);
    return own.map((after) => ({ network, before: own[0] ?? after, after }));
  });

export const isBaseline = ({ before, after }: Comparison): boolean => before === after;

/** Compares the last row of each network with its first, or with that of the control `baseline`. */
export const listChanges = <Place extends Network>(
  rows: readonly Row[],
  networks: readonly Place[],
  baseline?: string,
): Comparison<Place>[] =>
  networks.flatMap((network) => {
    const own = rows.filter((row) => row.network === network.name);
    const after = own.pop();
    const before = baseline ? own.find(({ control }) => control === baseline) : own[0];
    return before && after ? { network, before, after } : [];
  });

/**
 * The comparisons of a street table that count towards its means: no grid, family or overloaded street.
 * A street is overloaded if its existing timing does not serve its counts. That looks only at SUMO's
 * own runs, so no result of Greenwave can decide which streets count.
 */
export const selectCountedStreets = (changes: readonly Comparison[]): Comparison[] =>
  changes.filter(
    ({ network, before }) =>
      network.kind === 'corridor' && network.name !== GRID.name && !before.unservedCounts,
  );

export const valuesOf = (row: Row, figure: Figure): readonly number[] => row.figures[figure] ?? [];

export const estimateChange = ({ before, after }: Comparison, figure: Figure): Estimate =>
  estimateChangePercent(valuesOf(before, figure), valuesOf(after, figure));

export const computeMeanChange = (changes: readonly Comparison[], figure: Figure): number =>
  computeMean(changes.map((one) => estimateChange(one, figure).mean));

/** Whether the 95 % interval lies above `limit`. */
export const isAbove = ({ mean, margin }: Estimate, limit = 0): boolean =>
  margin !== undefined && mean - margin > limit;

export const rises = ({ before, after }: Comparison, figure: Figure): boolean =>
  isAbove(estimateDifference(valuesOf(before, figure), valuesOf(after, figure)));

export const falls = (one: Comparison, figure: Figure): boolean =>
  rises({ ...one, before: one.after, after: one.before }, figure);

export const countJams = (row: Row): number =>
  valuesOf(row, 'teleports').filter((teleports) => teleports > TELEPORTS_MAX).length;
