/**
 * Finds the streets between signals that are too short for the traffic of one cycle. Their queues
 * fit only while the platoon meets a green, and otherwise block the previous signal. The analysis
 * does not model that, so the search avoids half cycles there and the finding asks for a simulation.
 */
import type { LaneGroup } from './lane-groups.ts';
import type { Approach, Signal } from './network.ts';
import { computeQueue95M } from './queues.ts';

/** Distances run from centre to centre, so they include one junction, assumed to be 80 ft wide. */
const JUNCTION_M = 24.4;

/** Returns the length in which vehicles can queue behind the previous signal, if there is one. */
export const measureLinkRoomM = ({ feeder }: Approach): number | undefined =>
  feeder && Math.max(0, feeder.lengthM - JUNCTION_M);

/** Returns the length of all lanes of a group. A full bay overflows into one lane of the street. */
const measureStorageM = ({ column }: LaneGroup, roomM: number): number => {
  const { lanes, storageM, storageLanes = lanes } = column;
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
