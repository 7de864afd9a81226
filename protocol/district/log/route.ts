/**
 * Schedules preemptions along a vehicle's route, so that each intersection is green when the
 * vehicle arrives. Arrival times are computed from the lengths and speeds of the district's links.
 */

import { digestOf } from '../../digest.ts';
import { stageSecondsMin } from '../check-intersection.ts';
import type { Intersection, Link } from '../district.ts';
import type { Command } from './log-commands.ts';

/** An intersection on the route, and the signal group that must be green there. */
export interface Stop {
  readonly intersection: string;
  readonly group: string;
}

/** The preemption call for one intersection on the route. */
export interface Leg extends Stop {
  readonly id: string;
  /**
   * Arrival time of the vehicle, in seconds from now. Null if the route to this intersection uses a
   * link that the district file does not define.
   */
  readonly arrivalS: number | null;
  readonly afterS: number;
  readonly forS: number;
}

/** The road network on which routes are planned. */
export interface RoadNetwork {
  readonly intersections: readonly Intersection[];
  readonly links: readonly Link[];
}

/** Upper limit on both the duration and the start delay of a preemption call, in seconds. */
const CALL_S_MAX = 600;

/**
 * Returns the id of the preemption call for one intersection on a route. The id depends only on the
 * intersection and the signal group. A repeated call therefore restarts the preemption, and any
 * operator can clear the call by specifying the same intersection and signal group.
 */
export const callId = ({ intersection, group }: Stop): string => {
  const id = `${intersection}/${group}`;
  return id.length <= 64 ? id : digestOf([intersection, group]);
};

/** Creates the log command that requests preemption at one intersection of a route. */
export const createPreemptCommand = ({ arrivalS: _, ...call }: Leg): Command => ({
  kind: 'preempt.call',
  ...call,
});

/**
 * Computes the preemption calls for a vehicle's route. Each call starts early enough for the
 * intersection to turn green before the vehicle arrives, even in the worst case.
 */
export const planRouteLegs = (
  { intersections, links }: RoadNetwork,
  route: readonly Stop[],
  forS: number,
): Leg[] => {
  let arrivalS: number | null = 0;
  return route.map((stop, k) => {
    const previous = route[k - 1];
    const link =
      previous &&
      links.find(({ from, to }) => from === previous.intersection && to === stop.intersection);
    if (previous)
      arrivalS = link && arrivalS !== null ? arrivalS + link.lengthM / link.speedMps : null;
    const atStop = intersections.find(({ id }) => id === stop.intersection);
    const afterS = Math.max(0, (arrivalS ?? 0) - (atStop ? computeMaxChangeS(atStop) : 0));
    const waitS = (arrivalS ?? 0) - afterS;
    return {
      ...stop,
      id: callId(stop),
      arrivalS,
      afterS: Math.min(CALL_S_MAX, Math.round(afterS * 10) / 10),
      forS: Math.min(CALL_S_MAX, Math.round((forS + waitS) * 10) / 10),
    };
  });
};

/**
 * Returns the worst-case time that an intersection needs to turn any signal group green, in
 * seconds. This is twice the longest minimum stage duration (minimum green plus intergreen), plus
 * the longest stated minimum red.
 */
export const computeMaxChangeS = (intersection: Intersection): number =>
  2 * Math.max(...intersection.stages.map((stage) => stageSecondsMin(intersection, stage))) +
  Math.max(...intersection.groups.map(({ minRedS = 0 }) => minRedS));
