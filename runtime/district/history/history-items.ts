/** The history as the CLI and the web UI show it. */

import { describeAdoption } from '../../../machines/district/commands/entry-text.ts';
import {
  type Audit,
  formatAuthor,
  readAudit,
  readReason,
} from '../../../protocol/cluster/audit.ts';
import { type HistoryEntry, listHistory } from '../../../protocol/district/log/history.ts';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import { formatStoredText } from '../../../protocol/district/log/order-text.ts';
import { intersectionsOf } from '../../../protocol/district/log/roster.ts';
import { type ChangeRow, describeChanges } from './change-rows.ts';

export interface HistoryItem {
  /** Null until all nodes are upgraded. */
  readonly number: number | null;
  readonly kind: string;
  readonly text: string;
  readonly by: Audit;
  /** A person with their key, `leader` or `district files`. */
  readonly author: string;
  readonly reason: string | null;
  /** Empty for the whole district, and in an entry of an earlier release. */
  readonly intersections: readonly string[];
  readonly changes: readonly ChangeRow[];
}

export const indexDescriptions = (state: State) =>
  new Map(intersectionsOf(state).map((one) => [one.id, one]));

const nameAuthor = ({ kind, by, isAutomatic }: HistoryEntry): string => {
  if (kind === 'plans.load') return 'district files';
  return isAutomatic || kind === 'merge.conflict' ? 'leader' : formatAuthor(by);
};

const describeEntry = ({ kind, text, changes }: HistoryEntry): string => {
  const plan = changes?.find((one) => one.kind === 'running')?.to;
  return kind === 'plan.adopt' && plan ? describeAdoption(plan) : formatStoredText(text);
};

/** The leader's first timing of a signal replaces none, so it changes nothing. */
const listReplacements = ({ kind, changes = [], isAutomatic }: HistoryEntry) =>
  kind === 'plan.adopt' && isAutomatic ? changes.filter(({ from }) => from !== undefined) : changes;

interface Selection {
  /** Keeps the entries about this intersection or the whole district, and only their values. */
  readonly intersection?: string | undefined;
  readonly last?: number | undefined;
}

/** Lists the entries, oldest first. */
export const listHistoryItems = (
  state: State,
  { intersection, last = Infinity }: Selection = {},
): HistoryItem[] => {
  const descriptions = indexDescriptions(state);
  const isSelected = ({ intersections = [] }: { readonly intersections?: readonly string[] }) =>
    intersection === undefined ||
    intersections.length === 0 ||
    intersections.includes(intersection);
  return listHistory(state)
    .filter(isSelected)
    .slice(-last)
    .map((entry) => ({
      number: state.historyCount === undefined ? null : (entry.number ?? null),
      kind: entry.kind,
      text: describeEntry(entry),
      by: readAudit(entry.by),
      author: nameAuthor(entry),
      reason: readReason(entry.by).reason ?? null,
      intersections: entry.intersections ?? [],
      changes: describeChanges(listReplacements(entry), descriptions).filter(isSelected),
    }));
};
