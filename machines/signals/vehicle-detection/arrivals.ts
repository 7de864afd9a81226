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
 * while its sensor has failed or is silent. An operator can override a sensor (`readings/forced-sensors.ts`).
 *
 * Parked vehicles are left out. The departures that a long zone cannot count are inferred
 * (`lanes/presence-zones.ts`), and the vehicles that the sensors probably miss are added
 * (`estimate-completion.ts`).
 *
 * Every two seconds, the node broadcasts one datagram that lists the vehicles departing towards
 * each neighbour and the links with spillback. It uses the same messages from its neighbours to
 * add vehicles that are beyond the range of its own sensors, and to discount greens that lead into
 * links with spillback.
 *
 * Once a minute, the node reports its flows to the leader, which uses them to compute plans. The
 * leader does not need readings every second, because plans respond to traffic over hours.
 *
 * `observation.ts` interprets each sensor update, and `arrivals-steps.ts` acts on the result.
 */
import { assertEvent, assign, enqueueActions, setup } from 'xstate';
import type { Emitted, FactOf, InboundMessageOf } from '../../../protocol/district/events/event.ts';
import type { ArrivalsInput, Context } from './arrivals-context.ts';
import { internalCallOf, runSteps } from './arrivals-steps.ts';
import { forgetDetections, initialDetectorTrust } from './calls/detector-trust.ts';
import { findRecallCalls } from './calls/recall.ts';
import { greenUtilisationOf, initialGreenUtilisation } from './lanes/green-utilisation.ts';
import { initialStandingQueues } from './lanes/standing-queues.ts';
import { initialEstimatorState } from './lanes/traffic-estimate.ts';
import { applyForecast } from './links/platoon-forecast.ts';
import { applyFullStreets } from './links/spillback.ts';
import { updateLinkUse } from './links/unused-links.ts';
import { observeTraffic } from './observation.ts';
import { extractForcedSensors, selectForcedSensors } from './readings/forced-sensors.ts';
import { missesVehicles } from './unseen/detection-rate.ts';
import { initialDilemmaExposure } from './unseen/dilemma-exposure.ts';
import { initialUnseenDemand } from './unseen/unseen-demand.ts';

export type { ArrivalsInput, Context };

/** Time without sensor readings after which the last readings are stale, in milliseconds. */
const SENSOR_TIMEOUT_MS = 3_500;
/** Interval at which flows are reported to the leader, in milliseconds. */
const FLOW_REPORT_INTERVAL_MS = 60_000;
const SECONDS_PER_HOUR = 3600;

export type Events =
  | FactOf<'sensors.read' | 'lamps.shown' | 'election.elected' | 'election.lost'>
  | FactOf<'orders.changed'>
  | InboundMessageOf<'arrivals.forecast'>;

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
        if (lamps[group] === 'red' && context.lamps[group] !== 'red')
          enqueue.emit(internalCallOf(group));
      }
    }),
    storeForcedSensors: assign(({ event }) => {
      assertEvent(event, 'orders.changed');
      return { forced: extractForcedSensors(event.orders) };
    }),
    processReadings: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'sensors.read');
      if (!context.intersection) return;
      const observation = observeTraffic(context.intersection, context, event);
      enqueue.assign(observation.state);
      for (const { changes, outputs } of runSteps(context, observation)) {
        enqueue.assign(changes);
        for (const output of outputs) enqueue.emit(output);
      }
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
      const report = {
        intersection: intersection.id,
        flows,
        waiting: Math.round(greenUtilisation.waiting * 100) / 100,
        ...(context.links.some((link) => 'district' in link) && { hasBorder: true }),
      };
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
      dilemma: initialDilemmaExposure,
      stopLineFlows: [],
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
        if (!context.recallCalls.includes(group)) enqueue.emit(internalCallOf(group));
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
    dilemma: initialDilemmaExposure,
    stopLineFlows: [],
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
