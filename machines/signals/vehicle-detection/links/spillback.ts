/**
 * Detects spillback: a queue that reaches back to the upstream intersection blocks departures
 * there, even during green. The node that detects the queue reports the spillback in its forecast
 * message. The upstream node then plans no green for groups that lead only into links with
 * spillback, and gives the time to other traffic. Pure helper functions for `arrivals.ts`.
 *
 * Any other blocked exit is detected when the first vehicle of a queue does not move at green.
 * `queue-storage.ts` acts earlier, to prevent spillback.
 *
 * Rejected alternatives: estimating the remaining storage capacity of a link from the vehicles sent
 * into it, which ignores vehicles that park or turn off; and gating, which reduces the weight of
 * traffic as the downstream queue grows. In twelve saturated generated districts, gating changed
 * delay by between -7 % and +6 %, with no overall gain.
 */
import type { Intersection, Link } from '../../../../protocol/district/district.ts';
import { FULL_SHARE, INSIDE_M, VEHICLE_SPACE_M } from '../../intersection-model/tuning.ts';
import type { StopLineQueue } from '../lanes/stop-line-queues.ts';
import type { TrafficEstimate } from '../lanes/traffic-estimate.ts';
import type { Neighbourhood } from './platoon-forecast.ts';

/** A spillback report for the link to the neighbouring intersection `to`, with its expiry time. */
export interface FullStreet {
  readonly to: string;
  readonly untilMs: number;
}

/**
 * Validity period of a spillback report, in milliseconds. Reports are sent every two seconds, so a
 * single lost report is tolerated.
 */
const REPORT_VALIDITY_MS = 5_000;

/** Returns the length of a link on which vehicles can queue, in metres. */
export const storageLengthOf = ({ lengthM }: Link): number => Math.max(0, lengthM - INSIDE_M);

/** Returns the upstream intersections that are affected by spillback from this intersection. */
export const findFullStreets = (
  { intersection, links }: Neighbourhood,
  { lanes }: Pick<TrafficEstimate, 'lanes'>,
  /** The estimated queues of the lanes on which a loop detects only the first vehicle. */
  queues: readonly StopLineQueue[] = [],
): string[] => {
  const { id, groups } = intersection;
  // Count only stopped vehicles, because a moving queue needs more space per vehicle.
  const stopped = new Map(
    lanes.map(({ lane, vehicles }) => [lane, vehicles.filter(({ waitedS }) => waitedS > 0).length]),
  );
  for (const { lane, vehicles } of queues)
    stopped.set(lane, Math.max(vehicles, stopped.get(lane) ?? 0));
  const isFull = (link: Link): boolean => {
    const servingGroups = groups.filter((group) => link.toGroups?.includes(group.id));
    const approachLanes = new Set(
      servingGroups.flatMap(({ movements = [] }) => movements.map(({ from }) => from)),
    );
    const room = (approachLanes.size * storageLengthOf(link)) / VEHICLE_SPACE_M;
    const occupied = [...approachLanes].reduce((sum, lane) => sum + (stopped.get(lane) ?? 0), 0);
    return room >= 1 && occupied >= FULL_SHARE * room;
  };
  const full = links.filter((link) => link.to === id && link.from !== id && isFull(link));
  return [...new Set(full.map(({ from }) => from))];
};

/** Updates the list of links with spillback from a neighbour's report. */
export const applyFullStreets = (
  fullStreets: readonly FullStreet[],
  { intersection, links }: Neighbourhood,
  { from, full, at }: { from: string; full: readonly string[]; at: number },
): FullStreet[] => {
  const others = fullStreets.filter(({ to, untilMs }) => to !== from && untilMs > at);
  const hasLink = links.some((link) => link.from === intersection.id && link.to === from);
  if (!hasLink || !full.includes(intersection.id)) return others;
  return [...others, { to: from, untilMs: at + REPORT_VALIDITY_MS }];
};

/** Returns the signal groups that lead only into links with spillback. */
export const findBlockedGroups = (
  fullStreets: readonly FullStreet[],
  { intersection: { id, groups }, links }: Neighbourhood,
  at: number,
): string[] => {
  const full = new Set(fullStreets.filter(({ untilMs }) => untilMs > at).map(({ to }) => to));
  if (full.size === 0) return [];
  const outbound = links.filter(({ from }) => from === id);
  const feeds = (group: Intersection['groups'][number]) =>
    outbound.filter(({ fromGroups }) => fromGroups?.includes(group.id));
  const isBlocked = (group: Intersection['groups'][number]) =>
    feeds(group).length > 0 && feeds(group).every(({ to }) => full.has(to));
  return groups.filter(isBlocked).map((group) => group.id);
};
