/** Formats the output of `greenwave history`. */

import { removeControlCharacters } from '../../protocol/cluster/audit.ts';
import { type ChangeRow, formatChangeRows } from '../../runtime/district/history/change-rows.ts';
import type { HistoryItem } from '../../runtime/district/history/history-items.ts';
import { formatTimestamp } from './orders-table.ts';

/** An entry may change every signal of eight plans. `--intersection` and `--json` show the rest. */
const CHANGE_LINES_MAX = 20;

export const formatChanges = (changes: readonly ChangeRow[]): string[] => {
  const lines = formatChangeRows(changes);
  const omitted = lines.length - CHANGE_LINES_MAX;
  return [
    ...lines.slice(0, CHANGE_LINES_MAX),
    ...(omitted > 0 ? [`and ${omitted} more, which history --intersection or --json lists`] : []),
  ].map((line) => `  ${removeControlCharacters(line)}`);
};

const formatItem = (item: HistoryItem, timeZone: string | undefined): string[] => {
  const { number, by, author, text, reason, changes } = item;
  const time = by.atMs === undefined ? null : formatTimestamp(by.atMs, timeZone);
  const heading = [number, time, `${author}: ${removeControlCharacters(text)}`];
  return [
    heading.filter((part) => part !== null).join('  '),
    ...formatChanges(changes),
    ...(reason === null ? [] : [`  reason: ${reason}`]),
  ];
};

export const formatHistory = (
  items: readonly HistoryItem[],
  timeZone: string | undefined,
): string =>
  items.flatMap((item) => formatItem(item, timeZone)).join('\n') || 'No commands are recorded.';
