/**
 * The steps that `arrivals.ts` takes after each observation. Each reads the context as it was before
 * the sensor frame.
 */

import { ALL } from '../../../protocol/cluster/requests.ts';
import type { Emitted } from '../../../protocol/district/events/event.ts';
import type { Context } from './arrivals-context.ts';
import { updateDetectorTrust } from './calls/detector-trust.ts';
import { findNewPedestrianCalls } from './calls/pedestrian-demand.ts';
import { findRecallCalls } from './calls/recall.ts';
import { completeEstimate } from './estimate-completion.ts';
import { listRepeatingLanes } from './lanes/presence-zones.ts';
import { forecastDepartures, listDepartures } from './links/departure-forecast.ts';
import { EMPTY_FORECAST_INTERVAL_MS } from './links/platoon-forecast.ts';
import { findFullStreets } from './links/spillback.ts';
import type { Observation } from './observation.ts';
import { crossingSensor } from './readings/sensor-diagnostics.ts';
import { findStopLineLanes } from './readings/sensor-range.ts';
import { listUndercountEvents } from './readings/unstated-zones.ts';
import { listSilenceEvents } from './unseen/blind-approaches.ts';
import { missesVehicles } from './unseen/detection-rate.ts';
import type { UnseenDemand } from './unseen/unseen-demand.ts';

/** Interval at which forecasts are sent to neighbours, in milliseconds. */
const FORECAST_INTERVAL_MS = 2_000;
/** Tolerance for jitter in the arrival of sensor readings, which nominally arrive once per second. */
const JITTER_MS = 100;

interface Step {
  readonly changes: Partial<Context>;
  readonly outputs: readonly Emitted[];
}

const callOf = (group: string) =>
  ({ type: 'lamps.input', input: 'call', group, active: true }) as const;

export const internalCallOf = (group: string) => ({ ...callOf(group), isInternal: true });

/** Reports the sensors that have failed, have recovered or count too few vehicles. */
const reportSensors = (context: Context, { event, diagnosis, state }: Observation): Step => {
  const reports = diagnosis.changed.map(({ sensor, fault, groups }): Emitted => {
    if (!fault) return { type: 'sensors.restored', sensor };
    const reason = event.failed?.find((failure) => failure.sensor === sensor)?.reason;
    const details = { groups: [...groups], ...(reason !== undefined && { reason }) };
    return { type: 'sensors.failed', sensor, fault, ...details };
  });
  return {
    changes: { sensors: diagnosis.sensors },
    outputs: [...reports, ...listUndercountEvents(context.queueStarts, state.queueStarts)],
  };
};

/** Calls the crossings at which somebody has begun to wait, and the groups that are newly on recall. */
const placeCalls = (context: Context, observation: Observation): Step => {
  const { intersection, event, diagnosis, read, hasEstimate, state } = observation;
  const groupStates = { before: context.estimator.groups, now: state.estimator.groups };
  // A source that places its own calls cannot repeat those that a restarted node has missed.
  const hasCalled = event.placesCalls === true && context.estimator.steps > 0;
  const newCalls = findNewPedestrianCalls(read, intersection, groupStates).filter(
    (group) => !hasCalled || context.forced.some(({ of }) => of === crossingSensor(group)),
  );
  const recallCalls = findRecallCalls(intersection, diagnosis.recalled, { hasEstimate });
  const newRecalls = recallCalls.filter((group) => !context.recallCalls.includes(group));
  const isDetected = (group: string) =>
    event.placesCalls !== true &&
    newCalls.includes(group) &&
    event.people?.some((one) => one.group === group && one.waiting > 0);
  return {
    changes: { recallCalls },
    outputs: [...new Set([...newCalls, ...newRecalls])].map((group) =>
      isDetected(group) ? callOf(group) : internalCallOf(group),
    ),
  };
};

/** Sends the completed estimate to the stage controller, or reports that there is none any more. */
const publishEstimate = (context: Context, observation: Observation): Step => {
  const { intersection, event, diagnosis, expected, hasEstimate } = observation;
  const { at, requestedStage } = event;
  const trust = updateDetectorTrust(intersection, context.trust, {
    at,
    diagnosis,
    detected: expected.lanes,
    isPartial: event.connectedOnly === true || missesVehicles(context.unseen.detection),
  });
  if (!hasEstimate) {
    const loss: Emitted = { type: 'arrivals.lost', reason: 'all vehicle sensors have failed' };
    return {
      changes: { trust, hasEstimate, flowsReportedMs: null },
      outputs: context.hasEstimate ? [loss] : [],
    };
  }
  const { estimate, state } = completeEstimate(context, observation);
  return {
    changes: { trust, hasEstimate, flowsReportedMs: context.flowsReportedMs ?? at, ...state },
    outputs: [
      ...listSilenceEvents(intersection, context.unseen.activity, state.unseen.activity),
      {
        type: 'arrivals.expected',
        ...estimate,
        ...(trust.trusted.length > 0 && { trusted: trust.trusted }),
        ...(requestedStage !== undefined && { requestedStage }),
      },
    ],
  };
};

/** Collects the departures, and sends them to the neighbours with the full links when that is due. */
const sendForecast = (
  context: Context,
  observation: Observation,
  { stopLines }: UnseenDemand,
): Step => {
  const { links, lamps, forecastSentMs } = context;
  const { intersection, event, read, discharging, expected, state } = observation;
  const { at } = event;
  const stopLineLanes = findStopLineLanes(intersection, read);
  const repeating = listRepeatingLanes(read, discharging);
  const tracks = state.estimator.lanes.filter(
    ({ lane }) => stopLineLanes.has(lane) && !repeating.includes(lane),
  );
  const departed = [
    ...context.unannounced,
    ...listDepartures(context.estimator.lanes, tracks, lamps),
  ];
  const isDue = forecastSentMs === null || at - forecastSentMs >= FORECAST_INTERVAL_MS - JITTER_MS;
  if (!isDue) return { changes: { unannounced: departed }, outputs: [] };
  const neighbourhood = { intersection, links };
  const lanes = expected.lanes.filter(({ lane }) => !stopLineLanes.has(lane));
  const streets = forecastDepartures(neighbourhood, { expected: { lanes }, departed, lamps });
  const full = findFullStreets(neighbourhood, expected, stopLines);
  const hasContent = streets.length + full.length > 0;
  const isRepeatDue =
    links.some(({ from }) => from === intersection.id) &&
    at - (context.emptyForecastSentMs ?? Number.NEGATIVE_INFINITY) >= EMPTY_FORECAST_INTERVAL_MS;
  if (!hasContent && forecastSentMs === null && !isRepeatDue)
    return { changes: { unannounced: [] }, outputs: [] };
  const sent = hasContent
    ? { forecastSentMs: at }
    : { forecastSentMs: null, emptyForecastSentMs: at };
  const message = {
    type: 'arrivals.forecast' as const,
    intersection: intersection.id,
    streets,
    full,
  };
  return {
    changes: { unannounced: [], ...sent },
    outputs: [{ type: 'wire.send', to: ALL, message }],
  };
};

/** Returns the results of all steps, in the order in which their events are emitted. */
export const runSteps = (context: Context, observation: Observation): Step[] => {
  const estimate = publishEstimate(context, observation);
  const { unseen } = estimate.changes;
  return [
    reportSensors(context, observation),
    placeCalls(context, observation),
    estimate,
    ...(unseen ? [sendForecast(context, observation, unseen)] : []),
  ];
};
