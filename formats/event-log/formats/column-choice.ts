/**
 * Chooses the columns of a table. Names alone are not enough: `EventId` is the event code in one
 * export, and a row number beside `EventCode` in another. If several names fit, the content of the
 * first rows decides. If that fits equally well, the more specific name wins, with a warning.
 */
import { normaliseName } from '../../csv/column-names.ts';
import { formatDistinct } from '../message-text.ts';
import { formatCell, quote } from './cells.ts';
import { type Cells, findColumns, type RowBatch, type TableSpec } from './table.ts';

/** Rates how well the first values of a column fit its purpose. Higher is better. */
export type Rating = (values: Cells, name: string) => number;

export interface ColumnChoice<Column extends string> {
  /** The index of each column. Missing columns are omitted. */
  readonly indexes: Partial<Record<Column, number>>;
  readonly warnings: readonly string[];
}

export const chooseColumns = <Column extends string>(
  { header, rows }: Pick<RowBatch, 'header' | 'rows'>,
  { names }: TableSpec<Column>,
  ratings: Readonly<Record<Column, Rating>>,
): ColumnChoice<Column> => {
  const indexes: Partial<Record<Column, number>> = {};
  const warnings: string[] = [];
  for (const column of Object.keys(names) as Column[]) {
    const candidates = findColumns(header, names[column]).map((index, _, all) => {
      const [name = '', values] = [header[index], rows.map((row) => row[index])];
      return { index, name, values, rating: all.length > 1 ? ratings[column](values, name) : 0 };
    });
    const [best, ...others] = candidates.sort((one, other) => other.rating - one.rating);
    if (!best) continue;
    indexes[column] = best.index;
    const rival = others.find(
      ({ rating, values }) =>
        rating === best.rating &&
        values.some((value, k) => formatCell(value) !== formatCell(best.values[k])),
    );
    if (!rival) continue;
    warnings.push(
      `both ${quote(best.name)} and ${quote(rival.name)} could be the ${column}; ` +
        `using column ${best.index + 1}, ${quote(best.name)}; rename it if that is wrong`,
    );
  }
  return { indexes, warnings };
};

/** Describes the columns that were read under another name, and those that were ignored. */
export const describeColumns = (
  header: readonly string[],
  indexes: Readonly<Partial<Record<string, number>>>,
): string[] => {
  const renamed = Object.entries(indexes).flatMap(([column, index = 0]) => {
    const name = header[index] ?? '';
    return normaliseName(name) === normaliseName(column) ? [] : [`${quote(name)} as ${column}`];
  });
  const used = new Set(Object.values(indexes));
  const ignored = header.filter((name, index) => !used.has(index) && name.trim() !== '');
  return [
    ...(renamed.length > 0 ? [renamed.join(', ')] : []),
    ...(ignored.length > 0 ? [`ignored ${formatDistinct(ignored.map(quote))}`] : []),
  ];
};

/** True if more than half of the values pass the test. A few bad rows must not change a choice. */
export const isMostly = (values: Cells, test: (value: unknown) => boolean): boolean =>
  values.filter((value) => test(value)).length > values.length / 2;
