/**
 * Follows the queue of a lane without a working advance loop. Its stop-line loop sees only the first
 * vehicle. The queue behind that grows as the upstream neighbour's platoons arrive, and otherwise at
 * the lane's measured flow. During green, it lasts until the loops measure a gap, as under actuated
 * control. Pure helper functions for `unseen-demand.ts`.
 *
 * Rejected alternatives: gated service for these queues, whose estimated waits hold every green until
 * its gap; and presuming vehicles at the mean flow behind a gap, which lowered neither delay nor stops.
 */
import { isGreen, type Lamps } from '../../../../protocol/cabinet/lamp.ts';
import type { LoopReading } from '../../../../protocol/cabinet/sensor-readings.ts';
import { HEADWAY_S } from '../../intersection-model/lane-groups.ts';
import {
  BALANCE_MARGIN,
  STOP_LINE_GAP,
  UNSEEN_QUEUE_MAX,
} from '../../intersection-model/tuning.ts';
import { assignGroup, type LaneTrack } from './lane-track.ts';
import { type LoopLane, lacksAdvanceLoop } from './loop-activity.ts';
import type { TrafficEstimate } from './traffic-estimate.ts';

export interface StopLineQueue {
  readonly lane: string;
  /** Number of queued vehicles, which need not be whole. */
  readonly vehicles: number;
  /** Waiting time of the first vehicle. */
  readonly waitedS: number;
  /** Number of departures that the stop-line loop has counted in this green without a gap. */
  readonly discharged: number;
}

const EMPTY = { vehicles: 0, waitedS: 0, discharged: 0 };

interface Step {
  readonly lamps: Lamps;
  readonly stepS: number;
  /** The present arrivals of each signal group as a multiple of its mean flow. Default: 1. */
  readonly arrivalFactors: ReadonlyMap<string, number>;
}

/** Returns the queues after one sensor update. */
export const advanceStopLineQueues = (
  previous: readonly StopLineQueue[],
  lanes: readonly LoopLane[],
  step: Step,
): StopLineQueue[] =>
  lanes.flatMap((one) => {
    if (!one.stopLine || !lacksAdvanceLoop(one)) return [];
    const queue = previous.find(({ lane }) => lane === one.lane) ?? { lane: one.lane, ...EMPTY };
    return followQueue(queue, { ...one, stopLine: one.stopLine }, step);
  });

const followQueue = (
  queue: StopLineQueue,
  lane: LoopLane & { readonly stopLine: LoopReading },
  step: Step,
): StopLineQueue => {
  const { stopLine, near, coveredS } = lane;
  const { groups, gapS, passed } = stopLine;
  const { stepS, lamps } = step;
  const hasGreen = groups.some((group) => isGreen(lamps[group]));
  const endingGapS =
    queue.vehicles > STOP_LINE_GAP.vehicles ? STOP_LINE_GAP.longS : STOP_LINE_GAP.shortS;
  const hasGap = (loop: LoopReading, aheadS: number) =>
    loop.occupancy === 0 && loop.gapS + aheadS + stepS > endingGapS;
  // A near loop may also feed another lane, so it continues a queue, but starts none.
  const continues = near && queue.vehicles + queue.discharged > 0 && !hasGap(near, 0);
  if (!continues && hasGap(stopLine, coveredS)) return { ...queue, ...EMPTY };
  const perS = BALANCE_MARGIN * lane.departuresPerS;
  const [factor = 1] = groups.flatMap((group) => step.arrivalFactors.get(group) ?? []);
  const arrived = factor * perS * stepS;
  // A green that ends before a gap leaves the followers behind.
  const least = hasGreen ? 1 : Math.max(1, countFollowers(queue));
  const waiting = Math.min(UNSEEN_QUEUE_MAX, Math.max(least, queue.vehicles) + arrived);
  const vehicles = Math.max(0, waiting - passed);
  const isStopped = gapS === 0 && passed === 0;
  const discharged = hasGreen ? queue.discharged + passed : 0;
  // The first vehicle of a moving queue has waited for as long as those behind it took to arrive.
  const joinedS = Math.max(1, vehicles, countFollowers({ discharged })) / perS;
  const waitedS = isStopped ? queue.waitedS + stepS : Math.min(queue.waitedS, joinedS);
  return { lane: queue.lane, vehicles, waitedS, discharged };
};

/**
 * A queue that discharges without a gap is assumed to last as long again. Otherwise a saturated lane
 * would never get more green than its measured flow needs, and that flow could never grow.
 */
const countFollowers = ({ discharged }: Pick<StopLineQueue, 'discharged'>): number =>
  discharged === 0 ? 0 : Math.min(UNSEEN_QUEUE_MAX, discharged + 1);

type Lanes = TrafficEstimate['lanes'];

/** Appends the estimated vehicles of each lane to those that were detected. */
export const addStopLineQueues = (
  lanes: Lanes,
  queues: readonly StopLineQueue[],
  tracks: readonly LaneTrack[],
): Lanes => {
  const estimated = queues.flatMap((queue) => {
    const { lane, waitedS, discharged } = queue;
    const detected = lanes.find((one) => one.lane === lane)?.vehicles ?? [];
    const count = Math.round(Math.max(queue.vehicles, countFollowers(queue)));
    const track = tracks.find((one) => one.lane === lane);
    if (!track || count <= detected.length) return [];
    const vehicles = Array.from({ length: count }, (_, k) => ({
      groups: [assignGroup(track, k)],
      // The next vehicle of a moving queue has not reached the stop line yet.
      etaS: discharged > 0 ? HEADWAY_S : 0,
      waitedS: (waitedS * (count - k)) / count,
    }));
    return { lane, vehicles: [...detected, ...vehicles.slice(detected.length)] };
  });
  if (estimated.length === 0) return lanes;
  return [...lanes.filter(({ lane }) => !estimated.some((one) => one.lane === lane)), ...estimated];
};
