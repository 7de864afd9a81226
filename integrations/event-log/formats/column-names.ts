/**
 * Finds the columns of a table by the names that agencies, databases and tools give them. Capitals,
 * spaces and signs do not matter: `Event ID` and `event_id` are the same.
 */
import { plain } from '../../../protocol/csv-line.ts';

/** The accepted names of each wanted column. Its own name is one of them. */
export type Names<Column extends string> = Readonly<Record<Column, readonly string[]>>;

/** Where each wanted column stands; those that are missing are left out. */
export const findColumns = <Column extends string>(
  header: readonly string[],
  names: Names<Column>,
): Partial<Record<Column, number>> => {
  const given = header.map(plain);
  const found: Partial<Record<Column, number>> = {};
  for (const [column, accepted] of Object.entries(names) as [Column, readonly string[]][]) {
    // Names that come first are preferred.
    const place = [column, ...accepted].map((name) => given.indexOf(plain(name)));
    const first = place.find((index) => index >= 0);
    if (first !== undefined) found[column] = first;
  }
  return found;
};
