/** Formats the output of `greenwave history`. */

import {
  formatAuthor,
  type HistoryEntry,
  readAudit,
  removeControlCharacters,
} from '../../protocol/cluster/audit.ts';
import { formatTable, type TableRow } from '../../runtime/io/fitted-table.ts';
import { formatTimestamp } from './orders-table.ts';

export const formatHistory = (
  history: readonly HistoryEntry[],
  timeZone: string | undefined,
): string => {
  if (history.length === 0) return 'No operator commands are recorded.';
  const head = ['time', 'by', 'command'];
  const rows: TableRow[] = [];
  for (const { text, by } of history) {
    const { atMs } = readAudit(by);
    const time = atMs === undefined ? '' : formatTimestamp(atMs, timeZone);
    rows.push([time, formatAuthor(by), removeControlCharacters(text)]);
  }
  return formatTable(head, rows);
};
