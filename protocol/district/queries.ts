/**
 * Queries on a district, such as the nodes that serve an intersection and the signal groups that
 * are green in a stage.
 */
import type { Intersection, Stage } from './district.ts';

/** Returns the nodes that serve an intersection, sorted by id. */
export const nodesOf = (intersection: Intersection): string[] =>
  intersection.node !== undefined
    ? [intersection.node]
    : [...new Set(Object.values(intersection.nodes ?? {}))].sort();

/**
 * Returns true if several nodes serve the intersection. The leader must then grant each green
 * through the replicated log.
 */
export const isShared = (intersection: Intersection): boolean => nodesOf(intersection).length > 1;

/**
 * Finds the intersection that a node serves.
 *
 * @param district - A district, or any object with a list of `intersections`.
 * @param node - The id of the node.
 * @returns The intersection, or undefined if the node serves none.
 */
export const intersectionOf = (
  { intersections }: { readonly intersections: readonly Intersection[] },
  node: string,
): Intersection | undefined =>
  intersections.find((intersection) => nodesOf(intersection).includes(node));

/** Returns the signal groups that have a protected or permissive green in a stage. */
export const greenGroupsOf = (stage: Stage): string[] => [
  ...stage.green,
  ...(stage.permissive ?? []),
];

export interface ClearanceOptions {
  /** If false, groups that yield to each other need no clearance, as stored plans may assume. */
  readonly clearsMutualYields?: boolean;
}

/**
 * Returns the signal groups that need amber and red during a stage change because their green
 * changes from protected to permissive, and they must yield to a movement that starts in the new
 * stage. The clearance is needed because vehicles that entered on the protected green may still be
 * in the intersection. That also holds if the starting group yields too, because its through traffic
 * does not.
 */
export const findGroupsLosingProtection = (
  { yields }: Pick<Intersection, 'yields'>,
  from: Stage,
  to: Stage,
  { clearsMutualYields = true }: ClearanceOptions = {},
): string[] => {
  const lit = greenGroupsOf(to);
  const isYielding = (group: string, other: string) =>
    yields.some(([a, b]) => a === group && b === other);
  return (to.permissive ?? []).filter(
    (group) =>
      from.green.includes(group) &&
      lit.some((other) => {
        const otherYields = to.permissive?.includes(other) && isYielding(other, group);
        const isExempt = !clearsMutualYields || from.permissive?.includes(other);
        return isYielding(group, other) && !(otherYields && isExempt);
      }),
  );
};

/**
 * Returns the street (SUMO edge) of a lane. A SUMO lane id is the edge id followed by the lane
 * index.
 */
export const streetOf = (lane: string): string => lane.replace(/_\d+$/, '');

/** True if `name` is the id of a lane, or of the street that the lane belongs to. */
export const namesLane = (name: string, lane: string): boolean =>
  name === lane || name === streetOf(lane);

/**
 * Default time limit for an override that forces a sensor or an input on or off. The limit is long
 * enough for a technician to repair a vehicle detector on a working day.
 */
const DEFAULT_FORCED_HOURS = 24;

/**
 * Returns the maximum duration of an operator override that forces a sensor or an input on or off,
 * in milliseconds.
 */
export const forcedMsMax = ({
  forcedHoursMax = DEFAULT_FORCED_HOURS,
}: {
  forcedHoursMax?: number;
}) => forcedHoursMax * 3_600_000;

/** True if the intersection's control mode follows the district's plans. */
export const followsPlan = ({ control = 'adaptive' }: Pick<Intersection, 'control'>): boolean =>
  control === 'adaptive' || control === 'coordinated';

/** Returns `expect`, which defaults to the number of nodes in the file. */
export const countExpectedNodes = ({
  expect,
  intersections,
}: {
  readonly expect?: number;
  readonly intersections: readonly Intersection[];
}): number => expect ?? intersections.flatMap(nodesOf).length;
