/**
 * The lamp driver's conflict table. It defines which priorities of two signal groups are mutually
 * exclusive. It deliberately duplicates logic in `protocol`, because a check that shared its table
 * with the code being checked would also share its bugs.
 */

import type { Lamp } from '../../protocol/cabinet/lamp.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import type { Priority } from './lamp-priority.ts';
import { createTimingRules } from './timing-rules.ts';

export const isSteadyGreen = (lamp: Lamp): boolean =>
  lamp === 'green' || lamp === 'greenPermissive';

export const isGreen = (lamp: Lamp): boolean => isSteadyGreen(lamp) || lamp === 'flashingGreen';

/**
 * A signal group and the traffic priority (stop, yield or protected) that its lamps give to road
 * users at one point in time.
 */
export interface GroupPriority {
  readonly group: string;
  readonly priority: Priority;
  /** The lamp state, if known. Red-amber may overlap an amber if their intergreen is stated. */
  readonly lamp?: Lamp;
}

export interface ConflictTable {
  /**
   * Returns true if two signal groups would conflict when their lamps give road users these
   * priorities (such as protected or yielding) at the same time.
   */
  readonly hasConflict: (a: GroupPriority, b: GroupPriority) => boolean;
}

/**
 * Builds the conflict table of an intersection. If a pair of signal groups is listed both as
 * conflicting (`conflicts`) and as yielding (`yields`), it is treated as yielding.
 */
export const createConflictTable = (intersection: Intersection): ConflictTable => {
  const { conflicts, yields } = intersection;
  const { intergreenMs } = createTimingRules(intersection);
  const conflicting = indexPairs(conflicts);
  const yieldTargets = indexPairs(yields);
  const yieldsTo = (a: GroupPriority, b: GroupPriority) =>
    yieldTargets.get(a.group)?.has(b.group) === true;
  const mayOverlap = (ending: GroupPriority, starting: GroupPriority) =>
    ending.lamp === 'amber' &&
    starting.lamp === 'redAmber' &&
    intergreenMs(ending.group, starting.group) !== undefined;
  return {
    hasConflict(a, b) {
      if (a.group === b.group || a.priority === 'none' || b.priority === 'none') return false;
      if (a.priority === 'cautious' && b.priority === 'cautious') return false;
      if (mayOverlap(a, b) || mayOverlap(b, a)) return false;
      const aYields = yieldsTo(a, b);
      const bYields = yieldsTo(b, a);
      if (aYields || bYields) {
        return !(aYields && a.priority === 'yielding') && !(bYields && b.priority === 'yielding');
      }
      return (
        conflicting.get(a.group)?.has(b.group) === true ||
        conflicting.get(b.group)?.has(a.group) === true
      );
    },
  };
};

const indexPairs = (list: readonly (readonly [string, string])[]) => {
  const index = new Map<string, Set<string>>();
  for (const [a, b] of list) index.set(a, (index.get(a) ?? new Set()).add(b));
  return index;
};

/**
 * Returns the first pair of signal groups whose lamp states conflict, or undefined if there is
 * none.
 */
export const findFirstConflict = (
  table: ConflictTable,
  priorities: readonly GroupPriority[],
): readonly [GroupPriority, GroupPriority] | undefined => {
  for (const [k, a] of priorities.entries()) {
    const b = priorities.slice(0, k).find((other) => table.hasConflict(a, other));
    if (b) return [b, a];
  }
  return undefined;
};
