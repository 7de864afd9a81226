/** Puts the changes of a history entry into an engineer's terms, one value a row and splits by phase. */

import {
  isManualPlan,
  isPlanReleased,
  planNameOf,
} from '../../../machines/district/commands/plan-ids.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { SettingChange } from '../../../protocol/district/log/agreed-plans.ts';
import type { Change } from '../../../protocol/district/log/history.ts';
import { formatStoredText } from '../../../protocol/district/log/order-text.ts';
import type { PlanSetting } from '../../../protocol/district/log/plan-settings.ts';
import { formatList } from '../../../protocol/list-text.ts';
import { listDifferences } from '../operator/plan-differences.ts';

export interface ChangeRow {
  /** Empty if the value belongs to the whole district. */
  readonly intersections: readonly string[];
  readonly plan?: string;
  /** Such as `phase 4`, `offset` or `NS.amberS`. */
  readonly field: string;
  /** Null where there was no value. Times are in seconds. */
  readonly from: unknown;
  readonly to: unknown;
}

type Descriptions = ReadonlyMap<string, Intersection>;
type ChangeOfSetting = Extract<Change, { kind: PlanSetting['kind'] }>;

const toSetting = (change: ChangeOfSetting, side: 'from' | 'to'): PlanSetting => {
  const withValue = <T>(value: T | undefined) => value !== undefined && { value };
  if (change.kind === 'schedule') return { kind: 'schedule', ...withValue(change[side]) };
  if (change.kind === 'cycle')
    return { kind: 'cycle', plan: change.plan, ...withValue(change[side]) };
  const { kind, plan = '', intersection } = change;
  return { kind, plan, intersection, ...withValue(change[side]) };
};

export const toSettingChange = (change: ChangeOfSetting): SettingChange => ({
  before: toSetting(change, 'from'),
  after: toSetting(change, 'to'),
});

const formatRunning = (plan: { readonly id: string }): string => {
  if (isPlanReleased(plan)) return 'automatic';
  return `${planNameOf(plan)}${isManualPlan(plan) ? ' (manual)' : ''}`;
};

const describeRunning = ({ from, to }: Extract<Change, { kind: 'running' }>): ChangeRow[] => {
  const compare = (field: string, read: (plan: NonNullable<typeof to>) => unknown) => {
    const [was, is] = [from, to].map((plan) => (plan ? read(plan) : null));
    return was === is ? [] : [{ intersections: [], field, from: was, to: is }];
  };
  return [
    ...compare('running plan', formatRunning),
    ...compare('cycle', ({ cycleS }) => cycleS || 'free'),
  ];
};

const readValue = (value: unknown = null) =>
  typeof value === 'string' ? formatStoredText(value) : value;

const describeChange = (change: Change, descriptions: Descriptions): ChangeRow[] => {
  if (change.kind === 'running') return describeRunning(change);
  if (change.kind === 'value') {
    const { intersections = [], name, from, to } = change;
    const field = name.replace(/^groups\./, '');
    return [{ intersections, field, from: readValue(from), to: readValue(to) }];
  }
  return listDifferences([toSettingChange(change)], descriptions).map(
    ({ intersection, plan, field, from = null, to = null }) => ({
      intersections: intersection === undefined ? [] : [intersection],
      ...(plan && { plan }),
      field,
      from,
      to,
    }),
  );
};

/** The splits of an intersection that `descriptions` lacks, such as a retired one, are by stage. */
export const describeChanges = (
  changes: readonly Change[],
  descriptions: Descriptions,
): ChangeRow[] => changes.flatMap((change) => describeChange(change, descriptions));

const NAMES_MAX = 8;

const formatValue = (value: unknown): string => {
  if (value === null) return 'none';
  return typeof value === 'string' ? value : JSON.stringify(value);
};

/** Returns a line for each place and plan, such as `x1, plan AM: phase 2: 30 → 25; phase 4: 50 → 55`. */
export const formatChangeRows = (rows: readonly ChangeRow[]): string[] => {
  const formatPlace = ({ intersections, plan }: ChangeRow) =>
    [formatList(intersections, NAMES_MAX), plan && `plan ${plan}`].filter(Boolean).join(', ');
  return [...Map.groupBy(rows, formatPlace)].map(([place, own]) => {
    const values = own.map(
      ({ field, from, to }) => `${field}: ${formatValue(from)} → ${formatValue(to)}`,
    );
    return `${place && `${place}: `}${values.join('; ')}`;
  });
};

/** An entry may change every signal of eight plans. */
const LINES_MAX = 20;

/** Like `formatChangeRows`, but with a limited number of lines. */
export const summariseChangeRows = (rows: readonly ChangeRow[]): string[] => {
  const lines = formatChangeRows(rows);
  const omitted = lines.length - LINES_MAX;
  const rest = `and ${omitted} more, which the history of each intersection lists`;
  return [...lines.slice(0, LINES_MAX), ...(omitted > 0 ? [rest] : [])];
};
