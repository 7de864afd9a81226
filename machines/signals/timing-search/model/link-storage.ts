/**
 * Finds the queues that overflow their bay or street, and the streets between signals that are too
 * short for the traffic of one cycle. The queues of those fit only while the platoon meets a green.
 * The analysis does not model what a queue blocks, so the search shortens no green of an approach that
 * overflows, and avoids half cycles on a short street.
 */

import type { Approach, Signal } from './network.ts';
import { assessApproach, type GroupPerformance } from './performance.ts';
import type { Traffic } from './platoons.ts';
import { assessQueues, computeQueue95M, type Queues } from './queues.ts';
import type { LaneGroup } from './search-input.ts';

/** Distances run from centre to centre, so they include one junction, assumed to be 80 ft wide. */
const JUNCTION_M = 24.4;

/** Returns the length in which vehicles can queue behind the previous signal, if there is one. */
export const measureLinkRoomM = ({ feeder }: Approach): number | undefined =>
  feeder && Math.max(0, feeder.lengthM - JUNCTION_M);

export const findOverflows = ({ approach, group, queue95M }: GroupPerformance & Queues) => ({
  overflowsBay: queue95M > (group.storageM ?? Number.POSITIVE_INFINITY),
  overflowsLink: queue95M > (measureLinkRoomM(approach) ?? Number.POSITIVE_INFINITY),
});

/** Lists the counted approaches on which a queue overflows its bay, or reaches the previous signal. */
export const listOverflowing = (traffic: Traffic): Approach[] =>
  [...traffic.discharges.keys()].filter(
    (approach) =>
      approach.signal.hasCounts &&
      assessApproach(approach, traffic).some((one) =>
        Object.values(findOverflows({ ...one, ...assessQueues(one, traffic) })).includes(true),
      ),
  );

/** Returns the length of all lanes of a group. A full bay overflows into one lane of the street. */
const measureStorageM = (group: LaneGroup, roomM: number): number => {
  const { lanes, storageM, storageLanes = lanes } = group;
  const bays = storageM === undefined ? 0 : Math.min(lanes, storageLanes);
  return Math.max(roomM, (lanes - bays) * roomM + bays * Math.min(roomM, storageM ?? 0));
};

/** True if a lane group cannot store the vehicles that arrive in a busy cycle of `cycleS`. */
export const isShortLink = (approach: Approach, cycleS: number): boolean => {
  const roomM = measureLinkRoomM(approach);
  return (
    roomM !== undefined &&
    approach.groups.some(
      (group) => computeQueue95M((group.flowVph * cycleS) / 3600) > measureStorageM(group, roomM),
    )
  );
};

/** True if a short link leads from this signal to another controller, or from another to it. */
export const hasCloseNeighbour = (signal: Signal, cycleS: number): boolean =>
  signal.approaches
    .flatMap((approach) => [approach, ...approach.downstream])
    .some((one) => one.feeder?.signal !== one.signal && isShortLink(one, cycleS));
