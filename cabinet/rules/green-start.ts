/**
 * Determines when the lamp driver may switch a signal group to red-amber or green. Every time is
 * measured from the actual lamp changes, so the rules hold even if the lamps lag behind the
 * validated schedule.
 */

import type { Lamp } from '../../protocol/cabinet/lamp.ts';
import { type ConflictTable, isGreen } from './conflict-table.ts';
import { clearanceEndMs, type ShownGroup } from './head-state.ts';
import { type Priority, priorityOf } from './lamp-priority.ts';
import { durationsOf, type TimingRules } from './timing-rules.ts';

/** The start must wait for another lamp change, not for a time. */
const BLOCKED = Number.POSITIVE_INFINITY;
const UNRESTRICTED = Number.NEGATIVE_INFINITY;

export interface StartContext {
  readonly table: ConflictTable;
  readonly rules: TimingRules;
  readonly heads: ReadonlyMap<string, ShownGroup>;
  /** Returns true if the group's green is due and can still start. */
  readonly isStartPending: (group: string) => boolean;
  /** Returns true if the group's green is held beyond its scheduled end. */
  readonly isEndPending: (group: string) => boolean;
}

/** Returns the earliest time at which `head` may show `lamp`, or infinity while it is blocked. */
export const computeEarliestStartMs = (
  head: ShownGroup,
  lamp: Lamp,
  context: StartContext,
): number => {
  const { group, shown } = head;
  const isNewGreen = isGreen(lamp) && !isGreen(shown.lamp);
  return Math.max(
    shown.isAfterAmber ? shown.sinceMs + durationsOf(group).minRedMs : UNRESTRICTED,
    ...[...context.heads.values()].map((other) => computeClearMs(head, lamp, other, context)),
    isNewGreen ? computeWalkOrderMs(group.id, context) : UNRESTRICTED,
    isNewGreen && wouldTrapTurn(group.id, context) ? BLOCKED : UNRESTRICTED,
  );
};

/** Returns the time from which the traffic of `other` no longer prevents the start. */
const computeClearMs = (
  { group }: ShownGroup,
  lamp: Lamp,
  other: ShownGroup,
  { table, rules }: StartContext,
): number => {
  const { shown } = other;
  const candidate = { group: group.id, priority: priorityOf(lamp), lamp };
  const conflictsWith = (priority: Priority) =>
    table.hasConflict(candidate, { group: other.group.id, priority });
  if (
    table.hasConflict(candidate, {
      group: other.group.id,
      priority: shown.priority,
      lamp: shown.lamp,
    })
  )
    return BLOCKED;
  const redClearMs = conflictsWith(shown.previousPriority) ? clearanceEndMs(other) : UNRESTRICTED;
  const intergreenMs = rules.intergreenMs(other.group.id, group.id);
  if (intergreenMs === undefined)
    return Math.max(redClearMs, conflictsWith('protected') ? shown.insideUntilMs : UNRESTRICTED);
  const waitMs = intergreenMs - (lamp === 'redAmber' ? durationsOf(group).redAmberMs : 0);
  return Math.max(
    shown.isAfterAmber ? UNRESTRICTED : redClearMs,
    ...shown.greenEnds
      .filter(({ priority }) => conflictsWith(priority))
      .map(({ atMs }) => atMs + waitMs),
  );
};

/**
 * A walk never starts during the green of a turn that yields to it. The turn therefore waits for a
 * walk that is late, and then for the leading interval.
 */
const computeWalkOrderMs = (id: string, { rules, heads, isStartPending }: StartContext): number =>
  Math.max(
    ...rules.leadingIntervals.map(({ crossing, turn, leadMs }) => {
      if (id === crossing && isGreen(heads.get(turn)?.shown.lamp ?? 'red')) return BLOCKED;
      if (id !== turn) return UNRESTRICTED;
      if (isStartPending(crossing)) return BLOCKED;
      return (heads.get(crossing)?.shown.greenLitMs ?? UNRESTRICTED) + leadMs;
    }),
  );

/** An oncoming green that started now would keep an overdue permissive turn from ending. */
const wouldTrapTurn = (id: string, { rules, isEndPending }: StartContext): boolean =>
  [...rules.opposing, ...rules.circular].some(
    ({ turn, oncoming }) => oncoming === id && isEndPending(turn),
  );
