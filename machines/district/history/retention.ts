/**
 * Numbers the entries of the history, and decides which it keeps. Each category has a limit of its
 * own, so an entry only ever displaces older ones of the same category.
 *
 * All replicas must compute the same state. A district therefore keeps the single limit of the
 * previous release, and its short entries, until every member is upgraded.
 */

import { HISTORY_MAX } from '../../../protocol/cluster/audit.ts';
import { isVacant } from '../../../protocol/cluster/roster.ts';
import { omit } from '../../../protocol/collections.ts';
import type { HistoryEntry } from '../../../protocol/district/log/history.ts';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import { PLAN_SET_FEATURE } from '../../../protocol/district/log/plan-settings.ts';
import { memoise } from '../../../protocol/memoise.ts';

/** How many entries of each category are kept, unless they exceed the size of their JSON. */
export const HISTORY_LIMITS = {
  description: { count: 1000, chars: 2_000_000 },
  planEdit: { count: 1000, chars: 2_000_000 },
  manualPlan: { count: 500, chars: 1_000_000 },
  automatic: { count: 200, chars: 250_000 },
  other: { count: HISTORY_MAX, chars: Infinity },
} as const;
type Category = keyof typeof HISTORY_LIMITS;

const CATEGORIES = new Map<string, Category>([
  ['district.admit', 'description'],
  ['district.dismiss', 'description'],
  ['plans.edit', 'planEdit'],
  ['plans.load', 'planEdit'],
  ['timetable.set', 'planEdit'],
  ['plan.adopt', 'manualPlan'],
]);

const categoryOf = ({ kind, isAutomatic }: HistoryEntry): Category =>
  isAutomatic ? 'automatic' : (CATEGORIES.get(kind) ?? 'other');

export const measureChars = memoise((value: object) => JSON.stringify(value).length);

/** True once all members have been upgraded. A member that joins later does not end that. */
export const hasDetailedHistory = ({ historyCount, members }: State): boolean => {
  if (historyCount !== undefined) return true;
  const present = members.filter((member) => !isVacant(member));
  return (
    present.length > 0 && present.every(({ features }) => features?.includes(PLAN_SET_FEATURE.name))
  );
};

/** The newest entry of a category stays, whatever its size. */
const selectKept = (entries: readonly HistoryEntry[]): HistoryEntry[] => {
  const totals = new Map<Category, { count: number; chars: number }>();
  const isKept = (entry: HistoryEntry) => {
    const category = categoryOf(entry);
    const total = totals.get(category) ?? { count: 0, chars: 0 };
    totals.set(category, total);
    total.count += 1;
    total.chars += measureChars(entry);
    const { count, chars } = HISTORY_LIMITS[category];
    return total.count === 1 || (total.count <= count && total.chars <= chars);
  };
  return entries.toReversed().filter(isKept).reverse();
};

/** Stores a history, oldest entry first. An entry without a number gets the next one. */
export const withHistory = (state: State, entries: readonly HistoryEntry[]): State => {
  if (!hasDetailedHistory(state)) return { ...state, history: entries.slice(-HISTORY_MAX) };
  // Numbers from before the first count are those of other clusters.
  const isFirst = state.historyCount === undefined;
  let historyCount = state.historyCount ?? 0;
  const kept = selectKept(entries).map((entry) =>
    isFirst || entry.number === undefined ? { ...entry, number: ++historyCount } : entry,
  );
  const earlierHistory = kept.slice(0, -HISTORY_MAX);
  return {
    ...omit(state, ['earlierHistory']),
    ...(earlierHistory.length > 0 && { earlierHistory }),
    history: kept.slice(-HISTORY_MAX),
    historyCount,
  };
};
