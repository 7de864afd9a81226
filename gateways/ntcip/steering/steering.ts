/**
 * The statechart that steers a certified controller over NTCIP 1202.
 *
 * *Method.* The controller runs free, and receives calls, holds, force-offs and omits, as in MMITSS
 * and CARMA Streets. It times every interval itself, and serves pedestrians and preemptions without
 * asking. Each decision therefore starts from the phases that it reports, never from those that
 * were requested.
 *
 * *Safety.* This machine only makes requests. The controller and its conflict monitor keep the
 * signals safe, and `write-gate.ts` decides what is written. A request is repeated with every
 * status, so the controller's backup timer fires if this machine stops.
 *
 * *Modes.* As on a node, `adaptive` control needs detectors and `coordinated` control needs a plan
 * and cycle time. Each falls back to the other. Without either, the controller's own program runs.
 */
import { assertEvent, assign, emit, enqueueActions, setup } from 'xstate';
import type { TrafficEstimate } from '../../../machines/signals/vehicle-detection/lanes/traffic-estimate.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { IntersectionPlan } from '../../../protocol/district/plan.ts';
import type { PhaseMap } from '../controller/phase-map.ts';
import type { Status } from '../controller/status.ts';
import { chooseAdaptiveStage } from './adaptive-choice.ts';
import type { Command } from './command.ts';
import type { Limits } from './guard.ts';
import { choosePlannedStage } from './planned-choice.ts';
import {
  type PhaseTimes,
  type Target,
  type Timers,
  trackTimes,
  updateTimers,
} from './situation.ts';
import { buildCommand, findUrgentStage } from './stage-request.ts';
import { RESUME_DELAYS_MS, type Suspension } from './suspension.ts';

/** The shares of the guard's limits after which a call is served next, and a hold ends. */
const URGENT_WAIT_SHARE = 2 / 3;
const URGENT_HOLD_SHARE = 0.9;

export type SteeringMode = 'adaptive' | 'coordinated';

export interface SteeringInput {
  readonly intersection: Intersection;
  readonly map: PhaseMap;
  /** The signal groups that have advance detectors. */
  readonly advanceGroups: readonly string[];
  readonly limits: Limits;
}

/** What the district contributes to the decisions. */
export interface DistrictInputs {
  readonly expected: TrafficEstimate | null;
  readonly plan: IntersectionPlan | null;
  /** Cycle time minus the local clock, or null while cycle time is unknown. */
  readonly offsetMs: number | null;
}

export interface Context extends SteeringInput, DistrictInputs, Timers {
  readonly hasNewEstimate: boolean;
  readonly target: Target | null;
  readonly heldSinceMs: PhaseTimes;
  readonly servedUntilMs: PhaseTimes;
  /** The cause that delays steering the longest, and the time until which it does. */
  readonly suspension: Suspension | null;
  readonly resumeMs: number;
}

type Events =
  | { readonly type: 'controller.reported'; readonly status: Status }
  | { readonly type: 'controller.available'; readonly status: Status }
  | {
      readonly type: 'controller.unavailable';
      readonly suspension: Suspension;
      readonly at: number;
    }
  | { readonly type: 'district.changed'; readonly inputs: Partial<DistrictInputs> };

type Emitted =
  | { readonly type: 'steering.request'; readonly command: Command }
  | { readonly type: 'steering.release' };

/** Returns the best control mode for which the data is available. */
export const findMode = ({
  intersection,
  expected,
  plan,
  offsetMs,
}: Context): SteeringMode | null => {
  // The controller has actuated control of its own, so free operation needs no steering.
  if (plan?.free && intersection.control === 'coordinated') return null;
  const hasPlan = plan !== null && !plan.free && offsetMs !== null;
  if (hasPlan && (intersection.control === 'coordinated' || !expected)) return 'coordinated';
  return expected ? 'adaptive' : null;
};

const decide = (context: Context, status: Status) => {
  const { plan, offsetMs, limits, heldSinceMs, servedUntilMs } = context;
  const situation = { ...context, status };
  const schedule = findMode(context) === 'coordinated' &&
    plan &&
    offsetMs !== null && { plan, offsetMs, servedUntilMs };
  const chosen = schedule
    ? choosePlannedStage(situation, schedule)
    : { stage: chooseAdaptiveStage(situation, context), servedUntilMs };
  const urgent = findUrgentStage(situation, {
    waitMs: URGENT_WAIT_SHARE * limits.waitMsMax,
    holdMs: URGENT_HOLD_SHARE * limits.holdMsMax,
    heldSinceMs,
  });
  const stage = urgent ?? chosen.stage;
  if (!stage) return undefined;
  const target = stage === context.target?.stage ? context.target : { stage, sinceMs: status.atMs };
  return { target, servedUntilMs: chosen.servedUntilMs, command: buildCommand(situation, target) };
};

/**
 * Each poll causes `controller.reported`, followed by `controller.available` or
 * `controller.unavailable`. The machine emits `steering.request` and `steering.release`.
 */
export const steeringMachine = setup({
  types: {} as { input: SteeringInput; context: Context; events: Events; emitted: Emitted },
  guards: {
    hasMode: ({ context }) => findMode(context) !== null,
    isSettling: ({ event }) => {
      assertEvent(event, 'controller.unavailable');
      return event.suspension.cause === 'settling';
    },
    canResume: ({ context, event }) => {
      assertEvent(event, 'controller.available');
      return event.status.atMs >= context.resumeMs;
    },
  },
  actions: {
    updateTimers: assign(({ context, event }) => {
      assertEvent(event, 'controller.reported');
      return updateTimers(context, context.map, event.status);
    }),
    storeInputs: assign(({ context, event }) => {
      assertEvent(event, 'district.changed');
      return { ...event.inputs, hasNewEstimate: context.hasNewEstimate || !!event.inputs.expected };
    }),
    storeSuspension: assign(({ context, event }) => {
      assertEvent(event, 'controller.unavailable');
      const resumeMs = event.at + RESUME_DELAYS_MS[event.suspension.cause];
      const isKept = event.suspension.cause === 'settling' || resumeMs < context.resumeMs;
      return context.suspension && isKept ? {} : { suspension: event.suspension, resumeMs };
    }),
    clearSuspension: assign({ suspension: null }),
    requestStage: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'controller.available');
      const decision = decide(context, event.status);
      if (!decision) return;
      const { command, ...decided } = decision;
      const heldSinceMs = trackTimes(context.heldSinceMs, command.hold, event.status.atMs);
      enqueue.assign({ ...decided, heldSinceMs, hasNewEstimate: false });
      enqueue.emit({ type: 'steering.request', command });
    }),
    forgetRequests: assign({ target: null, heldSinceMs: {}, servedUntilMs: {} }),
    release: emit({ type: 'steering.release' as const }),
  },
}).createMachine({
  id: 'steering',
  description: 'Steers an NTCIP 1202 controller with calls, holds, force-offs and omits.',
  context: ({ input }) => ({
    ...input,
    expected: null,
    plan: null,
    offsetMs: null,
    hasNewEstimate: false,
    greenSinceMs: {},
    walkSinceMs: {},
    callSinceMs: {},
    pedCallSinceMs: {},
    target: null,
    heldSinceMs: {},
    servedUntilMs: {},
    suspension: null,
    resumeMs: 0,
  }),
  initial: 'monitoring',
  on: {
    'controller.reported': {
      description: 'Updates the green, walk and call timers from a poll.',
      actions: 'updateTimers',
    },
    'district.changed': {
      description: 'Stores the traffic estimate, the plan or cycle time.',
      actions: 'storeInputs',
    },
  },
  states: {
    monitoring: {
      description: 'The controller runs its own program until there is data to steer it by.',
      on: {
        'controller.available': {
          description: 'Adaptive or coordinated control is possible.',
          guard: 'hasMode',
          target: 'steering',
        },
        'controller.unavailable': [
          { description: 'Waits while the controller is settling.', guard: 'isSettling' },
          {
            description: 'The controller cannot be steered: records the cause.',
            target: 'suspended',
            actions: 'storeSuspension',
          },
        ],
      },
    },
    steering: {
      description: 'Requests a stage after every poll.',
      exit: ['release', 'forgetRequests'],
      on: {
        'controller.available': [
          {
            description: 'Chooses a stage and requests it.',
            guard: 'hasMode',
            actions: 'requestStage',
          },
          {
            description: 'Neither adaptive nor coordinated control is possible any more.',
            target: 'monitoring',
          },
        ],
        'controller.unavailable': {
          description: 'The controller cannot be steered: records the cause.',
          target: 'suspended',
          actions: 'storeSuspension',
        },
      },
    },
    suspended: {
      description:
        'The controller runs its own program until the cause has been absent for some time.',
      exit: 'clearSuspension',
      on: {
        'controller.available': {
          description: 'The cause has been absent for long enough.',
          guard: 'canResume',
          target: 'monitoring',
        },
        'controller.unavailable': {
          description: 'Keeps the cause that delays steering the longest.',
          actions: 'storeSuspension',
        },
      },
    },
  },
});
