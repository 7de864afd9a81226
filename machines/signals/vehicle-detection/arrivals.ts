/**
 * Estimates the traffic at one intersection from its sensors. Each sensor update
 * (`sensors.read`) produces one `arrivals.expected` event, with each vehicle's earliest arrival at
 * the stop line, its waiting time, and the vehicles that do not move at green. The stage controller
 * (`signal-control/phases.ts`) runs its planner as soon as it receives that event, so the planner
 * always uses the current stage. A planner in a separate machine that sent requests could plan from
 * a stale stage.
 *
 * If no sensor reports for a few seconds, the estimate is discarded and `arrivals.lost` switches
 * the controller to operation without sensors. A single failed sensor is reported and ignored, and
 * its signal groups are put on recall. A group that is served only on call gets a call at every red
 * while its sensor has failed or is silent. An operator can override a sensor (`forced-sensors.ts`).
 *
 * Parked vehicles are left out. The departures that a long zone cannot count are inferred
 * (`presence-zones.ts`), and the vehicles that the sensors probably miss are added
 * (`estimate-completion.ts`).
 *
 * Every two seconds, the node broadcasts one datagram that lists the vehicles departing towards
 * each neighbour and the links with spillback. It uses the same messages from its neighbours to
 * add vehicles that are beyond the range of its own sensors, and to discount greens that lead into
 * links with spillback.
 *
 * Once a minute, the node reports its flows to the leader, which uses them to compute plans. The
 * leader does not need readings every second, because plans respond to traffic over hours.
 */
import { assertEvent, assign, enqueueActions, setup } from 'xstate';
import type { Lamps } from '../../../protocol/cabinet/lamp.ts';
import type { Emitted, FactOf, InboundMessageOf } from '../../../protocol/cluster/event.ts';
import { ALL } from '../../../protocol/cluster/requests.ts';
import type { Intersection, Link } from '../../../protocol/district/district.ts';
import {
  type DetectorTrust,
  forgetDetections,
  initialDetectorTrust,
  updateDetectorTrust,
} from './calls/detector-trust.ts';
import { findNewPedestrianCalls } from './calls/pedestrian-demand.ts';
import { findRecallCalls, lacksVehicleSensors } from './calls/recall.ts';
import { type CompletionState, completeEstimate } from './estimate-completion.ts';
import {
  type GreenUtilisation,
  greenUtilisationOf,
  initialGreenUtilisation,
  updateGreenUtilisation,
} from './lanes/green-utilisation.ts';
import { removeParkedVehicles, type Standstill } from './lanes/parked-vehicles.ts';
import {
  addInferredDepartures,
  advanceGreens,
  advanceZones,
  listDischargingLanes,
  listRepeatingLanes,
  type PresenceZone,
  type RunningGreen,
} from './lanes/presence-zones.ts';
import { initialStandingQueues } from './lanes/standing-queues.ts';
import {
  type EstimatorState,
  estimateTraffic,
  initialEstimatorState,
} from './lanes/traffic-estimate.ts';
import { forecastDepartures, listDepartures } from './links/departure-forecast.ts';
import {
  advancePlatoons,
  applyForecast,
  EMPTY_FORECAST_INTERVAL_MS,
  type Platoon,
} from './links/platoon-forecast.ts';
import { applyFullStreets, type FullStreet, findFullStreets } from './links/spillback.ts';
import { findUnfedGroups, type LinkUse, updateLinkUse } from './links/unused-links.ts';
import {
  extractForcedSensors,
  type ForcedSensor,
  findForcedCalls,
  selectForcedSensors,
  withForcedPedestrians,
} from './readings/forced-sensors.ts';
import {
  crossingSensor,
  diagnoseSensors,
  type SensorState,
} from './readings/sensor-diagnostics.ts';
import { findStopLineLanes } from './readings/sensor-range.ts';
import {
  listUndercountEvents,
  type QueueStart,
  trackQueueStarts,
} from './readings/unstated-zones.ts';
import { listSilenceEvents } from './unseen/blind-approaches.ts';
import { missesVehicles } from './unseen/detection-rate.ts';
import { initialUnseenDemand } from './unseen/unseen-demand.ts';

/** Time without sensor readings after which the last readings are stale, in milliseconds. */
const SENSOR_TIMEOUT_MS = 3_500;
/** Interval at which flows are reported to the leader, in milliseconds. */
const FLOW_REPORT_INTERVAL_MS = 60_000;
const SECONDS_PER_HOUR = 3600;
/** Interval at which forecasts are sent to neighbours, in milliseconds. */
const FORECAST_INTERVAL_MS = 2_000;
/**
 * Tolerance for jitter in the arrival of sensor readings, which nominally arrive once per second.
 */
const JITTER_MS = 100;

export interface ArrivalsInput {
  readonly id: string;
  readonly intersection: Intersection | null;
  /** The links that start or end at the intersection. */
  readonly links: readonly Link[];
}

export interface Context extends ArrivalsInput, CompletionState {
  readonly lamps: Lamps;
  readonly estimator: EstimatorState;
  readonly greenUtilisation: GreenUtilisation;
  /** The stopped vehicles that have left green unused, and may be parked. */
  readonly standstills: readonly Standstill[];
  readonly leader: string | null;
  /**
   * Time of the last flow report to the leader, or of the first readings if no report has been sent
   * yet.
   */
  readonly flowsReportedMs: number | null;
  /** The state of each sensor, sorted by name. */
  readonly sensors: readonly SensorState[];
  readonly trust: DetectorTrust;
  /** Sensors that an operator has overridden. */
  readonly forced: readonly ForcedSensor[];
  /** Signal groups with `onCall` that are called at every red, because their sensor has failed. */
  readonly recallCalls: readonly string[];
  /** True if the stage controller holds a traffic estimate. */
  readonly hasEstimate: boolean;
  /** Platoons approaching from neighbouring intersections. */
  readonly platoons: readonly Platoon[];
  /** Outbound links on which neighbouring intersections have reported spillback. */
  readonly fullStreets: readonly FullStreet[];
  /** Time at which the last forecast was sent, or null if that forecast was empty. */
  readonly forecastSentMs: number | null;
  /** Time at which the last empty forecast was sent. */
  readonly emptyForecastSentMs: number | null;
  readonly linkUse: LinkUse;
  readonly greens: readonly RunningGreen[];
  readonly zones: readonly PresenceZone[];
  readonly queueStarts: readonly QueueStart[];
  /** The signal group of each departure from a stop line that the next forecast will announce. */
  readonly unannounced: readonly string[];
}

export type Events =
  | FactOf<'sensors.read' | 'lamps.shown' | 'election.elected' | 'election.lost'>
  | FactOf<'orders.changed'>
  | InboundMessageOf<'arrivals.forecast'>;

const callOf = (group: string) =>
  ({ type: 'lamps.input', input: 'call', group, active: true }) as const;

/**
 * State machine that estimates the traffic at one intersection from its sensors.
 *
 * It emits `arrivals.expected` for each `sensors.read` event, and `arrivals.lost` when the readings
 * stop. It also reports failed sensors, exchanges platoon forecasts with neighbouring
 * intersections, and reports flows to the leader. Its input is the node id, the intersection and
 * the intersection's links.
 */
export const arrivalsMachine = setup({
  types: {} as { input: ArrivalsInput; context: Context; events: Events; emitted: Emitted },
  delays: { silence: SENSOR_TIMEOUT_MS },
  actions: {
    storeLampStates: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'lamps.shown');
      const { lamps } = event;
      enqueue.assign({ lamps });
      for (const group of context.recallCalls) {
        if (lamps[group] === 'red' && context.lamps[group] !== 'red') enqueue.emit(callOf(group));
      }
    }),
    storeForcedSensors: assign(({ event }) => {
      assertEvent(event, 'orders.changed');
      return { forced: extractForcedSensors(event.orders) };
    }),
    processReadings: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'sensors.read');
      const { intersection, links, lamps, forced, forecastSentMs } = context;
      if (!intersection) return;
      const { at, stepS } = event;
      const diagnosis = diagnoseSensors(context.sensors, event, {
        lamps,
        forcedAmong: selectForcedSensors(intersection, forced),
      });
      const { sensors, changed } = diagnosis;
      const greens = advanceGreens(context.greens, lamps, stepS);
      const zones = advanceZones(context.zones, {
        intersection,
        read: diagnosis.read,
        lamps,
        greens,
      });
      const queueStarts = trackQueueStarts(context.queueStarts, diagnosis.read, lamps);
      const { standstills, read } = removeParkedVehicles(
        context.standstills,
        withForcedPedestrians(addInferredDepartures(diagnosis.read, zones), intersection, forced),
        { lamps, groups: context.estimator.groups },
      );
      const called = findForcedCalls(intersection, sensors, forced);
      const discharging = listDischargingLanes(zones);
      const { estimator, expected } = estimateTraffic(intersection, context.estimator, {
        read,
        lamps,
        discharging,
      });
      const neighbourhood = { intersection, links };
      const unfed = findUnfedGroups(context.linkUse, neighbourhood);
      const greenUtilisation = updateGreenUtilisation(intersection, context.greenUtilisation, {
        expected,
        lamps,
      });
      const platoons = advancePlatoons(context.platoons, { at, stepS });
      const hasEstimate = !lacksVehicleSensors(intersection, read, diagnosis.recalled);
      const recallCalls = findRecallCalls(intersection, diagnosis.recalled, { hasEstimate });
      const trust = updateDetectorTrust(intersection, context.trust, {
        at,
        diagnosis,
        detected: expected.lanes,
        isPartial: event.connectedOnly === true || missesVehicles(context.unseen.detection),
      });
      enqueue.assign({
        trust,
        hasEstimate,
        recallCalls,
        estimator,
        standstills,
        greens,
        zones,
        queueStarts,
        sensors,
        greenUtilisation,
        platoons,
        flowsReportedMs: hasEstimate ? (context.flowsReportedMs ?? at) : null,
      });
      for (const { sensor, fault, groups } of changed) {
        const reason = event.failed?.find((failure) => failure.sensor === sensor)?.reason;
        const details = { groups: [...groups], ...(reason !== undefined && { reason }) };
        if (fault) enqueue.emit({ type: 'sensors.failed', sensor, fault, ...details });
        else enqueue.emit({ type: 'sensors.restored', sensor });
      }
      for (const one of listUndercountEvents(context.queueStarts, queueStarts)) enqueue.emit(one);
      const groupStates = { before: context.estimator.groups, now: estimator.groups };
      // A source that places its own calls cannot repeat those that a restarted node has missed.
      const hasCalled = event.placesCalls === true && context.estimator.steps > 0;
      const newCalls = findNewPedestrianCalls(read, intersection, groupStates).filter(
        (group) => !hasCalled || forced.some(({ of }) => of === crossingSensor(group)),
      );
      const newRecalls = recallCalls.filter((group) => !context.recallCalls.includes(group));
      for (const group of new Set([...newCalls, ...newRecalls])) enqueue.emit(callOf(group));
      if (!hasEstimate) {
        if (context.hasEstimate)
          enqueue.emit({ type: 'arrivals.lost', reason: 'all vehicle sensors have failed' });
        return;
      }
      const { estimate, state } = completeEstimate(neighbourhood, context, {
        at,
        read,
        lamps,
        expected,
        estimator,
        frame: addInferredDepartures(event, zones),
        zones,
        diagnosis,
        greenUtilisation,
        platoons,
        fullStreets: context.fullStreets,
        recalled: diagnosis.recalled,
        called,
        unfed,
      });
      enqueue.assign(state);
      const silences = listSilenceEvents(
        intersection,
        context.unseen.activity,
        state.unseen.activity,
      );
      for (const one of silences) enqueue.emit(one);
      enqueue.emit({
        type: 'arrivals.expected',
        ...estimate,
        ...(trust.trusted.length > 0 && { trusted: trust.trusted }),
        ...(event.requestedStage !== undefined && { requestedStage: event.requestedStage }),
      });
      const stopLineLanes = findStopLineLanes(intersection, read);
      const repeating = listRepeatingLanes(read, discharging);
      const tracks = estimator.lanes.filter(
        ({ lane }) => stopLineLanes.has(lane) && !repeating.includes(lane),
      );
      const departed = [
        ...context.unannounced,
        ...listDepartures(context.estimator.lanes, tracks, lamps),
      ];
      const isDue =
        forecastSentMs === null || at - forecastSentMs >= FORECAST_INTERVAL_MS - JITTER_MS;
      enqueue.assign({ unannounced: isDue ? [] : departed });
      if (!isDue) return;
      const lanes = expected.lanes.filter(({ lane }) => !stopLineLanes.has(lane));
      const streets = forecastDepartures(neighbourhood, { expected: { lanes }, departed, lamps });
      const full = findFullStreets(neighbourhood, expected, state.unseen.stopLines);
      const hasContent = streets.length + full.length > 0;
      const isRepeatDue =
        links.some(({ from }) => from === intersection.id) &&
        at - (context.emptyForecastSentMs ?? Number.NEGATIVE_INFINITY) >=
          EMPTY_FORECAST_INTERVAL_MS;
      if (!hasContent && forecastSentMs === null && !isRepeatDue) return;
      enqueue.assign(
        hasContent ? { forecastSentMs: at } : { forecastSentMs: null, emptyForecastSentMs: at },
      );
      enqueue.emit({
        type: 'wire.send',
        to: ALL,
        message: { type: 'arrivals.forecast', intersection: intersection.id, streets, full },
      });
    }),
    storeForecast: assign(({ context, event }) => {
      assertEvent(event, 'arrivals.forecast');
      const { intersection, links, platoons, fullStreets, linkUse } = context;
      if (!intersection) return {};
      if (intersection.forecasts === false) return {};
      const { at, intersection: from } = event;
      const neighbourhood = { intersection, links };
      return {
        platoons: applyForecast(platoons, neighbourhood, { forecast: event, at }),
        linkUse: updateLinkUse(linkUse, neighbourhood, event),
        fullStreets: applyFullStreets(fullStreets, neighbourhood, { from, full: event.full, at }),
      };
    }),
    /**
     * Reports the flows to the leader. If this node is the leader, emits a local event instead of a
     * message.
     */
    reportFlows: enqueueActions(({ context, event, enqueue }) => {
      const { id, intersection, leader, flowsReportedMs, estimator, greenUtilisation } = context;
      if (!intersection || flowsReportedMs === null || leader === null) return;
      // A plan for a fraction of the traffic would have too little green.
      if (missesVehicles(context.unseen.detection)) return;
      if (context.sensors.some(({ fault, lanes }) => fault && lanes.length > 0)) return;
      if (event.at - flowsReportedMs < FLOW_REPORT_INTERVAL_MS) return;
      const flows = estimator.groups.map(({ group, flow }) => ({
        group,
        perHour: Math.round(flow * SECONDS_PER_HOUR),
        used: Math.round(greenUtilisationOf(greenUtilisation, group) * 1000) / 1000,
      }));
      const report = { intersection: intersection.id, flows };
      enqueue.assign({ flowsReportedMs: event.at });
      enqueue.emit(
        leader === id
          ? { type: 'arrivals.counted', ...report }
          : { type: 'wire.send', to: leader, message: { type: 'arrivals.tell', ...report } },
      );
    }),
    storeLeader: assign(({ event }) => ({
      leader: event.type === 'election.elected' ? event.leader : null,
    })),
    resetEstimate: assign(({ context: { intersection, trust } }) => ({
      trust: forgetDetections(trust),
      estimator: initialEstimatorState(intersection ?? { groups: [] }),
      standing: initialStandingQueues,
      greens: [],
      zones: [],
      unannounced: [],
      greenUtilisation: initialGreenUtilisation(intersection ?? { groups: [] }),
      flowsReportedMs: null,
      hasEstimate: false,
    })),
    reportLoss: enqueueActions(({ context, enqueue }) => {
      enqueue.emit({ type: 'arrivals.lost', reason: 'the sensors have stopped reporting' });
      const { intersection, sensors, forced } = context;
      if (!intersection) return;
      const overridden = selectForcedSensors(intersection, forced)(sensors);
      const silent = sensors.filter((one) => one.lanes.length > 0 && !overridden.has(one));
      const groups = [...context.recallCalls, ...silent.flatMap((one) => one.groups)];
      const recallCalls = findRecallCalls(intersection, groups, { hasEstimate: false });
      enqueue.assign({ recallCalls });
      for (const group of recallCalls) {
        if (!context.recallCalls.includes(group)) enqueue.emit(callOf(group));
      }
    }),
  },
}).createMachine({
  id: 'arrivals',
  description: 'Vehicle detection: estimates the approaching traffic from sensor readings.',
  context: ({ input }) => ({
    ...input,
    lamps: {},
    standstills: [],
    unseen: initialUnseenDemand,
    sensors: [],
    trust: initialDetectorTrust,
    forced: [],
    recallCalls: [],
    hasEstimate: false,
    estimator: initialEstimatorState(input.intersection ?? { groups: [] }),
    greenUtilisation: initialGreenUtilisation(input.intersection ?? { groups: [] }),
    leader: null,
    flowsReportedMs: null,
    platoons: [],
    fullStreets: [],
    forecastSentMs: null,
    emptyForecastSentMs: null,
    linkUse: [],
    greens: [],
    zones: [],
    queueStarts: [],
    unannounced: [],
    standing: initialStandingQueues,
  }),
  initial: 'blind',
  on: {
    'lamps.shown': {
      description: 'Records the signal states, and renews recalls at the start of red.',
      actions: 'storeLampStates',
    },
    'orders.changed': {
      description: 'Records the sensors that an operator has overridden.',
      actions: 'storeForcedSensors',
    },
    'election.elected': { description: 'Records the new leader.', actions: 'storeLeader' },
    'election.lost': { description: 'Records that no leader is known.', actions: 'storeLeader' },
    'arrivals.forecast': {
      description: "Records a neighbour's platoon forecast and spillback.",
      actions: 'storeForecast',
    },
  },
  states: {
    blind: {
      description: 'No sensor readings are being received.',
      entry: 'resetEstimate',
      on: {
        'sensors.read': {
          description: 'Sensor readings have started: estimates the traffic.',
          target: 'sighted',
          actions: 'processReadings',
        },
      },
    },
    sighted: {
      description: 'Sensor readings are being received.',
      on: {
        'sensors.read': {
          description: 'Updates the estimate, and reports the flows once a minute.',
          target: 'sighted',
          reenter: true,
          actions: ['processReadings', 'reportFlows'],
        },
      },
      after: {
        silence: {
          description: 'Sensor timeout: discards the estimate and places recalls.',
          target: 'blind',
          actions: 'reportLoss',
        },
      },
    },
  },
});
