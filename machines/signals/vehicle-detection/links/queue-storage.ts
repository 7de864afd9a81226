/**
 * Estimates how much of each link from a neighbouring intersection is filled: the queue storage ratio
 * of the Highway Capacity Manual, per lane. Pure helper functions for `arrivals.ts`.
 *
 * A queue that fills a link also stops the traffic upstream, and four such queues around a block
 * never move again. The planner therefore gives them more weight (`vehicle-weights.ts`). Excess
 * traffic then waits on long links and at the edge of the district, where it blocks no other signal.
 * The rule needs no messages, so it also works if the neighbour has failed. It also covers the lanes
 * between the junctions of one intersection: without that, a run of SUMO's pasubio scenario jammed.
 *
 * Rejected alternative: letting approaches take turns at a congested exit, which showed no gain.
 */
import { lanesByIdOf } from '../../intersection-model/lane-index.ts';
import { STORAGE_M_MIN, VEHICLE_SPACE_M } from '../../intersection-model/tuning.ts';
import type { TrafficEstimate } from '../lanes/traffic-estimate.ts';
import type { Neighbourhood } from './platoon-forecast.ts';
import { storageLengthOf } from './spillback.ts';

type Lanes = TrafficEstimate['lanes'];

/** Returns the length on which a lane's vehicles can queue, or undefined if no signal feeds it. */
export const findStorageM = (
  { intersection, links }: Neighbourhood,
  { lane, groups }: { readonly lane: string; readonly groups: readonly string[] },
): number | undefined => {
  const { id } = intersection;
  const feeding = links.filter(
    ({ from, to, toGroups }) =>
      to === id && from !== id && groups.some((group) => toGroups?.includes(group)),
  );
  const internalM = lanesByIdOf(intersection).get(lane)?.lengthM;
  const lengthsM = internalM === undefined ? feeding.map(storageLengthOf) : [internalM];
  return lengthsM.length === 0 ? undefined : Math.max(STORAGE_M_MIN, Math.min(...lengthsM));
};

/** Adds `storageRatio` to the lanes that another signal feeds. */
export const addStorageRatios = (lanes: Lanes, neighbourhood: Neighbourhood): Lanes =>
  lanes.map((one) => {
    const { lane, vehicles } = one;
    const storageM = findStorageM(neighbourhood, { lane, groups: vehicles[0]?.groups ?? [] });
    if (storageM === undefined) return one;
    return { ...one, storageRatio: Math.min(1, (vehicles.length * VEHICLE_SPACE_M) / storageM) };
  });
