/**
 * Estimates the demand that the sensors do not see, for adaptive control. An unseen flow is either
 * missed by a tracker (`detection-rate.ts`) or presumed behind a silent sensor (`presumed-flows.ts`).
 * One queue model turns both into vehicles (`unseen-vehicles.ts`). A queue whose end a loop can
 * observe needs no such model (`stop-line-queues.ts`). Pure helper functions for `arrivals.ts`.
 *
 * A tracker that reports traffic is trusted until its queues show gaps. Rejected alternative: running
 * the program until it has proved itself. In light traffic, the queues that provide the proof are too
 * rare. Only a source that says that it reports connected vehicles has to bring the proof first.
 *
 * A lane with only an advance loop gets the flow that enters its approach, less the flow that
 * leaves on other lanes. Without a stop-line loop, a queue discharges at the saturation flow.
 */
import type { Lamps } from '../../../../protocol/cabinet/lamp.ts';
import type { SensorFrame } from '../../../../protocol/cabinet/sensor-readings.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import { OVERLOADED_S, UNSEEN_ARROW_AFTER_S } from '../../intersection-model/tuning.ts';
import { presumeFlows, restrictToArrow } from '../flows/presumed-flows.ts';
import { hasOverflowingQueue, programCapacitiesOf } from '../flows/program-capacity.ts';
import type { GreenUtilisation } from '../lanes/green-utilisation.ts';
import {
  initialLoopActivity,
  type LoopActivity,
  type LoopUpdate,
  listLoopLanes,
  listLoopStreams,
  updateLoopActivity,
} from '../lanes/loop-activity.ts';
import {
  addStopLineQueues,
  advanceStopLineQueues,
  type StopLineQueue,
} from '../lanes/stop-line-queues.ts';
import type { EstimatorState, TrafficEstimate } from '../lanes/traffic-estimate.ts';
import type { Neighbourhood } from '../links/platoon-forecast.ts';
import {
  type ApproachActivity,
  initialApproachActivity,
  isAllSilent,
  listCameraStreams,
  reportSilentApproaches,
  updateApproachActivity,
} from './blind-approaches.ts';
import {
  type DetectionRate,
  detectionRateOf,
  initialDetectionRate,
  missesVehicles,
  updateDetectionRate,
} from './detection-rate.ts';
import { addQueueBalances, advanceQueueBalances, type QueueBalance } from './queue-balance.ts';
import { advanceUnseenTurns, type UnseenTurns } from './unseen-turns.ts';
import {
  advanceUnseenQueues,
  estimateMissedFlows,
  fillQueueGaps,
  type UnseenQueue,
} from './unseen-vehicles.ts';

export interface UnseenDemand {
  readonly detection: DetectionRate;
  readonly activity: ApproachActivity;
  readonly loops: LoopActivity;
  readonly stopLines: readonly StopLineQueue[];
  readonly balances: readonly QueueBalance[];
  /** The queues of vehicles that the tracker misses, and those behind silent sensors. */
  readonly missed: readonly UnseenQueue[];
  readonly blind: readonly UnseenQueue[];
  readonly turns: UnseenTurns;
  /** Remaining time for which the program counts as overloaded, in seconds. */
  readonly overloadedS: number;
  /** Time since the first sensor update, up to `UNSEEN_ARROW_AFTER_S`. */
  readonly observedS: number;
}

export const initialUnseenDemand: UnseenDemand = {
  detection: initialDetectionRate,
  activity: initialApproachActivity,
  loops: initialLoopActivity,
  stopLines: [],
  balances: [],
  missed: [],
  blind: [],
  turns: [],
  overloadedS: 0,
  observedS: 0,
};

interface Observation extends LoopUpdate {
  readonly read: SensorFrame;
  readonly lamps: Lamps;
  readonly estimator: EstimatorState;
  readonly utilisation: GreenUtilisation;
  readonly detected: TrafficEstimate['lanes'];
  readonly arrivalFactors: ReadonlyMap<string, number>;
  /** Signal groups that have a lane without a working sensor. */
  readonly recalled: readonly string[];
  /** Signal groups for which the upstream neighbours have announced nobody. */
  readonly unfed: readonly string[];
}

/**
 * Returns the state after one sensor update, the detected and estimated vehicles on the lanes, the
 * signal groups of the estimated vehicles inside the intersection, and those that need an arrow.
 */
export const estimateUnseenDemand = (
  neighbourhood: Neighbourhood,
  previous: UnseenDemand,
  observation: Observation,
): {
  unseen: UnseenDemand;
  lanes: TrafficEstimate['lanes'];
  inside: string[];
  barred: string[];
} => {
  const { intersection } = neighbourhood;
  const { read, lamps, estimator, recalled, unfed, arrivalFactors } = observation;
  const { stepS } = read;
  const { control = 'adaptive' } = intersection;
  if (control !== 'adaptive')
    return { unseen: initialUnseenDemand, lanes: observation.detected, inside: [], barred: [] };
  const step = { lamps, estimator, stepS };
  const loops = updateLoopActivity(previous.loops, observation);
  const loopLanes = listLoopLanes(intersection, loops, observation);
  const stopLines = advanceStopLineQueues(previous.stopLines, loopLanes, {
    ...step,
    arrivalFactors,
  });
  const tracks = estimator.lanes;
  const balances = advanceQueueBalances(previous.balances, loopLanes, {
    neighbourhood,
    tracks,
    stepS,
  });
  const balanced = addQueueBalances(observation.detected, balances, tracks);
  const detected = addStopLineQueues(balanced, stopLines, tracks);

  const hasCameras = read.sensing !== 'loops';
  const activity = hasCameras
    ? updateApproachActivity(intersection, previous.activity, { lanes: detected, stepS })
    : initialApproachActivity;
  const detection = updateDetectionRate(intersection, previous.detection, read);
  const isPartial = missesVehicles(detection);
  // An actuated program is no fallback for a dead tracker, so the signals cycle on assumed flows.
  const isDead =
    detection.level === 'unproven' && isAllSilent(activity) && hasProgram(intersection);
  const isTrusted = !isPartial && !isDead;
  const missedFlows = isTrusted
    ? []
    : estimateMissedFlows(intersection, estimator, { rate: detectionRateOf(detection), stepS });
  const missed = advanceUnseenQueues(previous.missed, {
    ...step,
    flows: missedFlows,
    known: isPartial ? fillQueueGaps(detected, read) : detected,
    detected,
  });

  const streams = [
    ...listLoopStreams(intersection, loops, loopLanes),
    ...(hasCameras && !isPartial ? listCameraStreams(intersection, activity, observation) : []),
  ];
  const blindFlows = presumeFlows(streams, unfed);
  const observedS = Math.min(UNSEEN_ARROW_AFTER_S, previous.observedS + stepS);
  const queuedFlows =
    observedS < UNSEEN_ARROW_AFTER_S
      ? blindFlows
      : blindFlows.map((flow) => restrictToArrow(intersection, flow));
  const known = missed.lanes;
  const blind = advanceUnseenQueues(previous.blind, {
    ...step,
    flows: queuedFlows,
    known,
    // The vehicles that an advance loop has counted are part of the presumed flow.
    detected: known.filter(({ lane }) => !loopLanes.some((one) => one.lane === lane)),
  });
  const { turns, inside } = advanceUnseenTurns(intersection, previous.turns, {
    lamps,
    stepS,
    flows: isPartial ? missedFlows : blindFlows,
  });
  const unseen = {
    detection,
    activity: reportSilentApproaches(intersection, activity, { flows: blindFlows, recalled }),
    loops,
    stopLines,
    balances,
    missed: missed.queues,
    blind: blind.queues,
    turns,
    observedS,
    overloadedS:
      !read.connectedOnly && hasOverflowingQueue(intersection, read)
        ? OVERLOADED_S
        : Math.max(0, previous.overloadedS - stepS),
  };
  const barred = queuedFlows.flatMap(({ stream }) =>
    stream.permissiveWeight === 0 ? stream.groups : [],
  );
  return { unseen, lanes: blind.lanes, inside, barred };
};

/** Returns the fields of an estimate that report poor detection. */
export const describeDetection = ({
  detection: { level },
  activity,
  overloadedS,
}: UnseenDemand): Pick<TrafficEstimate, 'isUnreliable' | 'detection'> => {
  const isSilent = isAllSilent(activity);
  if (level !== 'poor' && !isSilent) return {};
  return { isUnreliable: true, detection: { level, isSilent, isOverloaded: overloadedS > 0 } };
};

/** Without a program, nothing says how much traffic to expect, so silence is no cause for doubt. */
const hasProgram = (intersection: Intersection): boolean =>
  intersection.programs?.[0] !== undefined && programCapacitiesOf(intersection).length > 0;
