/** Formats durations and lists of nodes for sentences about the journal. */

/** A longer list names its first items and counts the rest. */
const NAMED_MAX = 7;
const NAMED_IN_SHORT_LIST = 3;

export const formatDelay = (ms: number): string =>
  ms < 1000 ? `${Math.max(0, Math.round(ms))}\u00a0ms` : `${(ms / 1000).toFixed(1)}\u00a0s`;

export const joinWithAnd = (items: readonly string[]): string =>
  new Intl.ListFormat('en-GB').format(items);

export const compareIds = new Intl.Collator('en', { numeric: true }).compare;

/** Lists distinct ids in order, such as `n1, n2 and n4` or `n01, n02, n03 and 40 others`. */
export const formatIds = (ids: readonly string[]): string => {
  const sorted = [...new Set(ids)].sort(compareIds);
  if (sorted.length <= NAMED_MAX) return joinWithAnd(sorted);
  const rest = `${sorted.length - NAMED_IN_SHORT_LIST} others`;
  return joinWithAnd([...sorted.slice(0, NAMED_IN_SHORT_LIST), rest]);
};

/** Lists ids as the subject of a verb, which is given in the singular and in the plural. */
export const formatSubject = (ids: readonly string[], singular: string, plural: string): string =>
  `${formatIds(ids)} ${new Set(ids).size === 1 ? singular : plural}`;
