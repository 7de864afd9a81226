/**
 * The timing rules of an intersection in milliseconds, indexed for `transition.ts`. The table is
 * built once for each intersection, which is safe because `Intersection` objects are immutable.
 */
import { conflictsOf } from '../../../protocol/district/check-intersection.ts';
import type { Group, Intersection } from '../../../protocol/district/district.ts';
import {
  listPermittedTurns,
  type PermittedTurn,
} from '../../../protocol/district/permitted-turns.ts';
import { greenGroupsOf } from '../../../protocol/district/queries.ts';
import {
  adjacentPairsOf,
  DEFAULT_MIN_RED_S,
  type GroupPair,
  intergreenS,
} from '../../../protocol/district/signal-rules.ts';
import { memoise } from '../../../protocol/memoise.ts';

export interface GroupTiming {
  readonly group: Group;
  readonly id: string;
  readonly isCrossing: boolean;
  readonly minGreenMs: number;
  readonly flashingMs: number;
  readonly amberMs: number;
  readonly redAmberMs: number;
  /** Amber plus red clearance. */
  readonly clearanceMs: number;
  /** Time from the end of green to the group's own next green: amber, minimum red, red-amber. */
  readonly restartMs: number;
  /** Intergreen time to each signal group that must wait after this group's green. */
  readonly intergreensMs: ReadonlyMap<string, number>;
  /** The longest time for which the end of this group's green can delay any green. */
  readonly longestMs: number;
  /** The times after a permissive green, if that has a longer amber. */
  readonly permissive?: GroupTiming;
}

/** Returns the times that apply when this green ends. */
export const timingAfter = (timing: GroupTiming, green?: { readonly lamp: string }): GroupTiming =>
  (green?.lamp === 'greenPermissive' && timing.permissive) || timing;

export interface TimingTable {
  readonly groups: ReadonlyMap<string, GroupTiming>;
  readonly conflicts: ReturnType<typeof conflictsOf>;
  /** The yellow trap rules of each signal group that has any. */
  readonly permitted: ReadonlyMap<string, readonly PermittedTurn[]>;
  /** Pairs [turn, through] in which the turn's permissive green needs the through green. */
  readonly adjacent: readonly GroupPair[];
  /** Pairs [turn, crossing] in which the turn yields to pedestrians. */
  readonly crossings: readonly GroupPair[];
}

export const timingTableOf = memoise((intersection: Intersection): TimingTable => {
  const { groups, yields } = intersection;
  const conflicts = conflictsOf(intersection);
  const isSeparated = createSeparationTest(intersection, conflicts);
  const buildTiming = (group: Group): GroupTiming => {
    const { id, kind, minGreenS, amberS, redClearanceS } = group;
    const { flashingGreenS = 0, redAmberS = 0, minRedS = DEFAULT_MIN_RED_S } = group;
    const intergreensMs = new Map(
      groups
        .filter((other) => other.id !== id && isSeparated(id, other.id))
        .map((other) => [
          other.id,
          toMs(Math.max(amberS, intergreenS(intersection, group, other))),
        ]),
    );
    const restartMs = toMs(amberS + minRedS + redAmberS);
    const clearanceMs = toMs(amberS + redClearanceS);
    return {
      group,
      id,
      isCrossing: kind === 'pedestrian',
      minGreenMs: toMs(minGreenS),
      flashingMs: toMs(flashingGreenS),
      amberMs: toMs(amberS),
      redAmberMs: toMs(redAmberS),
      clearanceMs,
      restartMs,
      intergreensMs,
      longestMs: Math.max(restartMs, clearanceMs, ...intergreensMs.values()),
    };
  };
  const timings = groups.map((group): GroupTiming => {
    if (group.permissiveAmberS === undefined) return buildTiming(group);
    const permissive = buildTiming({ ...group, amberS: group.permissiveAmberS });
    return { ...buildTiming(group), permissive, longestMs: permissive.longestMs };
  });
  const crossings = new Set(timings.filter(({ isCrossing }) => isCrossing).map(({ id }) => id));
  return {
    groups: new Map(timings.map((timing) => [timing.id, timing])),
    conflicts,
    permitted: Map.groupBy(listPermittedTurns(intersection), ({ turn }) => turn),
    adjacent: adjacentPairsOf(intersection),
    crossings: yields.filter(([turn, other]) => crossings.has(other) && !crossings.has(turn)),
  };
});

export interface TrapOptions {
  /** True if the change follows the configured sequence, which keeps its accepted yellow traps. */
  readonly keepsAcceptedTraps?: boolean;
}

/** Returns the signal groups whose green must not outlast a green of `turn` (yellow trap). */
export const listOncomingGroups = (
  { permitted }: TimingTable,
  turn: string,
  green: { readonly lamp: string } | undefined,
  { keepsAcceptedTraps }: TrapOptions = {},
): string[] =>
  (permitted.get(turn) ?? [])
    .filter(({ isCircular }) => green && (isCircular || green.lamp === 'greenPermissive'))
    .filter(({ isAccepted }) => !(isAccepted && keepsAcceptedTraps))
    .map(({ oncoming }) => oncoming);

const toMs = (seconds: number): number => Math.round(seconds * 1000);

/**
 * Returns a test for whether an intergreen separates two signal groups. A file without an
 * intergreen matrix may rely on its stages to keep groups apart, so groups that share no stage are
 * separated even if the file lists no conflict between them.
 */
const createSeparationTest = (
  { stages, adaptiveStages = [], intergreensS }: Intersection,
  conflicts: TimingTable['conflicts'],
) => {
  const lit = [...stages, ...adaptiveStages].map((stage) => new Set(greenGroupsOf(stage)));
  return (a: string, b: string): boolean =>
    !conflicts.allows(a, false, b, false) ||
    (intergreensS === undefined && !lit.some((groups) => groups.has(a) && groups.has(b)));
};
