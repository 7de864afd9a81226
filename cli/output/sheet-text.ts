/** Formats the timing sheet of `greenwave plan`, for the terminal and as CSV. */
import { removeControlCharacters } from '../../protocol/cluster/audit.ts';
import type { SheetCell } from '../../protocol/district/phase-settings.ts';
import { listSheetBlocks } from '../../runtime/district/timing-sheet/sheet-blocks.ts';
import type { TimingSheet } from '../../runtime/district/timing-sheet/timing-sheet.ts';
import { formatTable } from '../../runtime/io/fitted-table.ts';
import { formatSheet } from './row-text.ts';

const formatCells = (table: readonly SheetCell[][]): string => {
  const [head = [], ...rows] = table.map((row) =>
    row.map((cell) => removeControlCharacters(`${cell ?? '–'}`)),
  );
  return formatTable(head, rows, { frameless: { indent: 2, gap: 2 } });
};

export const formatTimingSheet = (sheet: TimingSheet): string =>
  listSheetBlocks(sheet)
    .flatMap(({ title, tables, notes }) => [
      removeControlCharacters(title),
      ...tables.map(formatCells),
      ...(notes.length > 0 ? [notes.map(removeControlCharacters).join('\n')] : []),
    ])
    .join('\n\n');

/** As in `controller-sheet.csv`, an empty row follows each block. */
export const formatTimingSheetCsv = (sheet: TimingSheet): string =>
  formatSheet(
    listSheetBlocks(sheet).flatMap(({ title, tables, notes }) => [
      [title],
      ...tables.flat(),
      ...notes.map((note) => ['Note', note]),
      [],
    ]),
  );
