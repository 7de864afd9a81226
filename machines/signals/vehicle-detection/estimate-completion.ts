/**
 * Completes the detected traffic with the vehicles that the sensors probably miss, the quality of
 * detection, and the signs of congestion. It reports only facts: signal control decides what follows
 * from them (`estimate-quality.ts`, `congestion-policy.ts`). Pure helper functions for `arrivals.ts`.
 */
import type { Lamps } from '../../../protocol/cabinet/lamp.ts';
import type { SensorFrame } from '../../../protocol/cabinet/sensor-readings.ts';
import { listActuations } from './calls/actuations.ts';
import { pedestrianLanes } from './calls/pedestrian-demand.ts';
import { recallVehicles } from './calls/recall.ts';
import type { GreenUtilisation } from './lanes/green-utilisation.ts';
import type { LoopUpdate } from './lanes/loop-activity.ts';
import { type PresenceZone, removeMaxedOutQueues } from './lanes/presence-zones.ts';
import {
  addQueueMeasurements,
  type StandingQueues,
  updateStandingQueues,
} from './lanes/standing-queues.ts';
import {
  describeInside,
  type EstimatorState,
  type TrafficEstimate,
} from './lanes/traffic-estimate.ts';
import {
  expectedFromNeighbours,
  findArrivalFactors,
  type Neighbourhood,
  type Platoon,
} from './links/platoon-forecast.ts';
import { addStorageRatios } from './links/queue-storage.ts';
import { type FullStreet, findBlockedGroups } from './links/spillback.ts';
import {
  describeDetection,
  estimateUnseenDemand,
  type UnseenDemand,
} from './unseen/unseen-demand.ts';

/** The state that carries over between sensor updates. */
export interface CompletionState {
  readonly unseen: UnseenDemand;
  readonly standing: StandingQueues;
}

/** What one sensor update has established. */
interface Observation extends LoopUpdate {
  readonly at: number;
  readonly read: SensorFrame;
  readonly lamps: Lamps;
  readonly expected: TrafficEstimate;
  readonly estimator: EstimatorState;
  readonly greenUtilisation: GreenUtilisation;
  readonly platoons: readonly Platoon[];
  readonly zones: readonly PresenceZone[];
  readonly fullStreets: readonly FullStreet[];
  /** The signal groups whose sensor has failed. */
  readonly recalled: readonly string[];
  /** The signal groups whose sensor an operator has forced on. */
  readonly called: readonly string[];
  /** The signal groups for which the upstream neighbours have announced nobody. */
  readonly unfed: readonly string[];
}

/** Returns the estimate for the stage controller, and the state for the next sensor update. */
export const completeEstimate = (
  neighbourhood: Neighbourhood,
  previous: CompletionState,
  observation: Observation,
): { estimate: TrafficEstimate; state: CompletionState } => {
  const { intersection } = neighbourhood;
  const { at, read, lamps, expected, estimator, platoons, recalled, called, unfed } = observation;
  const coming = expectedFromNeighbours(platoons, neighbourhood, observation);
  const crossings = pedestrianLanes(read, estimator.groups);
  const completed = estimateUnseenDemand(neighbourhood, previous.unseen, {
    read,
    lamps,
    estimator,
    utilisation: observation.greenUtilisation,
    frame: observation.frame,
    diagnosis: observation.diagnosis,
    detected: expected.lanes,
    arrivalFactors: findArrivalFactors(platoons, neighbourhood, observation),
    recalled,
    unfed,
  });
  const { unseen } = completed;
  const standing = updateStandingQueues(previous.standing, {
    read,
    lamps,
    lanes: expected.lanes,
    tracks: estimator.lanes,
  });
  const { zones } = observation;
  const demand = removeMaxedOutQueues(completed.lanes, { zones, tracks: estimator.lanes, lamps });
  const lanes = [
    ...addStorageRatios(addQueueMeasurements(demand, standing), neighbourhood),
    ...crossings,
    ...recallVehicles(intersection, estimator.groups, [...recalled, ...called]),
  ];
  const spillback = findBlockedGroups(observation.fullStreets, neighbourhood, at);
  const actuations = listActuations(intersection, read, observation.diagnosis);
  const estimate: TrafficEstimate = {
    ...expected,
    lanes,
    barred: [...new Set([...expected.barred, ...completed.barred])],
    ...describeInside(
      completed.inside.map((group) => [group]),
      expected,
    ),
    ...(actuations.length > 0 && { actuations }),
    ...(coming.length > 0 && { coming }),
    ...(spillback.length > 0 && { spillback }),
    ...describeDetection(unseen),
  };
  return { estimate, state: { unseen, standing } };
};
