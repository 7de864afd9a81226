/**
 * Completes the detected traffic with what the sensors cannot report, and with the rules for
 * congestion. Pure helper functions for `arrivals.ts`.
 *
 * For adaptive control, the estimate also has the vehicles that the sensors probably miss
 * (`unseen-demand.ts`, `loop-demand.ts`). With loops, it protects the green of saturated lanes
 * (`standing-queues.ts`). In congestion, it marks the links that are filling up (`queue-storage.ts`)
 * and shares blocked exits (`shared-exits.ts`).
 */
import type { Lamps } from '../../protocol/cabinet/lamp.ts';
import type { SensorFrame } from '../../protocol/cabinet/sensor-readings.ts';
import type { GreenUtilisation } from './green-utilisation.ts';
import { addUnseenVehicles, type LoopDemand, withoutDischarging } from './loop-demand.ts';
import { pedestrianLanes } from './pedestrian-demand.ts';
import { expectedFromNeighbours, type Neighbourhood, type Platoon } from './platoon-forecast.ts';
import { addStorageRatios, limitDischarging } from './queue-storage.ts';
import { recallVehicles } from './recall.ts';
import { findHeldBackGroups, type SharedExits, updateSharedExits } from './shared-exits.ts';
import { type FullStreet, findBlockedGroups, findInternallyBlockedGroups } from './spillback.ts';
import {
  findDischargingGroups,
  prefersProgram,
  type StandingQueues,
  updateStandingQueues,
} from './standing-queues.ts';
import type { EstimatorState, TrafficEstimate } from './traffic-estimate.ts';
import { estimateUnseenDemand, isUnreliable, type UnseenDemand } from './unseen-demand.ts';

/** The state that carries over between sensor updates. */
export interface CompletionState {
  readonly unseen: UnseenDemand;
  readonly standing: StandingQueues;
  readonly exits: SharedExits;
}

/** What one sensor update has established. */
interface Observation {
  readonly at: number;
  readonly read: SensorFrame;
  readonly lamps: Lamps;
  readonly expected: TrafficEstimate;
  readonly estimator: EstimatorState;
  readonly loopDemand: LoopDemand;
  readonly greenUtilisation: GreenUtilisation;
  readonly platoons: readonly Platoon[];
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
  const { at, read, lamps, expected, estimator, loopDemand, recalled, called, unfed } = observation;
  const coming = expectedFromNeighbours(observation.platoons, neighbourhood, {
    expected,
    read,
    at,
  });
  const crossings = pedestrianLanes(read, estimator.groups);
  const completed = estimateUnseenDemand(intersection, previous.unseen, {
    read,
    lamps,
    estimator,
    utilisation: observation.greenUtilisation,
    detected: addUnseenVehicles(expected.lanes, loopDemand, estimator.lanes),
    recalled,
    unfed,
    isIdle: expected.lanes.length + crossings.length + coming.length === 0,
  });
  const { unseen } = completed;
  const standing = updateStandingQueues(intersection, previous.standing, { read, lamps });
  const tracks = estimator.lanes;
  const exits = updateSharedExits(intersection, previous.exits, { read, tracks, lamps });
  const fallsBack = isUnreliable(intersection, unseen) || prefersProgram(standing);
  const lanes = [
    ...addStorageRatios(completed.lanes, neighbourhood, standing),
    ...crossings,
    ...recallVehicles(intersection, estimator.groups, [...recalled, ...called]),
  ];
  const heldBack = findHeldBackGroups(intersection, exits);
  const discharging = limitDischarging(
    findDischargingGroups(intersection, standing, estimator),
    neighbourhood,
    lanes,
  ).filter((group) => !heldBack.includes(group));
  const blocked = [
    ...heldBack,
    ...withoutDischarging(expected.stuck, loopDemand, { tracks, lamps }),
    ...findBlockedGroups(observation.fullStreets, neighbourhood, at),
    ...findInternallyBlockedGroups(intersection, expected, lamps),
  ];
  const estimate: TrafficEstimate = {
    ...expected,
    lanes,
    inside: expected.inside + completed.inside,
    stuck: [...new Set(blocked)],
    ...(coming.length > 0 && { coming }),
    ...(discharging.length > 0 && { discharging }),
    ...(fallsBack && { isUnreliable: true }),
  };
  return { estimate, state: { unseen, standing, exits } };
};
