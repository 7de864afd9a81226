/**
 * Locates the columns of a table by name, and recognises the aliases that agencies, databases and
 * tools use. Case, spaces and punctuation are ignored, so `Event ID` matches `event_id`.
 */
import { normaliseName } from '../../../protocol/csv-line.ts';

/** The aliases of each column. The column's canonical name is always accepted as well. */
export type ColumnAliases<Column extends string> = Readonly<Record<Column, readonly string[]>>;

/** Returns the index of each column in the header. Missing columns are omitted. */
export const findColumns = <Column extends string>(
  header: readonly string[],
  names: ColumnAliases<Column>,
): Partial<Record<Column, number>> => {
  const normalisedHeader = header.map(normaliseName);
  const found: Partial<Record<Column, number>> = {};
  for (const [column, aliases] of Object.entries(names) as [Column, readonly string[]][]) {
    // The canonical name takes precedence, followed by the aliases in their listed order.
    const indexes = [column, ...aliases].map((name) =>
      normalisedHeader.indexOf(normaliseName(name)),
    );
    const first = indexes.find((index) => index >= 0);
    if (first !== undefined) found[column] = first;
  }
  return found;
};
