/** Puts the changes of a history entry into an engineer's terms, one value a row and splits by phase. */

import {
  isManualPlan,
  isPlanReleased,
  planNameOf,
} from '../../../machines/district/commands/plan-ids.ts';
import { canonicalJson } from '../../../protocol/digest.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { Change } from '../../../protocol/district/log/history.ts';
import { formatStoredText } from '../../../protocol/district/log/order-text.ts';
import type { Schedule, SignalTiming } from '../../../protocol/district/log/plan-settings.ts';
import { listPhaseSplits } from '../../../protocol/district/phase-splits.ts';
import { formatList } from '../../../protocol/list-text.ts';
import { listScheduleRows } from '../operator/timetable-rows.ts';

export interface ChangeRow {
  /** Empty if the value belongs to the whole district. */
  readonly intersections: readonly string[];
  readonly plan?: string;
  /** Such as `split 4`, `offset` or `NS.amberS`. */
  readonly name: string;
  /** Null where there was no value. Times are in seconds. */
  readonly from: unknown;
  readonly to: unknown;
}

/** Returns the description of an intersection, unless it has been retired. */
export type FindIntersection = (id: string) => Intersection | undefined;

type Values = ReadonlyMap<string, unknown>;

const compareValues = (from: Values, to: Values) =>
  [...new Set([...to.keys(), ...from.keys()])]
    .map((name) => ({ name, from: from.get(name) ?? null, to: to.get(name) ?? null }))
    .filter((one) => canonicalJson(one.from) !== canonicalJson(one.to));

const readTiming = (timing: SignalTiming | undefined, description?: Intersection): Values => {
  if (!timing) return new Map();
  const splits = description
    ? listPhaseSplits(description, timing)
    : timing.splits.map(({ stage, splitS }) => ({ phase: stage, splitS }));
  return new Map<string, unknown>([
    ['cycle', timing.free ? 'free' : timing.cycleS],
    ['offset', timing.offsetS],
    ...splits.map(({ phase, splitS }) => [`split ${phase}`, splitS] as const),
    ['sequence', timing.splits.map(({ stage }) => stage).join(' ')],
    ['coordinated', timing.coordinated?.join(' ')],
    ['fixed force-offs', timing.fixedForceOffs?.join(' ')],
  ]);
};

const readSchedule = ({ plans, timetable, holidays }: Schedule = { plans: [] }): Values => {
  const timed = plans.map((plan) => ({ ...plan, cycleS: 0, intersections: [] }));
  const rows = Map.groupBy(
    listScheduleRows({ plans: timed, timetable }),
    ({ days, time }) => `schedule ${days} ${time}`,
  );
  return new Map<string, unknown>([
    ...[...rows].map(([name, same]) => [name, same.map(({ plan }) => plan).join(', ')] as const),
    ['holidays', holidays?.join(' ')],
    ['plans', plans.map(({ id }) => id).join(', ') || undefined],
  ]);
};

const formatRunning = (plan: { readonly id: string }): string => {
  if (isPlanReleased(plan)) return 'automatic';
  return `${planNameOf(plan)}${isManualPlan(plan) ? ' (manual)' : ''}`;
};

const readRunning = (plan: Extract<Change, { kind: 'running' }>['to']): Values =>
  new Map<string, unknown>(
    plan && [
      ['running plan', formatRunning(plan)],
      ['common cycle', plan.cycleS || 'free'],
    ],
  );

const readValue = (value: unknown = null) =>
  typeof value === 'string' ? formatStoredText(value) : value;

const describeChange = (change: Change, findIntersection: FindIntersection): ChangeRow[] => {
  const place = { intersections: [], ...('plan' in change && { plan: change.plan }) };
  const compare = (from: Values, to: Values, intersections: string[] = []) =>
    compareValues(from, to).map((row) => ({ ...place, intersections, ...row }));
  switch (change.kind) {
    case 'timing': {
      const description = findIntersection(change.intersection);
      const { from, to, intersection } = change;
      return compare(readTiming(from, description), readTiming(to, description), [intersection]);
    }
    case 'cycle':
      return [{ ...place, name: 'common cycle', from: change.from ?? null, to: change.to ?? null }];
    case 'schedule':
      return compare(readSchedule(change.from), readSchedule(change.to));
    case 'running':
      return compare(readRunning(change.from), readRunning(change.to));
    case 'value': {
      const { intersections = [], name, from, to } = change;
      return [
        {
          intersections,
          name: name.replace(/^groups\./, ''),
          from: readValue(from),
          to: readValue(to),
        },
      ];
    }
  }
};

export const describeChanges = (
  changes: readonly Change[],
  findIntersection: FindIntersection,
): ChangeRow[] => changes.flatMap((change) => describeChange(change, findIntersection));

const NAMES_MAX = 8;

const formatValue = (value: unknown): string => {
  if (value === null) return 'none';
  return typeof value === 'string' ? value : JSON.stringify(value);
};

/** Returns a line for each place and plan, such as `x1, plan AM: split 2: 30 → 25; split 4: 50 → 55`. */
export const formatChangeRows = (rows: readonly ChangeRow[]): string[] => {
  const formatPlace = ({ intersections, plan }: ChangeRow) =>
    [formatList(intersections, NAMES_MAX), plan && `plan ${plan}`].filter(Boolean).join(', ');
  return [...Map.groupBy(rows, formatPlace)].map(([place, own]) => {
    const values = own.map(
      ({ name, from, to }) => `${name}: ${formatValue(from)} → ${formatValue(to)}`,
    );
    return `${place && `${place}: `}${values.join('; ')}`;
  });
};
