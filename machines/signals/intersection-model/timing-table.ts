/**
 * The timing rules of an intersection in milliseconds, indexed for `transition.ts`. The table is
 * built once for each intersection, which is safe because `Intersection` objects are immutable.
 */
import { conflictsOf } from '../../../protocol/district/check-intersection.ts';
import type { Group, Intersection } from '../../../protocol/district/district.ts';
import {
  findSharedGreenPairs,
  findUnstatedNearSidePairs,
} from '../../../protocol/district/near-side-turns.ts';
import { greenGroupsOf } from '../../../protocol/district/queries.ts';
import { circularPairsOf } from '../../../protocol/district/shared-faces.ts';
import {
  acceptedTrapsOf,
  adjacentPairsOf,
  DEFAULT_MIN_RED_S,
  findConfiguredTraps,
  type GroupPair,
  hasPair,
  intergreenS,
  opposingPairsOf,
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
  /** Pairs [turn, oncoming] to which the yellow trap rule applies. */
  readonly opposing: readonly GroupPair[];
  /** The pairs of `opposing` that may be trapped in the configured sequence. */
  readonly acceptedTraps: readonly GroupPair[];
  /** Pairs [through, oncoming]: a turn shares the through green, or a five-section head repeats it. */
  readonly circular: readonly GroupPair[];
  /** The pairs of `circular` that may not be trapped even in the configured sequence. */
  readonly unacceptedCircular: readonly GroupPair[];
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
  // A pair that the file lacks keeps only a trap of the description's own sequence, which real
  // lamps refuse. A plan can come from anywhere, so it never adds one.
  const derived = findUnstatedNearSidePairs(intersection);
  const opposing = [...opposingPairsOf(intersection), ...derived];
  const accepted = [
    ...acceptedTrapsOf(intersection),
    ...findConfiguredTraps(derived, intersection),
  ];
  return {
    groups: new Map(timings.map((timing) => [timing.id, timing])),
    conflicts,
    opposing,
    acceptedTraps: opposing.filter(([turn, oncoming]) => hasPair(accepted, turn, oncoming)),
    circular: [...circularPairsOf(intersection, opposing), ...findSharedGreenPairs(intersection)],
    unacceptedCircular: circularPairsOf(
      intersection,
      opposing.filter(([turn, oncoming]) => !hasPair(accepted, turn, oncoming)),
    ),
    adjacent: adjacentPairsOf(intersection),
    crossings: yields.filter(([turn, other]) => crossings.has(other) && !crossings.has(turn)),
  };
});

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
