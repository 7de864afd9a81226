/**
 * Finds the columns of a table under the names that agencies, databases and tools use. Case, spaces
 * and punctuation are ignored, so `Event ID` matches `event_id`.
 */
import { plain } from '../../../protocol/csv-line.ts';

/** The aliases of each column. The column's canonical name is always accepted as well. */
export type Names<Column extends string> = Readonly<Record<Column, readonly string[]>>;

/** Returns the index of each column in the header. Missing columns are omitted. */
export const findColumns = <Column extends string>(
  header: readonly string[],
  names: Names<Column>,
): Partial<Record<Column, number>> => {
  const given = header.map(plain);
  const found: Partial<Record<Column, number>> = {};
  for (const [column, accepted] of Object.entries(names) as [Column, readonly string[]][]) {
    // The canonical name takes precedence, followed by the aliases in their listed order.
    const place = [column, ...accepted].map((name) => given.indexOf(plain(name)));
    const first = place.find((index) => index >= 0);
    if (first !== undefined) found[column] = first;
  }
  return found;
};
