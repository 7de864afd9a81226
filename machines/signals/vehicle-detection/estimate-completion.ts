/**
 * Completes the detected traffic with the vehicles that the sensors probably miss, the quality of
 * detection, and the signs of congestion. It reports only facts: signal control decides what follows
 * from them (`estimate-quality.ts`, `congestion-policy.ts`).
 */
import type { Context } from './arrivals-context.ts';
import { describeActuations } from './calls/actuations.ts';
import { pedestrianLanes } from './calls/pedestrian-demand.ts';
import { recallVehicles } from './calls/recall.ts';
import { addInferredDepartures, removeMaxedOutQueues } from './lanes/presence-zones.ts';
import { updateSplitFailures } from './lanes/split-failures.ts';
import { addQueueMeasurements, updateStandingQueues } from './lanes/standing-queues.ts';
import { describeInside, type TrafficEstimate } from './lanes/traffic-estimate.ts';
import { expectedFromNeighbours, forecastArrivalFactors } from './links/platoon-forecast.ts';
import { addStorageRatios } from './links/queue-storage.ts';
import { findBlockedGroups } from './links/spillback.ts';
import { findUnfedGroups } from './links/unused-links.ts';
import type { Observation } from './observation.ts';
import { findForcedCalls } from './readings/forced-sensors.ts';
import { updateDilemmaExposure } from './unseen/dilemma-exposure.ts';
import { describeDetection, estimateUnseenDemand } from './unseen/unseen-demand.ts';

/** Returns the estimate for the stage controller, and the state for the next sensor update. */
export const completeEstimate = (
  previous: Context,
  { intersection, event, diagnosis, read, expected, state }: Observation,
): {
  estimate: TrafficEstimate;
  state: Pick<Context, 'unseen' | 'standing' | 'dilemma' | 'stopLineFlows'>;
} => {
  const { lamps, links } = previous;
  const { estimator, platoons, zones } = state;
  const { recalled } = diagnosis;
  const neighbourhood = { intersection, links };
  const observation = { at: event.at, read, lamps, expected };
  const coming = expectedFromNeighbours(platoons, neighbourhood, observation);
  const crossings = pedestrianLanes(read, estimator.groups);
  const completed = estimateUnseenDemand(neighbourhood, previous.unseen, {
    read,
    lamps,
    estimator,
    utilisation: state.greenUtilisation,
    frame: addInferredDepartures(event, zones),
    diagnosis,
    detected: expected.lanes,
    arrivalFactors: forecastArrivalFactors(platoons, neighbourhood, observation),
    recalled,
    unfed: findUnfedGroups(previous.linkUse, neighbourhood),
  });
  const { unseen } = completed;
  const standing = updateStandingQueues(previous.standing, {
    read,
    lamps,
    lanes: expected.lanes,
    tracks: estimator.lanes,
  });
  const called = findForcedCalls(intersection, diagnosis.sensors, previous.forced);
  const demand = removeMaxedOutQueues(completed.lanes, { zones, tracks: estimator.lanes, lamps });
  const lanes = [
    ...addStorageRatios(addQueueMeasurements(demand, standing), neighbourhood),
    ...crossings,
    ...recallVehicles(intersection, estimator.groups, [...recalled, ...called]),
  ];
  const spillback = findBlockedGroups(previous.fullStreets, neighbourhood, event.at);
  const dilemma = updateDilemmaExposure(previous.dilemma, intersection, {
    ...observation,
    diagnosis,
    observedS: estimator.steps * read.stepS,
  });
  const splits = updateSplitFailures(previous.stopLineFlows, event, lamps);
  const estimate: TrafficEstimate = {
    ...expected,
    lanes,
    barred: [...new Set([...expected.barred, ...completed.barred])],
    ...describeInside(
      completed.inside.map((group) => [group]),
      expected,
    ),
    ...describeActuations(intersection, read, diagnosis),
    ...(coming.length > 0 && { coming }),
    ...(spillback.length > 0 && { spillback }),
    ...(recalled.length > 0 && { undetected: [...recalled] }),
    ...describeDetection(unseen),
    ...dilemma.estimate,
    ...splits.estimate,
  };
  return {
    estimate,
    state: { unseen, standing, dilemma: dilemma.exposure, stopLineFlows: splits.flows },
  };
};
