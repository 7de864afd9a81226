/**
 * Estimates how much of each link from a neighbouring intersection is filled: the queue storage ratio
 * of the Highway Capacity Manual, per lane. Pure helper functions for `arrivals.ts`.
 *
 * A queue that fills a link also stops the traffic upstream, and four such queues around a block
 * never move again. The planner therefore gives them more weight (`vehicle-weights.ts`). Excess
 * traffic then waits on long links and at the edge of the district, where it blocks no other signal.
 * The rule needs no messages, so it also works if the neighbour has failed.
 */
import { VEHICLE_SPACE_M } from './lane-track.ts';
import type { Neighbourhood } from './platoon-forecast.ts';
import { storageLengthOf } from './spillback.ts';
import type { StandingQueues } from './standing-queues.ts';
import type { TrafficEstimate } from './traffic-estimate.ts';

type Lanes = TrafficEstimate['lanes'];

/** A shorter link counts as this long, so that a few vehicles do not outweigh all others. */
const STORAGE_M_MIN = 60;
/**
 * Loops count only the front of a queue. For each such period that the queue has lasted without a
 * gap, as many vehicles again are assumed behind those that are counted.
 */
const QUEUE_GROWTH_S = 70;

/** Adds `storageRatio` to the lanes that a neighbouring intersection feeds. */
export const addStorageRatios = (
  lanes: Lanes,
  { intersection: { id }, links }: Neighbourhood,
  { queues }: StandingQueues,
): Lanes => {
  const inbound = links.filter(({ from, to }) => to === id && from !== id);
  return lanes.map((one) => {
    const groups = one.vehicles[0]?.groups ?? [];
    const feeding = inbound.filter(({ toGroups }) => groups.some((it) => toGroups?.includes(it)));
    if (feeding.length === 0) return one;
    const storageM = Math.max(STORAGE_M_MIN, Math.min(...feeding.map(storageLengthOf)));
    const ageS = queues.find((queue) => queue.lanes.includes(one.lane))?.ageS ?? 0;
    const queueM = one.vehicles.length * VEHICLE_SPACE_M * (1 + ageS / QUEUE_GROWTH_S);
    return { ...one, storageRatio: Math.min(1, queueM / storageM) };
  });
};

/** Returns the highest storage ratio on the links that lead to a signal group. */
export const findLinkStorageRatio = (
  group: string,
  { intersection: { id }, links }: Neighbourhood,
  lanes: Lanes,
): number => {
  const fed = links.flatMap(({ to, toGroups = [] }) =>
    to === id && toGroups.includes(group) ? toGroups : [],
  );
  const own = lanes.filter(({ vehicles }) => vehicles[0]?.groups.some((it) => fed.includes(it)));
  return Math.max(0, ...own.map(({ storageRatio = 0 }) => storageRatio));
};
