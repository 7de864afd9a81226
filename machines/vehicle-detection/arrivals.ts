/**
 * Estimates the traffic at one intersection from its sensors. Each step of readings
 * (`sensors.read`) produces one `arrivals.expected` event, with each vehicle's earliest arrival at
 * the stop line, its waiting time, and the vehicles that do not move at green. The stage controller
 * (`signal-control/phases.ts`) runs its planner as soon as it receives that event, so the planner
 * always uses the current stage. A planner in a separate machine that sent requests could plan from
 * a stale stage.
 *
 * If no sensor reports for a few steps, the estimate is discarded and `arrivals.lost` switches the
 * controller to operation without sensors. A single failed sensor is reported and ignored, and its
 * signal groups are put on recall. An operator can override a sensor (`forced-sensors.ts`).
 *
 * Every two seconds, the node broadcasts one datagram that lists the vehicles departing towards
 * each neighbour and the streets that are full. It uses the same messages from its neighbours to
 * add vehicles that are beyond the range of its own sensors, and to discount greens that lead into
 * full streets.
 *
 * Once a minute, the node reports its flows to the leader, which uses them to compute plans. The
 * leader does not need readings every second, because plans respond to traffic over hours.
 */
import { assertEvent, assign, emit, enqueueActions, setup } from 'xstate';
import type { Lamps } from '../../protocol/cabinet/lamp.ts';
import { ALL, type Emitted, type FactAs, type HeardAs } from '../../protocol/cluster/event.ts';
import type { Intersection, Link } from '../../protocol/district/district.ts';
import {
  calledByForce,
  type ForcedSensor,
  forcedAmong,
  forcedSensorsIn,
  withForcedPeople,
} from './forced-sensors.ts';
import { type GreenUse, greenUseOf, initialGreenUse, updateGreenUse } from './green-utilisation.ts';
import { newCalls, waitingPeople } from './people-waiting.ts';
import {
  advancePlatoons,
  applyForecast,
  expectedFromNeighbours,
  forecastDepartures,
  type Platoon,
} from './platoon-forecast.ts';
import { recallVehicles } from './recall.ts';
import { diagnoseSensors, type SensorState } from './sensor-diagnostics.ts';
import {
  applyFullStreets,
  blockedGroups,
  type FullStreet,
  findFullStreets,
  groupsIntoFullInside,
} from './spillback.ts';
import { type EstimatorState, estimateTraffic, initialEstimatorState } from './traffic-estimate.ts';

/** Time without sensor readings after which the last readings are stale, in milliseconds. */
const SILENCE_MS_MAX = 3_500;
/** Interval at which flows are reported to the leader, in milliseconds. */
const REPORT_MS = 60_000;
const HOUR_S = 3600;
/** Interval at which forecasts are sent to neighbours, in milliseconds. */
const FORECAST_MS = 2_000;
/**
 * Tolerance for jitter in the arrival of sensor readings, which nominally arrive once per second.
 */
const EARLY_MS = 100;

export interface ArrivalsInput {
  readonly id: string;
  readonly intersection: Intersection | null;
  /** The links that start or end at the intersection. */
  readonly links: readonly Link[];
}

export interface Context extends ArrivalsInput {
  readonly lamps: Lamps;
  readonly estimator: EstimatorState;
  readonly greenUtilisation: GreenUse;
  readonly leader: string | null;
  /**
   * Time of the last flow report to the leader, or of the first readings if no report has been sent
   * yet.
   */
  readonly flowsReportedMs: number | null;
  /** The state of each sensor, sorted by name. */
  readonly sensors: readonly SensorState[];
  /** Sensors that an operator has overridden. */
  readonly forced: readonly ForcedSensor[];
  /** Platoons approaching from neighbouring intersections. */
  readonly platoons: readonly Platoon[];
  /** Outbound streets that neighbours have reported as full. */
  readonly fullStreets: readonly FullStreet[];
  /** Time at which the last forecast was sent, or null if that forecast was empty. */
  readonly forecastSentMs: number | null;
}

export type Events =
  | FactAs<'sensors.read' | 'lamps.shown' | 'election.elected' | 'election.lost'>
  | FactAs<'orders.changed'>
  | HeardAs<'arrivals.forecast'>;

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
  delays: { silence: SILENCE_MS_MAX },
  actions: {
    noteLamps: assign(({ event }) => {
      assertEvent(event, 'lamps.shown');
      return { lamps: event.lamps };
    }),
    noteForced: assign(({ event }) => {
      assertEvent(event, 'orders.changed');
      return { forced: forcedSensorsIn(event.orders) };
    }),
    processReadings: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'sensors.read');
      const { intersection, links, lamps, forced, forecastSentMs } = context;
      if (!intersection) return;
      const { at, stepS } = event;
      const diagnosis = diagnoseSensors(context.sensors, event, {
        lamps,
        forcedAmong: forcedAmong(intersection, forced),
      });
      const { sensors, changed } = diagnosis;
      const read = withForcedPeople(diagnosis.read, intersection, forced);
      const called = calledByForce(intersection, sensors, forced);
      const { estimator, expected } = estimateTraffic(intersection, context.estimator, {
        read,
        lamps,
      });
      const greenUtilisation = updateGreenUse(intersection, context.greenUtilisation, {
        expected,
        lamps,
      });
      const platoons = advancePlatoons(context.platoons, { at, stepS });
      enqueue.assign({
        estimator,
        sensors,
        greenUtilisation,
        platoons,
        flowsReportedMs: context.flowsReportedMs ?? at,
      });
      for (const { sensor, fault, groups } of changed) {
        if (fault) enqueue.emit({ type: 'sensors.failed', sensor, fault, groups: [...groups] });
        else enqueue.emit({ type: 'sensors.restored', sensor });
      }
      const held = { before: context.estimator.groups, now: estimator.groups };
      for (const group of newCalls(read, intersection, held)) {
        enqueue.emit({ type: 'lamps.input', input: 'call', group, active: true });
      }
      const lanes = [
        ...expected.lanes,
        ...waitingPeople(read, estimator.groups),
        ...recallVehicles(intersection, estimator.groups, [...diagnosis.recalled, ...called]),
      ];
      const street = { intersection, links };
      const coming = expectedFromNeighbours(platoons, street, { expected, read, at });
      const blocked = [
        ...blockedGroups(context.fullStreets, street, at),
        ...groupsIntoFullInside(intersection, expected, lamps),
      ];
      enqueue.emit({
        type: 'arrivals.expected',
        ...expected,
        lanes,
        stuck: [...new Set([...expected.stuck, ...blocked])],
        ...(coming.length > 0 && { coming }),
      });
      if (forecastSentMs !== null && at - forecastSentMs < FORECAST_MS - EARLY_MS) return;
      const streets = forecastDepartures(street, { expected, lamps });
      const full = findFullStreets(street, expected);
      const hasNews = streets.length + full.length > 0;
      enqueue.assign({ forecastSentMs: hasNews ? at : null });
      if (!hasNews && forecastSentMs === null) return;
      enqueue.emit({
        type: 'wire.send',
        to: ALL,
        message: { type: 'arrivals.forecast', intersection: intersection.id, streets, full },
      });
    }),
    storeForecast: assign(({ context: { intersection, links, platoons, fullStreets }, event }) => {
      assertEvent(event, 'arrivals.forecast');
      if (!intersection) return {};
      if (intersection.forecasts === false) return {};
      const { at, intersection: from } = event;
      const street = { intersection, links };
      return {
        platoons: applyForecast(platoons, street, { forecast: event, at }),
        fullStreets: applyFullStreets(fullStreets, street, { from, full: event.full, at }),
      };
    }),
    /**
     * Reports the flows to the leader. If this node is the leader, emits a local event instead of a
     * message.
     */
    reportFlows: enqueueActions(({ context, event, enqueue }) => {
      const { id, intersection, leader, flowsReportedMs, estimator, greenUtilisation } = context;
      if (!intersection || flowsReportedMs === null || leader === null) return;
      if (event.at - flowsReportedMs < REPORT_MS) return;
      const flows = estimator.groups.map(({ group, flow }) => ({
        group,
        perHour: Math.round(flow * HOUR_S),
        used: Math.round(greenUseOf(greenUtilisation, group) * 1000) / 1000,
      }));
      const counted = { intersection: intersection.id, flows };
      enqueue.assign({ flowsReportedMs: event.at });
      enqueue.emit(
        leader === id
          ? { type: 'arrivals.counted', ...counted }
          : { type: 'wire.send', to: leader, message: { type: 'arrivals.tell', ...counted } },
      );
    }),
    noteLeader: assign(({ event }) => ({
      leader: event.type === 'election.elected' ? event.leader : null,
    })),
    resetEstimate: assign(({ context: { intersection } }) => ({
      estimator: initialEstimatorState(intersection ?? { groups: [] }),
      greenUtilisation: initialGreenUse(intersection ?? { groups: [] }),
      flowsReportedMs: null,
    })),
    reportLoss: emit({
      type: 'arrivals.lost' as const,
      reason: 'the sensors have stopped reporting',
    }),
  },
}).createMachine({
  id: 'arrivals',
  context: ({ input }) => ({
    ...input,
    lamps: {},
    sensors: [],
    forced: [],
    estimator: initialEstimatorState(input.intersection ?? { groups: [] }),
    greenUtilisation: initialGreenUse(input.intersection ?? { groups: [] }),
    leader: null,
    flowsReportedMs: null,
    platoons: [],
    fullStreets: [],
    forecastSentMs: null,
  }),
  initial: 'blind',
  on: {
    'lamps.shown': { actions: 'noteLamps' },
    'orders.changed': { actions: 'noteForced' },
    'election.elected': { actions: 'noteLeader' },
    'election.lost': { actions: 'noteLeader' },
    'arrivals.forecast': { actions: 'storeForecast' },
  },
  states: {
    /** No sensor readings are being received. */
    blind: {
      entry: 'resetEstimate',
      on: { 'sensors.read': { target: 'sighted', actions: 'processReadings' } },
    },
    sighted: {
      on: {
        'sensors.read': {
          target: 'sighted',
          reenter: true,
          actions: ['processReadings', 'reportFlows'],
        },
      },
      after: { silence: { target: 'blind', actions: 'reportLoss' } },
    },
  },
});
