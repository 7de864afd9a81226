/** Variants of the bundled corridor: signals 1 to 4 on Main Street, from west to east. */
import { readFileSync } from 'node:fs';

export const corridor = readFileSync(
  new URL('../../../examples/corridor/UTDF.csv', import.meta.url),
  'utf8',
);

/** Each row, such as `Offset,2,40`, replaces the last row with the same record name and node. */
export const editCorridor = (...rows: readonly string[]): string =>
  rows
    .reduce((lines, row) => {
      const at = lines.findLastIndex((line) => line.startsWith(`${row.split(',', 2)},`));
      if (at < 0) throw new Error(`the corridor has no row for ${row}`);
      return lines.with(at, row);
    }, corridor.split('\n'))
    .join('\n');
