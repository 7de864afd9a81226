/**
 * Selects the comparisons of the corridor table, for its text and its targets.
 *
 * A street is overloaded if its existing timing does not serve its counts, as `findUnservedCounts`
 * judges it over all seeds. Such a street stays in the table, marked, but counts towards no mean. The
 * rule looks only at SUMO's own runs, so no result of Greenwave can decide which streets count.
 */
import { computeMean } from '../../../studies/comparison/statistics.ts';
import { type Comparison, compareRows, estimateChange, isBaseline } from './comparison.ts';
import { CORRIDORS, type Corridor, GRID } from './networks.ts';
import type { Row } from './results.ts';

/** With fewer streets that are not overloaded, further ones must be listed. */
export const COUNTED_CORRIDORS_MIN = 8;

export const listMeasuredCorridors = (rows: readonly Row[]): Corridor[] =>
  CORRIDORS.filter(({ name }) => rows.some(({ network }) => network === name));

/** Throws if the results lack the row. */
const findRow = (rows: readonly Row[], { name }: Corridor, control: string): Row => {
  const row = rows.find((one) => one.network === name && one.control === control);
  if (!row) throw new Error(`The results lack the control ${control} on ${name}`);
  return row;
};

const isOverloaded = (rows: readonly Row[], corridor: Corridor): boolean =>
  findRow(rows, corridor, 'Existing').unservedCounts !== undefined;

const listCountedCorridors = (rows: readonly Row[]): Corridor[] =>
  listMeasuredCorridors(rows).filter((corridor) => !isOverloaded(rows, corridor));

export const compareControls = (
  rows: readonly Row[],
  { before, after }: Readonly<Record<'before' | 'after', string>>,
): Comparison<Corridor>[] =>
  listMeasuredCorridors(rows).map((network) => ({
    network,
    before: findRow(rows, network, before),
    after: findRow(rows, network, after),
  }));

/** Like `compareControls`, without the overloaded streets. */
export const compareCounted: typeof compareControls = (rows, controls) =>
  compareControls(rows, controls).filter(({ network }) => !isOverloaded(rows, network));

/**
 * Returns the mean change in delay of the table on `retime`, over the streets that count in
 * `corridorRows`. A street that keeps its timing has no change. Returns undefined if a street is
 * missing from `rows`.
 */
export const averageRetimingChange = (
  rows: readonly Row[],
  corridorRows: readonly Row[],
): number | undefined => {
  const own = listCountedCorridors(corridorRows).map((one) => compareRows(rows, [one]).at(-1));
  const changes = own.flatMap((one) =>
    !one ? [] : isBaseline(one) ? 0 : estimateChange(one, 'delayS').mean,
  );
  return own.length > 0 && changes.length === own.length ? computeMean(changes) : undefined;
};

/** The comparisons of a street table that count towards its means: no grid, family or overloaded street. */
export const selectCountedStreets = (changes: readonly Comparison[]): Comparison[] =>
  changes.filter(
    ({ network, before }) =>
      network.kind === 'corridor' && network.name !== GRID.name && !before.unservedCounts,
  );
