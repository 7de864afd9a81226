/** Formats the counts, lists and times in messages about logs and detector tables. */
import { formatList } from '../../protocol/list-text.ts';

const ITEMS_SHOWN_MAX = 8;

/** Lists the first few distinct items, followed by the number of the others. */
export const formatDistinct = (items: Iterable<string>): string =>
  formatList([...new Set(items)], ITEMS_SHOWN_MAX);

/** Formats a count with its noun, such as `1 row` or `1,200 rows`. */
export const formatCount = (count: number, noun: string): string =>
  `${`${count}`.replace(/\B(?=(\d{3})+$)/g, ',')} ${noun}${count === 1 ? '' : 's'}`;

/** Formats a local time as `2024-05-13 15:00:00`. */
export const formatTime = (at: number): string =>
  new Date(at).toISOString().slice(0, 19).replace('T', ' ');
