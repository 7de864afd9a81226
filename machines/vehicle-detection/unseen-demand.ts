/**
 * Decides how far adaptive control trusts its cameras and vehicle trackers, and completes the
 * traffic estimate accordingly. Pure helper functions for `arrivals.ts`.
 *
 * Until a tracker has proved that it detects nearly all vehicles, undetected ones are assumed, but
 * served only while no detected road user needs the signals. The intersection then keeps cycling in
 * the proportions of its program instead of resting. Rejected alternative: running the program until
 * the proof. In light traffic, the queues that provide the proof are too rare. Only a source that
 * says that it reports connected vehicles has to bring the proof first.
 */
import type { Lamps } from '../../protocol/cabinet/lamp.ts';
import type { SensorFrame } from '../../protocol/cabinet/sensor-readings.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import {
  type ApproachActivity,
  initialApproachActivity,
  isAllSilent,
  presumeBlindFlows,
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
import { filedCapacitiesOf, hasOverflowingQueue } from './filed-capacity.ts';
import type { GreenUtilisation } from './green-utilisation.ts';
import { type EstimatorState, flowOf, type TrafficEstimate } from './traffic-estimate.ts';
import { advanceUnseenTurns, type UnseenTurns } from './unseen-turns.ts';
import {
  advanceUnseenQueues,
  estimateUnseenFlows,
  fillQueueGaps,
  type UnseenQueues,
} from './unseen-vehicles.ts';

export interface UnseenDemand {
  readonly detection: DetectionRate;
  readonly activity: ApproachActivity;
  /** The queues of vehicles that the tracker misses, and those on suspect approaches. */
  readonly missed: UnseenQueues;
  readonly blind: UnseenQueues;
  readonly turns: UnseenTurns;
  /** Remaining time for which the program counts as overloaded, in seconds. */
  readonly overloadedS: number;
}

export const initialUnseenDemand: UnseenDemand = {
  detection: initialDetectionRate,
  activity: initialApproachActivity,
  missed: [],
  blind: [],
  turns: [],
  overloadedS: 0,
};

/**
 * This detected flow, as a share of the program's capacity, is more than a low detection rate could
 * explain. It proves the tracker of a busy street that rests in green, on which no queues form.
 */
const HIGH_FLOW = 0.3;
/** The estimated flow, as a share of capacity, at which a node stays on its program, or returns. */
const NEAR_CAPACITY = { staying: 0.7, returning: 0.9 };
/** Fewer detected vehicles say nothing about a flow. */
const FLOW_VEHICLES_MIN = 10;
/** After a queue has overflowed, the program counts as overloaded for this long. */
const OVERLOADED_S = 900;
const NO_FLOWS: ReadonlyMap<string, number> = new Map();

interface Observation {
  readonly read: SensorFrame;
  readonly lamps: Lamps;
  readonly estimator: EstimatorState;
  readonly utilisation: GreenUtilisation;
  readonly detected: TrafficEstimate['lanes'];
  /** Signal groups that have a lane without a working sensor. */
  readonly recalled: readonly string[];
  /** Signal groups for which the upstream neighbours have announced nobody. */
  readonly unfed: readonly string[];
  /** True if no vehicle or pedestrian is detected or announced. */
  readonly isIdle: boolean;
}

/**
 * Returns the state after one sensor update, the detected and estimated vehicles on the lanes, and
 * the estimated vehicles inside the intersection.
 */
export const estimateUnseenDemand = (
  intersection: Intersection,
  previous: UnseenDemand,
  observation: Observation,
): { unseen: UnseenDemand; lanes: TrafficEstimate['lanes']; inside: number } => {
  const { read, lamps, estimator, detected, recalled, isIdle } = observation;
  const { stepS, sensing } = read;
  const { control = 'adaptive' } = intersection;
  if (control !== 'adaptive' || sensing === 'loops')
    return { unseen: initialUnseenDemand, lanes: detected, inside: 0 };
  const detection = assessDetection(intersection, previous.detection, observation);
  const activity = updateApproachActivity(intersection, previous.activity, {
    lanes: detected,
    stepS,
  });
  const isPartial = missesVehicles(detection);
  const isTrusted =
    detection.level === 'complete' ||
    (!isPartial && (!hasProgram(intersection) || hasFlow(intersection, observation, HIGH_FLOW)));
  const missedFlows = isTrusted
    ? NO_FLOWS
    : estimateUnseenFlows(intersection, estimator, { rate: detectionRateOf(detection), stepS });
  const missed = advanceUnseenQueues(intersection, previous.missed, {
    lamps,
    estimator,
    stepS,
    flows: missedFlows,
    detected,
    filled: isPartial
      ? fillQueueGaps(intersection, detected, { read, flows: missedFlows })
      : detected,
  });
  const lanes = isPartial || isIdle ? missed.lanes : detected;
  const blindFlows = isPartial ? NO_FLOWS : presumeBlindFlows(intersection, activity, observation);
  const blind = advanceUnseenQueues(intersection, previous.blind, {
    lamps,
    estimator,
    stepS,
    flows: blindFlows,
    detected: lanes,
    filled: lanes,
  });
  const { turns, inside } = advanceUnseenTurns(intersection, previous.turns, {
    lamps,
    stepS,
    flows: isPartial ? missedFlows : blindFlows,
  });
  const unseen = {
    detection,
    activity: reportSilentApproaches(intersection, activity, { flows: blindFlows, recalled }),
    missed: missed.queues,
    blind: blind.queues,
    turns,
    overloadedS:
      !read.connectedOnly && hasOverflowingQueue(intersection, read)
        ? OVERLOADED_S
        : Math.max(0, previous.overloadedS - stepS),
  };
  return { unseen, lanes: blind.lanes, inside };
};

/**
 * Returns the detection rate after one sensor update. With connected vehicles, an intersection near
 * capacity runs its program, because there the errors of an estimate cost more than it gains.
 */
const assessDetection = (
  intersection: Intersection,
  previous: DetectionRate,
  observation: Observation,
): DetectionRate => {
  const { read } = observation;
  const detection = updateDetectionRate(intersection, previous, read);
  if (!read.connectedOnly || detection.level !== 'partial') return detection;
  const share = previous.level === 'poor' ? NEAR_CAPACITY.staying : NEAR_CAPACITY.returning;
  return hasFlow(intersection, observation, share * detectionRateOf(detection))
    ? { ...detection, level: 'poor' }
    : detection;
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
  intersection.programs?.[0] !== undefined && filedCapacitiesOf(intersection).length > 0;

/** True if the detected flow of a signal group reaches a share of its capacity under the program. */
const hasFlow = (intersection: Intersection, { estimator, read }: Observation, share: number) =>
  filedCapacitiesOf(intersection).some(({ group, perS }) => {
    const flow = flowOf(estimator, group);
    return flow >= share * perS && flow * estimator.steps * read.stepS >= FLOW_VEHICLES_MIN;
  });
