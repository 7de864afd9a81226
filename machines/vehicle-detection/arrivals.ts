/**
 * Estimates the traffic of one intersection from its sensors. Every step of readings
 * (`sensors.read`) becomes one `arrivals.expected`: when each vehicle could reach the stop line,
 * how long it has waited, and which vehicles do not move at green. The stage controller
 * (`signal-control/phases.ts`) asks its planner as soon as it receives that event, so the planner
 * always plans with the stage that is really lit. A planner that is a machine of its own and sends
 * requests would plan with a stage that may have changed meanwhile.
 *
 * When all sensors are silent for a few steps, the estimate is dropped and `arrivals.lost` makes
 * the lamps run without sensors. A single sensor that fails is reported and left out, and its
 * signal groups are put on recall. What people ordered stands in place of a sensor
 * (`forced-sensors.ts`).
 *
 * Every other second the node sends all others one datagram: which vehicles leave towards each
 * neighbour, and which streets are full. From the same messages of its neighbours it adds vehicles
 * that its own sensors cannot see yet, and does not count on greens that lead into full streets.
 *
 * Once a minute the leader gets the flows, for its plans. It does not get sensor readings each
 * second, because plans follow hours and not seconds.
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

/** After this silence the last readings are too old to be used. In milliseconds. */
const SILENCE_MS_MAX = 3_500;
/** How often flows are reported to the leader. In milliseconds. */
const REPORT_MS = 60_000;
const HOUR_S = 3600;
/** How often forecasts are sent to neighbours. In milliseconds. */
const FORECAST_MS = 2_000;
/** Readings arrive once a second, but not to the millisecond. */
const EARLY_MS = 100;

export interface ArrivalsInput {
  readonly id: string;
  readonly intersection: Intersection | null;
  /** The links from and to the intersection. */
  readonly links: readonly Link[];
}

export interface Context extends ArrivalsInput {
  readonly lamps: Lamps;
  readonly estimator: EstimatorState;
  readonly use: GreenUse;
  readonly leader: string | null;
  /** When flows were last reported to the leader, or when the first readings came. */
  readonly flowsReportedMs: number | null;
  /** The state of each sensor, sorted by name. */
  readonly sensors: readonly SensorState[];
  /** Sensors in whose place an order of people stands. */
  readonly forced: readonly ForcedSensor[];
  /** Vehicles on their way from neighbours. */
  readonly platoons: readonly Platoon[];
  /** Streets to neighbours that have no room. */
  readonly full: readonly FullStreet[];
  /** When a forecast was last sent; null when the last one was empty. */
  readonly forecastSentMs: number | null;
}

export type Events =
  | FactAs<'sensors.read' | 'lamps.shown' | 'election.elected' | 'election.lost'>
  | FactAs<'orders.changed'>
  | HeardAs<'arrivals.forecast'>;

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
      const use = updateGreenUse(intersection, context.use, { expected, lamps });
      const platoons = advancePlatoons(context.platoons, { at, stepS });
      enqueue.assign({
        estimator,
        sensors,
        use,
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
        ...blockedGroups(context.full, street, at),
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
    storeForecast: assign(({ context: { intersection, links, platoons, full }, event }) => {
      assertEvent(event, 'arrivals.forecast');
      if (!intersection) return {};
      if (intersection.forecasts === false) return {};
      const { at, intersection: from } = event;
      const street = { intersection, links };
      return {
        platoons: applyForecast(platoons, street, { forecast: event, at }),
        full: applyFullStreets(full, street, { from, full: event.full, at }),
      };
    }),
    /** The leader may be this node: then the flows stay in the node as a fact. */
    reportFlows: enqueueActions(({ context, event, enqueue }) => {
      const { id, intersection, leader, flowsReportedMs, estimator, use } = context;
      if (!intersection || flowsReportedMs === null || leader === null) return;
      if (event.at - flowsReportedMs < REPORT_MS) return;
      const flows = estimator.groups.map(({ group, flow }) => ({
        group,
        perHour: Math.round(flow * HOUR_S),
        used: Math.round(greenUseOf(use, group) * 1000) / 1000,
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
      use: initialGreenUse(intersection ?? { groups: [] }),
      flowsReportedMs: null,
    })),
    reportLoss: emit({ type: 'arrivals.lost' as const, reason: 'the sensors have fallen silent' }),
  },
}).createMachine({
  id: 'arrivals',
  context: ({ input }) => ({
    ...input,
    lamps: {},
    sensors: [],
    forced: [],
    estimator: initialEstimatorState(input.intersection ?? { groups: [] }),
    use: initialGreenUse(input.intersection ?? { groups: [] }),
    leader: null,
    flowsReportedMs: null,
    platoons: [],
    full: [],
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
    /** No sensor sends readings. */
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
