/**
 * The timing rules of an intersection with their defaults applied. Defaults are applied here, when
 * a value is read, and never stored, so that an unchanged district file keeps its digest.
 *
 * File validation and the controllers use these functions. The lamp driver and the checks of stated
 * rules do not, because they must not share code with what they check.
 */
import { mod } from '../arithmetic.ts';
import type { CycleGreens, Group, Intersection, Stage } from './district.ts';
import { greenGroupsOf, streetOf } from './queries.ts';

export const DEFAULT_MIN_RED_S = 1;
export const DEFAULT_PASSAGE_S = 3;
export const DEFAULT_MAX_WAIT_S = 180;
/** The longest time for which a silent detector keeps a group with `skipWithoutCall` at red. */
export const SILENT_DETECTOR_S = 1800;

export type GroupPair = readonly [string, string];

export const hasPair = (pairs: readonly GroupPair[], first: string, second: string): boolean =>
  pairs.some(([a, b]) => a === first && b === second);

/**
 * The dilemma zone, in travel time to the stop line (Signal Timing Manual, 2nd ed., ch. 4), and the
 * speed from which it is protected: 40 mph, less a margin for files that round it to 64 km/h.
 */
export const DILEMMA_ZONE = { fromS: 2.5, untilS: 5.5, fromMps: 17.7 };
/** Default of `dilemmaExtensionS`. */
export const DEFAULT_DILEMMA_EXTENSION_S = 15;

/** Returns the maximum green that an engineer chose, or undefined if an import only assumed it. */
export const statedMaxGreenS = ({ maxGreenS, assumedMaxGreenS }: Group): number | undefined =>
  maxGreenS === assumedMaxGreenS ? undefined : maxGreenS;

/** True if `skipWithoutCall` decides when a group waits. The other three fields take precedence. */
export const skipsWhileTrusted = (group: Group): boolean =>
  group.skipWithoutCall === true && !group.recall && !group.onCall && !group.skipWhenEmpty;

/** True if a crossing's walk lasts until its stage ends, where sensors decide that end. */
export const restsInWalk = (
  { pedestrianPriority }: Pick<Intersection, 'pedestrianPriority'>,
  { restInWalk }: Group,
): boolean => restInWalk ?? pedestrianPriority ?? false;

/** Returns the entry of the intergreen matrix, or undefined if the file states none. */
export const statedIntergreenS = (
  { intergreensS }: Pick<Intersection, 'intergreensS'>,
  ending: string,
  starting: string,
): number | undefined => {
  const row =
    intergreensS && Object.hasOwn(intergreensS, ending) ? intergreensS[ending] : undefined;
  return row && Object.hasOwn(row, starting) ? row[starting] : undefined;
};

/** Returns the time from the end of one green to the start of a conflicting green, in seconds. */
export const intergreenS = (
  intersection: Pick<Intersection, 'intergreensS'>,
  ending: Group,
  starting: Group,
): number =>
  statedIntergreenS(intersection, ending.id, starting.id) ??
  ending.amberS + ending.redClearanceS + (starting.redAmberS ?? 0);

/** True if a signal group has a movement in one of the directions, or lists no directions. */
const mayMove = ({ movements = [] }: Group, directions: string): boolean =>
  movements.every(({ direction }) => direction === undefined) ||
  movements.some(({ direction }) => direction !== undefined && directions.includes(direction));

/**
 * True if a right turn crosses the through traffic of `other`, as in left-hand traffic. In
 * right-hand traffic, it merges with the traffic that it yields to, or starts beside it. The
 * movements decide, because `drivingSide` is not part of the description that nodes get.
 */
const turnsRightAcross = ({ movements = [] }: Group, other: Group): boolean => {
  const through = (other.movements ?? []).filter(({ direction = 's' }) => direction === 's');
  return movements.some(({ from, to, direction }) => {
    const merges = through.some((one) => streetOf(one.to) === streetOf(to));
    const isBeside =
      through.length > 0 && through.every((one) => streetOf(one.from) === streetOf(from));
    return (direction === 'r' || direction === 'R') && !merges && !isBeside;
  });
};

/**
 * Returns the pairs [turn, oncoming] to which the yellow trap rule applies. If the file does not
 * list them, they are the turns that yield to through vehicles, on either side of the road. The lamp
 * driver enforces these, and `permitted-turns.ts` adds those that only the movements show.
 */
export const opposingPairsOf = ({
  groups,
  yields,
  opposing,
}: Pick<Intersection, 'groups' | 'yields' | 'opposing'>): readonly GroupPair[] => {
  if (opposing) return opposing;
  return yields.filter((pair) => {
    const [turn, oncoming] = pair.map((id) => groups.find((group) => group.id === id));
    if (turn?.kind !== 'vehicle' || oncoming?.kind !== 'vehicle') return false;
    return mayMove(oncoming, 's') && (mayMove(turn, 'lL') || turnsRightAcross(turn, oncoming));
  });
};

/**
 * Returns the pairs [turn, through] of one approach in which the turn depends on the through
 * signal: without a flashing yellow arrow, a permissive green is displayed as a circular green.
 */
export const adjacentPairsOf = (
  intersection: Pick<Intersection, 'groups' | 'yields' | 'opposing'>,
): GroupPair[] => {
  const turns = new Set(opposingPairsOf(intersection).map(([turn]) => turn));
  const { groups } = intersection;
  return groups.flatMap(({ id, head, movements = [] }) => {
    const isTurnOnly = movements.every(({ direction }) => direction !== 's');
    if (!turns.has(id) || head === 'flashingYellowArrow' || !isTurnOnly) return [];
    const streets = new Set(movements.map(({ from }) => streetOf(from)));
    const isAdjacent = ({ kind, movements: others = [] }: Group) =>
      kind === 'vehicle' &&
      others.some(({ from, direction }) => direction === 's' && streets.has(streetOf(from)));
    return groups.filter(isAdjacent).map((through): GroupPair => [id, through.id]);
  });
};

/** Returns the pairs for which a cyclic order of stages contains a yellow trap. */
export const findStageTraps = (pairs: readonly GroupPair[], stages: readonly Stage[]) =>
  pairs.filter(([turn, oncoming]) =>
    stages.some((from, k) => {
      const next = greenGroupsOf(stages[(k + 1) % stages.length] ?? from);
      const isContinuing = greenGroupsOf(from).includes(oncoming) && next.includes(oncoming);
      return isContinuing && from.permissive?.includes(turn) && !next.includes(turn);
    }),
  );

/** Tolerance for comparing the times of green intervals, which are rounded to the millisecond. */
const ROUNDING_S = 0.002;

/** Returns the pairs for which the green intervals contain a yellow trap. */
export const findCycleGreenTraps = (
  pairs: readonly GroupPair[],
  { cycleS, greens }: CycleGreens,
) => {
  const isGreenAt = (group: string, atS: number) =>
    greens[group]?.some(({ fromS, untilS }) => mod(atS - fromS, cycleS) < untilS - fromS);
  return pairs.filter(([turn, oncoming]) =>
    greens[turn]?.some(({ permissive, untilS }) => {
      const afterS = untilS + ROUNDING_S;
      return permissive && !isGreenAt(turn, afterS) && isGreenAt(oncoming, afterS);
    }),
  );
};
