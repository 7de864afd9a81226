/**
 * The stage controller of one intersection. It chooses which stage is wanted and when;
 * `transition.ts` then times each signal group. The states `amber` and `redClearance` cover a whole
 * stage change, during which the signal groups change at different times.
 *
 * It never commands a colour directly, only timed sequences that end in red. Because timers can
 * fire late, it decides the next stage and sends it to the lamp driver `sequenceLeadMs` before the
 * current stage ends. The lamps follow the sequence already sent, so a late decision does not
 * change the current signal states.
 *
 * *Coordination.* With a plan and cluster time, each stage ends at its force-off point in the
 * plan's cycle (NTCIP 1202). A node that is out of sync lengthens or shortens its greens within
 * their bounds until it is synchronised again. Without a plan or cluster time, it runs the same
 * stages in free operation. The controller depends on no other node. A partitioned node keeps
 * running the last plan that it knows, and stays coordinated as long as its clock stays close to
 * cluster time.
 *
 * *Preemption.* A call comes from the log or from a cabinet input. Cabinet inputs do not need the
 * log and take precedence. The called signal group gets green as soon as it is safe: the current
 * green completes its minimum green, amber and red clearance, and a stage with the called group
 * follows. That stage is *held* by repeated short extensions, so the sequence expires on its own if
 * the node crashes. With one sequence for the whole call, only the lamp driver could end the green.
 * After the call, the stages resume in plan order and resynchronise as after any other delay.
 *
 * *Replacing a sequence.* A sequence that has been sent can be replaced until the lamps reach the
 * point where the old and new sequences differ. The lamp driver rejects a late replacement, and
 * this machine then starts again.
 *
 * *Handovers.* With a fallback cycle, a start continues from the driver's schedule if there is one
 * (`resumption.ts`), and each sequence carries its way into the cycle (`fallback/bridge.ts`).
 *
 * *Deciding once.* The calls to serve are selected when a timer fires and are stored in the context
 * (`preemption`, `priority`). Guards read that decision, and actions turn it into a sequence.
 *
 * *Operator overrides.* While a flashing or dark override is active, this machine sends no
 * sequences. The lamp driver ends all greens and maintains the requested state for a few minutes
 * per command, so the override survives a node restart. A stage requested by an operator is held
 * like a preemption stage, but has lower priority than all preemptions.
 *
 * *Control mode.* `mode.ts` decides how the greens are timed. Every action that can change one of its
 * conditions calls `assignWithMode`, and everything else reads the stored decision.
 *
 * *Sensors.* At every sensor update, this machine calls `sensor-control.ts` to decide whether the
 * green ends. A planner in a separate machine would plan from a stale stage instead of the current
 * one.
 */

import { and, assertEvent, assign, emit, enqueueActions, setup } from 'xstate';
import { isGreen, isLit, type Lamps } from '../../protocol/cabinet/lamp.ts';
import type { DriverSchedule } from '../../protocol/cabinet/lamp-driver-lines.ts';
import type {
  Emitted,
  FactOf,
  InboundMessageOf,
  ShowLampsRequest,
} from '../../protocol/cluster/event.ts';
import type { Order } from '../../protocol/cluster/orders.ts';
import { orderedLamps } from '../../protocol/cluster/orders.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import type { Plan } from '../../protocol/district/plan.ts';
import { greenGroupsOf, isShared } from '../../protocol/district/queries.ts';
import type { Timing } from '../../protocol/district/timing.ts';
import { planBridge } from '../fallback/bridge.ts';
import {
  findExpiredCalls,
  isCallActive,
  nextBoundaryMs,
} from '../intersection-model/active-calls.ts';
import {
  hasGreenAfter,
  lastGreenOf,
  openGreenOf,
  pruneGreenTimes,
} from '../intersection-model/green-times.ts';
import {
  buildExtendedSequence,
  buildSequence,
  type Green,
  lastAmberEndMs,
  withLateStart,
} from '../intersection-model/stage-sequence.ts';
import {
  computeClearedMs,
  computeFlashExitMs,
  computeStartUpRedMs,
  computeTakeoverRedMs,
} from '../intersection-model/start-up.ts';
import type { TrafficEstimate } from '../vehicle-detection/traffic-estimate.ts';
import {
  checkForecast,
  type ForecastCheck,
  initialForecastCheck,
  isInFallback,
} from './forecast-check.ts';
import { INITIAL_REPORT, isSameReport, type ModeDecision, selectMode } from './mode.ts';
import { areSameConditions, assessConditions, type Conditions } from './mode-conditions.ts';
import { ownProgramOf } from './own-program.ts';
import {
  activePreemption,
  activePriority,
  applyCallEvent,
  type Call,
  type CallEvent,
  markServed,
  serveTransitCalls,
} from './preemption-calls.ts';
import { canServe, redirectChange } from './preemption-stage.ts';
import { findRunningGreen, parseGreenTimes, RESUMPTION_LEAD_MS } from './resumption.ts';
import { adaptGreen, advanceChange, delayForClearance, isSensorDriven } from './sensor-control.ts';
import {
  type ControllerState,
  followsPlan,
  planFromProgram,
  plannedMinGreenMs,
  TIMER_MARGIN_MS,
} from './splits.ts';
import { COMMAND_LEAD_MS } from './stage-change.ts';
import { applyPriority, decideNext, firstGreen, firstGreenAfterFlash } from './stage-choice.ts';
import {
  acknowledgementOf,
  createSubscriber,
  type StatusMessage,
  type Subscriber,
  statusMessages,
  withSubscriber,
} from './status-subscribers.ts';
import { findAdaptiveExtension } from './transit-priority.ts';

/**
 * Length of each extension of a green that is held for a preemption, in multiples of
 * `sequenceLeadMs`.
 */
const HOLD_LEADS = 3;
/** Delay of a green that the lamp driver makes up for without a new sequence. */
const LATE_START_MS = 2 * TIMER_MARGIN_MS;
/**
 * Validity period of one flash command. If the node crashes, the lamp driver continues a flashing
 * override for this long.
 */
const FLASH_VALIDITY_MS = 240_000;
/** Interval at which the flash command is renewed. */
const FLASH_RENEWAL_INTERVAL_MS = 30_000;

export interface PhasesInput {
  readonly id: string;
  readonly timing: Timing;
  readonly intersection: Intersection | null;
  /** The initial plan, loaded from the node's store at startup. */
  readonly plan?: Plan | null;
  /** True if the lamp driver may be playing a fallback cycle when the node starts. */
  readonly fallbackCycle?: boolean;
}

export interface Context extends PhasesInput {
  readonly plan: Plan | null;
  /** Cluster time minus the node's clock, or null while cluster time is unknown. */
  readonly offsetMs: number | null;
  /** The current green, or the most recent one during a stage change. */
  readonly current: Green | null;
  /**
   * The next green interval. It is set after its lamp sequence has been sent to the lamp driver.
   */
  readonly next: Green | null;
  /** The signal states last reported by the lamp driver. */
  readonly shown: Lamps | null;
  /** The active operator overrides for this intersection. */
  readonly orders: readonly Order[];
  readonly calls: readonly Call[];
  /**
   * The preemption being served, and the transit call for which the current green still has to be
   * extended or shortened. A zero-delay timer selects both, after all queued events have been
   * processed. The delay matters during log replay, when the node receives old calls followed by
   * their cancellations and must not end a green for those calls.
   */
  readonly preemption: Call | null;
  readonly priority: Call | null;
  /** Signal groups with a pedestrian call. */
  readonly walks: readonly string[];
  /** Time of each call in `walks`. */
  readonly walkCallsMs: Readonly<Record<string, number>>;
  /** Time at which the lamp driver connected. */
  readonly connectedMs: number;
  /** Time of the last amber that the lamp driver showed before this node's first sequence. */
  readonly takeoverAmberMs?: number;
  /** What the lamp driver's schedule means for this start. Set only between its report and its use. */
  readonly resumption?: Resumption | undefined;
  /** Time of the first green after the last start-up. */
  readonly startedMs: number;
  /** The latest traffic estimate, or null without sensors. */
  readonly expected: TrafficEstimate | null;
  /** Tracks the prediction accuracy of the adaptive planner. */
  readonly forecasts: ForecastCheck;
  /** True once vehicle detection has failed, as opposed to never having worked. */
  readonly hasLostSensors: boolean;
  /** How far this node controls the lamps. */
  readonly lampControl: Conditions['lampControl'];
  /** The selected control mode, and the conditions from which it was selected. */
  readonly mode: ModeDecision;
  readonly conditions: Conditions | null;
  /** Operators who have subscribed to the lamp status. */
  readonly subscribers: readonly Subscriber[];
}

/** The running green, or the end of all clearances if no green follows, or the need to ask again. */
type Resumption =
  | { readonly kind: 'running'; readonly green: Green; readonly notAfterMs: number }
  | { readonly kind: 'cleared'; readonly atMs: number }
  | { readonly kind: 'changing' };

export type Events =
  | CallEvent
  | InboundMessageOf<'phases.ask'>
  | FactOf<'arrivals.expected' | 'arrivals.lost'>
  | FactOf<'lamps.ready' | 'lamps.refused' | 'lamps.shown' | 'lamps.scheduleReported' | 'clock.due'>
  | FactOf<'timekeeper.synced' | 'node.stopping' | 'contract.changed'>;

/** Returns the signal groups that should be green, but that the lamp driver has not reported. */
const findUnconfirmedGroups = ({ shown }: Context, { stage, times, fromMs }: Green): string[] =>
  greenGroupsOf(stage).filter(
    (group) =>
      (openGreenOf(times, group)?.fromMs ?? Number.POSITIVE_INFINITY) <= fromMs &&
      !isLit(shown?.[group] ?? 'red'),
  );

/** True if the lamp driver reports that all signal groups of the stage have turned green. */
const isConfirmedLit = (context: Context, green: Green): boolean =>
  findUnconfirmedGroups(context, green).length === 0;

/**
 * Returns the current green interval. If the lamp driver has not yet confirmed that all signal
 * groups of the stage are green, the start time is postponed to `at`. This happens when the
 * previous stage ended late or the driver's report is still in transit. The driver measures each
 * minimum green from the time at which it switched the lamp on.
 */
const confirmedGreen = (context: Context, at: number): Green | null => {
  const { current } = context;
  if (!current || isConfirmedLit(context, current)) return current;
  return withLateStart(current, findUnconfirmedGroups(context, current), at);
};

const activePlanOf = (intersection: Intersection, plan: Plan | null): Plan | null =>
  followsPlan(intersection) ? plan : planFromProgram(intersection);

export const controllerStateOf = (context: Context, at: number): ControllerState | null => {
  const { intersection, plan, mode } = context;
  if (!intersection) return null;
  return {
    ...context,
    intersection,
    plan: activePlanOf(intersection, plan),
    current: confirmedGreen(context, at),
    sensorMode: mode.sensorMode,
    program: mode.runsProgram ? ownProgramOf(intersection) : null,
    expected: mode.ignoresSensors ? null : context.expected,
  };
};

/** Selects the control mode again if one of its conditions has changed. */
const withMode = (context: Context, at: number): Context => {
  const { intersection } = context;
  if (!intersection) return context;
  const plan = activePlanOf(intersection, context.plan);
  const conditions = assessConditions({ ...context, intersection, plan }, at);
  if (context.conditions && areSameConditions(conditions, context.conditions)) return context;
  return {
    ...context,
    conditions,
    mode: selectMode({ type: 'phases.assessed', ...conditions, at }),
  };
};

interface ActionArguments {
  readonly context: Context;
  readonly event: { readonly at: number };
  readonly enqueue: { assign(changes: Partial<Context>): void; emit(event: Emitted): void };
}

/** Assigns changes with the control mode that follows from them, and returns the new context. */
const assignWithMode = (
  { context, event: { at }, enqueue }: ActionArguments,
  changes: Partial<Context>,
): Context => {
  const updated = withMode({ ...context, ...changes }, at);
  const { conditions, mode } = updated;
  enqueue.assign({ ...changes, conditions, mode });
  if (conditions && conditions !== context.conditions)
    enqueue.emit({ type: 'phases.assessed', ...conditions });
  if (!isSameReport(mode.report, context.mode.report))
    for (const message of buildStatusMessages(updated, at, currentFields(updated)))
      enqueue.emit(message);
  return updated;
};

/** True if the node has seen the greens of a fallback cycle end, so that no amber remains to run. */
const hasSeenAmbersEnd = ({
  startedMs,
  takeoverAmberMs = 0,
  connectedMs,
  shown,
}: Context): boolean =>
  startedMs === 0 &&
  takeoverAmberMs > connectedMs &&
  Object.values(shown ?? {}).every((lamp) => lamp === 'red');

/** Returns undefined if the lamp driver has no green to continue from. */
const assessSchedule = (
  context: Context,
  { nowMs, timelines, isArmed }: DriverSchedule,
  at: number,
): Resumption | undefined => {
  const state = controllerStateOf({ ...context, current: null }, at);
  if (!state) return undefined;
  const times = parseGreenTimes(state.intersection, timelines);
  const green = findRunningGreen(state, times, at);
  if (green) return { kind: 'running', green, notAfterMs: nowMs + RESUMPTION_LEAD_MS };
  const atMs = computeClearedMs(state.intersection, times);
  if (!Number.isFinite(atMs)) return undefined;
  const isAllRed = Object.values(timelines).every((steps) =>
    steps.every(({ lamp, untilMs }) => lamp === 'red' || untilMs < nowMs),
  );
  return isAllRed && !isArmed ? { kind: 'cleared', atMs } : { kind: 'changing' };
};

/** Returns the start of the first green after all-red. The lamp driver verifies it independently. */
const computeFirstGreenMs = (context: Context, intersection: Intersection, at: number): number => {
  const { timing, resumption, shown, connectedMs } = context;
  const redAmberMs = Math.max(...intersection.groups.map((group) => group.redAmberS ?? 0)) * 1000;
  if (resumption?.kind === 'cleared')
    return Math.max(at + RESUMPTION_LEAD_MS + redAmberMs, resumption.atMs + TIMER_MARGIN_MS);
  // Without a schedule, traffic from any earlier green must have time to clear the intersection.
  const computeRedMs = hasSeenAmbersEnd(context) ? computeTakeoverRedMs : computeStartUpRedMs;
  const redMs = Math.max(timing.startUpRedMs, computeRedMs(intersection) + redAmberMs);
  const exitMs = computeFlashExitMs(intersection, shown ?? {}, at - connectedMs);
  return at + exitMs + (redMs + TIMER_MARGIN_MS);
};

/** Returns the request for a sequence that ends with `green`, with its bridge if it needs one. */
const createShowRequest = (
  context: Context,
  { green, at }: { readonly green: Green; readonly at: number },
  sequence: Omit<ShowLampsRequest, 'type'>,
): ShowLampsRequest => {
  const state = context.fallbackCycle ? controllerStateOf(context, at) : null;
  const bridge = state && planBridge(state, { green, plan: context.plan, at });
  return { type: 'lamps.show', ...sequence, ...(bridge && { bridge }) };
};

/** Stores a call for each of the signal groups that is neither green nor already called. */
const addCalls = ({ walks, walkCallsMs, shown }: Context, groups: string[], at: number) => {
  const added = groups.filter((group) => !isGreen(shown?.[group]) && !walks.includes(group));
  if (added.length === 0) return {};
  return {
    walks: [...walks, ...added].sort(),
    walkCallsMs: { ...walkCallsMs, ...Object.fromEntries(added.map((group) => [group, at])) },
  };
};

/** True if the current stage serves the call. */
const isServing = ({ current }: Context, call: Call | null | undefined): boolean =>
  !!call && current !== null && canServe(current, call);

/**
 * True if the last lamp sequence sent can still be replaced, because the current green has not
 * changed to amber yet.
 */
const isReplaceable = ({ current }: Context, at: number): boolean =>
  at + COMMAND_LEAD_MS <= (current?.untilMs ?? 0);

/**
 * Selects the calls to serve during a green. Preemption takes precedence over transit priority. A
 * transit call adjusts each green at most once.
 */
const callsToServe = (context: Context, at: number) => {
  const { calls, current } = context;
  const preemption = activePreemption(calls, at) ?? null;
  const isAdaptive = context.mode.sensorMode === 'adaptive';
  const transit =
    isAdaptive && current ? findAdaptiveExtension(calls, current, at) : activePriority(calls, at);
  const isDue = !preemption && current !== null && transit?.adjustedGreenStartMs !== current.fromMs;
  return { preemption, priority: (isDue && transit) || null };
};

/**
 * Builds the status messages for all subscribers. Returns none for a shared intersection, whose
 * status is reported by `witness.ts`.
 */
const buildStatusMessages = (
  context: Context,
  at: number,
  status: Partial<StatusMessage>,
): Emitted[] => {
  const { intersection, subscribers } = context;
  if (!intersection || isShared(intersection)) return [];
  return statusMessages(subscribers, at, {
    intersection: intersection.id,
    moment: 'asked',
    ...context.mode.report,
    ...status,
  });
};

const currentFields = ({ plan, current }: Context) => ({
  ...(plan && { plan: plan.id }),
  ...(current && { stage: current.stage.id }),
});

/** Returns the stage, plan and call of a green interval, for use in a status message. */
const greenFields = ({ stage, plan, call }: Green) => ({
  stage: stage.id,
  ...(plan !== undefined && { plan }),
  ...(call !== undefined && { call }),
});

/**
 * State machine that controls the signals of one intersection.
 *
 * It runs the stages under fixed-time, coordinated, actuated or adaptive control, and serves
 * preemptions, transit priority and operator overrides. It emits timed lamp sequences as
 * `lamps.show` and reports the start of each green as `phases.changed`. Its input is the node id,
 * the timing parameters, the intersection and an optional initial plan.
 */
export const phasesMachine = setup({
  types: {} as { input: PhasesInput; context: Context; events: Events; emitted: Emitted },
  guards: {
    hasNoIntersection: ({ context: { intersection } }) => intersection === null,
    isShared: ({ context: { intersection } }) => intersection !== null && isShared(intersection),
    /**
     * Flashing amber is treated as all-red here, because no lamp sequence is running while the
     * lamps flash. The lamp driver starts its exit sequence when it accepts the next sequence.
     */
    isAllRed: ({ context: { shown } }) =>
      shown !== null &&
      !Object.values(shown).some((lamp) => isLit(lamp) && lamp !== 'flashingAmber'),
    hasFallbackCycle: ({ context }) => context.fallbackCycle === true,
    isGreenRunning: ({ context }) => context.resumption?.kind === 'running',
    isCleared: ({ context }) => context.resumption?.kind === 'cleared',
    isChanging: ({ context }) => context.resumption?.kind === 'changing',
    isStartTimer: ({ event }) => {
      assertEvent(event, 'clock.due');
      return event.id === 'phases:start';
    },
    isDecisionTimer: ({ event }) => {
      assertEvent(event, 'clock.due');
      return event.id === 'phases:decide';
    },
    isChangeTimer: ({ event }) => {
      assertEvent(event, 'clock.due');
      return event.id === 'phases:change';
    },
    isCallTimer: ({ event }) => {
      assertEvent(event, 'clock.due');
      return event.id === 'phases:call';
    },
    isFlashTimer: ({ event }) => {
      assertEvent(event, 'clock.due');
      return event.id === 'phases:flash';
    },
    hasOrderedLamps: ({ context, event }) =>
      orderedLamps(event.type === 'orders.changed' ? event.orders : context.orders) !== undefined,
    isPreemptionServed: ({ context }) => isServing(context, context.preemption),
    needsPreemptionStage: ({ context }) =>
      context.preemption !== null && !isServing(context, context.preemption),
    canStillHold: ({ context, event }) =>
      isServing(context, context.preemption) && isReplaceable(context, event.at),
    canStillSwitch: ({ context, event }) => {
      const { preemption, next } = context;
      if (!preemption || !next || isServing(context, preemption)) return false;
      return !canServe(next, preemption) && isReplaceable(context, event.at);
    },
    hasPriority: ({ context }) => context.priority !== null,
    /**
     * True if sensors decide when the green ends. Preemption takes precedence, and so does
     * transit priority unless the adaptive planner provides it.
     */
    isSensorControlled: ({ context, event }) => {
      assertEvent(event, 'arrivals.expected');
      const state = controllerStateOf(
        withMode({ ...context, expected: event }, event.at),
        event.at,
      );
      if (!state || activePreemption(context.calls, event.at)) return false;
      if (state.sensorMode === 'adaptive') return true;
      return isSensorDriven(state) && !activePriority(context.calls, event.at);
    },
    hasNext: ({ context }) => context.next !== null,
    mustAskDriver: and(['isStartTimer', 'hasFallbackCycle']),
    mustExtendHold: and(['isDecisionTimer', 'isPreemptionServed']),
  },
  actions: {
    storeLampControl: enqueueActions((args, { lampControl }: Pick<Context, 'lampControl'>) => {
      assignWithMode(args, { lampControl });
    }),
    storeStartUpCause: enqueueActions((args) => {
      assignWithMode(args, {
        lampControl: args.event.type === 'lamps.refused' ? 'rejected' : 'starting',
      });
    }),
    /** Selects the first control mode, or ends a suspension that no sensor update has ended. */
    refreshMode: enqueueActions((args) => {
      assignWithMode(args, {});
    }),
    storePlan: enqueueActions((args) => {
      const { context, event } = args;
      assertEvent(event, ['replica.committed', 'replica.restored']);
      if (event.type === 'replica.restored')
        assignWithMode(args, { plan: event.state.plan ?? context.plan });
      else if (event.command.kind === 'plan.adopt')
        assignWithMode(args, { plan: event.command.plan });
    }),
    /** Stores a traffic estimate. A detected vehicle calls a signal group that is served on call. */
    storeEstimate: enqueueActions((args) => {
      const { context, event } = args;
      assertEvent(event, ['arrivals.expected', 'arrivals.lost']);
      if (event.type === 'arrivals.lost') {
        assignWithMode(args, { expected: null, hasLostSensors: true });
        return;
      }
      const detected = (context.intersection?.groups ?? [])
        .filter(({ kind, onCall }) => onCall && kind !== 'pedestrian')
        .map(({ id }) => id)
        .filter((id) =>
          event.lanes.some(({ vehicles }) => vehicles.some(({ groups }) => groups.includes(id))),
        );
      assignWithMode(args, { expected: event, ...addCalls(context, detected, event.at) });
    }),
    storeClockOffset: enqueueActions((args) => {
      const { event } = args;
      assertEvent(event, 'timekeeper.synced');
      assignWithMode(args, { offsetMs: event.offsetMs });
    }),
    storeOrders: enqueueActions((args) => {
      const { event } = args;
      assertEvent(event, 'orders.changed');
      assignWithMode(args, { orders: event.orders });
    }),
    /**
     * Commands flashing or dark lamps. The lamp driver ends all greens first. Calls are not served,
     * because crews may be working in the intersection.
     */
    flashLamps: enqueueActions(({ context, event, enqueue }) => {
      const lamps = orderedLamps(context.orders);
      if (!lamps) return;
      assignWithMode(
        { context, event, enqueue },
        { current: null, next: null, lampControl: 'starting' },
      );
      const flash = { lamps, untilMs: event.at + FLASH_VALIDITY_MS };
      enqueue.emit({ type: 'lamps.show', notAfterMs: flash.untilMs, timelines: {}, flash });
      enqueue.emit({
        type: 'clock.wake',
        id: 'phases:flash',
        atMs: event.at + FLASH_RENEWAL_INTERVAL_MS,
      });
    }),
    /**
     * Updates the list of preemption and priority calls, and starts the timer that selects which of
     * them to serve.
     */
    updateCalls: enqueueActions(({ context, event, enqueue }) => {
      const { intersection, calls } = context;
      if (!intersection || isShared(intersection)) return;
      const updated = applyCallEvent(calls, event as CallEvent, intersection);
      if (updated === calls) return;
      enqueue.assign({ calls: updated });
      enqueue.emit({ type: 'clock.wake', id: 'phases:call', atMs: event.at });
    }),
    storePedestrianCall: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'lamps.input');
      if (event.input !== 'call' || !event.active) return;
      const isLocalGroup = context.intersection?.groups.some(({ id }) => id === event.group);
      if (isLocalGroup) enqueue.assign(addCalls(context, [event.group], event.at));
    }),
    /**
     * Removes expired calls, selects the calls to serve, and schedules a timer for the next call
     * that starts or expires.
     */
    selectCalls: enqueueActions(({ context, event, enqueue }) => {
      const expired = findExpiredCalls(context.calls, event.at);
      const calls = context.calls.filter((call) => !expired.includes(call));
      const updated = assignWithMode({ context, event, enqueue }, { calls });
      enqueue.assign(callsToServe(updated, event.at));
      for (const { id, kind } of expired) {
        // Clear the expired preemption from the replicated state, because the caller may never
        // cancel it.
        if (kind !== 'district') continue;
        const command = { kind: 'preempt.clear' as const, id };
        enqueue.emit({ type: 'replica.request', owner: 'phases', ticket: 1, command });
      }
      const atMs = nextBoundaryMs(calls, event.at);
      if (atMs !== undefined) enqueue.emit({ type: 'clock.wake', id: 'phases:call', atMs });
    }),
    addSubscriber: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'phases.ask');
      const { at } = event;
      const subscriber = createSubscriber(event);
      enqueue.assign({ subscribers: withSubscriber(context.subscribers, subscriber, at) });
      const fields = currentFields(context);
      for (const message of buildStatusMessages(
        { ...context, subscribers: [subscriber] },
        at,
        fields,
      ))
        enqueue.emit(message);
    }),
    acknowledge: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'replica.committed');
      if (!context.intersection) return;
      const fields = acknowledgementOf(event, context.intersection);
      if (!fields) return;
      const status = { moment: 'taken' as const, ...fields };
      for (const message of buildStatusMessages(context, event.at, status)) enqueue.emit(message);
    }),
    /**
     * Stores the reported signal states. If the lamp driver started the green late, the green is
     * timed from its actual start.
     */
    storeLampStates: assign(({ context, event }) => {
      assertEvent(event, 'lamps.shown');
      const { current, next } = context;
      const shown = event.lamps;
      const isTakingOver = context.fallbackCycle && context.startedMs === 0;
      if (isTakingOver && Object.values(context.shown ?? {}).includes('amber'))
        return { shown, takeoverAmberMs: event.at };
      const isLate =
        current !== null && next === null && event.at > current.fromMs + TIMER_MARGIN_MS;
      const isNew =
        isLate &&
        !isConfirmedLit(context, current) &&
        isConfirmedLit({ ...context, shown }, current);
      if (!isNew) return { shown };
      const late = findUnconfirmedGroups(context, current);
      return { shown, current: withLateStart(current, late, event.at) };
    }),
    storeConnectionTime: assign({ connectedMs: ({ event }) => event.at }),
    scheduleStart: emit(({ context, event }) => ({
      type: 'clock.wake' as const,
      id: 'phases:start',
      atMs: event.at + context.timing.retryMs,
    })),
    requestSchedule: emit({ type: 'lamps.scheduleRequested' as const }),
    assessSchedule: assign(({ context, event }) => {
      assertEvent(event, 'lamps.scheduleReported');
      return { resumption: event.schedule && assessSchedule(context, event.schedule, event.at) };
    }),
    discardSchedule: assign({ resumption: undefined }),
    /**
     * Repeats the driver's schedule up to the end of the running stage. The calls of an earlier
     * incarnation are lost, so a new one calls every signal group once.
     */
    sendRunningStage: enqueueActions(({ context, event: { at }, enqueue }) => {
      const { intersection, resumption } = context;
      if (!intersection || resumption?.kind !== 'running') return;
      const { green: next, notAfterMs } = resumption;
      const current = { ...next, fromMs: Math.min(at, next.fromMs), untilMs: at };
      const onCall = intersection.groups.flatMap((group) => (group.onCall ? [group.id] : []));
      const startsMs = Object.values(next.times).flatMap((greens) => greens[0]?.fromMs ?? []);
      const changes = {
        current,
        next,
        resumption: undefined,
        startedMs: Math.min(...startsMs),
        ...(context.startedMs === 0 && addCalls(context, onCall, at)),
      };
      enqueue.assign(changes);
      const sequence = { ...buildSequence(intersection, changes), notAfterMs, resumes: true };
      enqueue.emit(createShowRequest({ ...context, ...changes }, { green: next, at }, sequence));
    }),
    /** Sends the start-up sequence to the lamp driver: all-red, followed by the first stage. */
    sendFirstStage: enqueueActions(({ context, event: { at }, enqueue }) => {
      const state = controllerStateOf(context, at);
      if (!state) return;
      const { intersection } = state;
      const fromMs = computeFirstGreenMs(context, intersection, at);
      const chooseGreen = context.resumption ? firstGreen : firstGreenAfterFlash;
      const next = chooseGreen({ ...state, startedMs: fromMs }, fromMs);
      const changes = { current: null, next, startedMs: fromMs };
      enqueue.assign({ ...changes, ...(context.resumption && { resumption: undefined }) });
      const sequence = buildSequence(intersection, changes);
      enqueue.emit(createShowRequest({ ...context, ...changes }, { green: next, at }, sequence));
      enqueue.emit({ type: 'clock.wake', id: 'phases:change', atMs: next.fromMs });
    }),
    /**
     * Decides the next stage and sends it to the lamp driver while the current stage is still
     * green.
     */
    sendNextStage: enqueueActions(({ context, event, enqueue }) => {
      const state = controllerStateOf(context, event.at);
      if (!state?.current) return;
      // A planned change does not wait for the lamp driver's confirmation, because the driver itself
      // completes the minimum green of a lamp that it lit late.
      const from = context.preemption ? state : { ...state, current: context.current };
      const { current, next } = decideNext(from, context.preemption, event.at);
      enqueue.assign({ current, next });
      const sequence = buildSequence(state.intersection, { current, next });
      enqueue.emit(createShowRequest(context, { green: next, at: event.at }, sequence));
      enqueue.emit({ type: 'clock.wake', id: 'phases:change', atMs: current.untilMs });
    }),
    /**
     * Extends the green for a preemption. If the green has not started yet, the extension covers at
     * least the minimum green. The call is checked again first, because after a process stall this
     * timer may fire before the timer that removes expired calls.
     */
    holdGreen: enqueueActions(({ context, event, enqueue }) => {
      const { intersection, timing, preemption: call } = context;
      const current = confirmedGreen(context, event.at);
      if (!intersection || !current || !call) return;
      const minMs = isConfirmedLit(context, current)
        ? 0
        : plannedMinGreenMs(intersection, current.stage);
      const holdMs = isCallActive(call, event.at) ? timing.sequenceLeadMs * HOLD_LEADS : 0;
      const extensionMs = Math.max(holdMs, minMs);
      const neededMs = Math.max(current.untilMs, event.at + extensionMs);
      // A green that has just begun is long enough already. A late lamp driver may still be ending
      // the previous greens, and would reject the repeated sequence.
      const isCovered = context.next === null && neededMs <= current.untilMs + LATE_START_MS;
      const untilMs = isCovered ? current.untilMs : neededMs;
      const held = { ...current, untilMs, call: call.id };
      enqueue.assign({ current: held, next: null });
      if (!isCovered) {
        const sequence = buildExtendedSequence(intersection, held, current.untilMs);
        enqueue.emit({ type: 'lamps.show', ...sequence });
      }
      const atMs = untilMs - timing.sequenceLeadMs;
      enqueue.emit({ type: 'clock.wake', id: 'phases:decide', atMs });
    }),
    /**
     * Checks the predictions of the adaptive planner. Skipped if the intersection has no fixed-time
     * program to fall back on.
     */
    checkForecast: enqueueActions(({ context, event, enqueue }) => {
      const { intersection, current, expected, walks } = context;
      if (context.mode.sensorMode !== 'adaptive' || context.conditions?.detection === 'external')
        return;
      if (!intersection || !current || !expected || !ownProgramOf(intersection)) return;
      const view = { intersection, stage: current.stage, expected, walks };
      const forecasts = checkForecast(context.forecasts, view, event.at);
      if (forecasts === context.forecasts) return;
      assignWithMode({ context, event, enqueue }, { forecasts });
      const { fallbackUntilMs } = forecasts;
      if (fallbackUntilMs === null || !isInFallback(forecasts, event.at)) return;
      const forS = (fallbackUntilMs - event.at) / 1000;
      enqueue.emit({ type: 'phases.doubted', forS });
    }),
    /** Extends the green or sends the next stage, as decided by actuated or adaptive control. */
    adaptGreen: enqueueActions(({ context, event, enqueue }) => {
      const { timing } = context;
      const state = controllerStateOf(context, event.at);
      if (!state || !isSensorDriven(state)) return;
      const adapted = adaptGreen(state, event.at, timing.sequenceLeadMs);
      if (!adapted) return;
      const { intersection } = state;
      const { current, next, beforeMs } = adapted;
      enqueue.assign({ current, next });
      const sequence = next
        ? buildSequence(intersection, { current, next })
        : buildExtendedSequence(intersection, current, beforeMs);
      const last = { green: next ?? current, at: event.at };
      enqueue.emit(createShowRequest(context, last, { ...sequence, notAfterMs: beforeMs }));
      const id = next ? 'phases:change' : 'phases:decide';
      const atMs = next ? current.untilMs : current.untilMs - timing.sequenceLeadMs;
      enqueue.emit({ type: 'clock.wake', id, atMs });
    }),
    /**
     * Adjusts a stage change in progress to a sensor update. Actuated coordination may add further
     * changes. Other modes delay the next green while a vehicle is still inside the intersection.
     */
    adjustChange: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'arrivals.expected');
      const { current, next, timing, calls } = context;
      const state = controllerStateOf(context, event.at);
      if (!state || !current || !next) return;
      // A fixed-time program that runs with its exact timings uses its configured clearance times
      // without extension.
      if (next.step !== undefined && next.call === undefined) return;
      const isCalled = next.call !== undefined || activePreemption(calls, event.at) !== undefined;
      const isCoordinated = !isCalled && isSensorDriven(state) && !state.sensorMode;
      const adjusted = isCoordinated
        ? advanceChange(state, next, { at: event.at, leadMs: timing.sequenceLeadMs })
        : delayForClearance(state, next, event);
      if (!adjusted) return;
      enqueue.assign({ next: adjusted });
      const sequence = {
        ...buildSequence(state.intersection, { current, next: adjusted }),
        notAfterMs: isCoordinated ? event.at + COMMAND_LEAD_MS : next.fromMs,
      };
      enqueue.emit(createShowRequest(context, { green: adjusted, at: event.at }, sequence));
    }),
    /** Notifies subscribers that the stage that is already green serves a new call. */
    reportHeld: enqueueActions(({ context, event, enqueue }) => {
      const { current, preemption: call } = context;
      if (!current || !call || current.call === call.id) return;
      const status = { moment: 'lit' as const, ...greenFields({ ...current, call: call.id }) };
      for (const message of buildStatusMessages(context, event.at, status)) enqueue.emit(message);
    }),
    /** Extends or shortens the current green once for a transit call. */
    applyPriority: enqueueActions(({ context, event, enqueue }) => {
      const { current, priority: call, timing } = context;
      const state = controllerStateOf(context, event.at);
      if (!state || !current || !call) return;
      const { intersection } = state;
      const adjusted = applyPriority(state, { current: state.current ?? current, call }, event.at);
      const isServed = greenGroupsOf(current.stage).includes(call.group);
      const calls = context.calls.flatMap((other) => {
        if (other.kind !== 'transit' || other.id !== call.id || other.group !== call.group)
          return other;
        return isServed ? markServed(other) : { ...other, adjustedGreenStartMs: adjusted.fromMs };
      });
      const served = { current: adjusted, calls };
      enqueue.assign({ ...served, ...callsToServe({ ...context, ...served }, event.at) });
      const status = { moment: 'lit' as const, ...greenFields({ ...current, call: call.id }) };
      if (isServed)
        for (const message of buildStatusMessages(context, event.at, status)) enqueue.emit(message);
      const endOf = ({ times }: Green, group: string) => lastGreenOf(times, group)?.untilMs;
      const hasNewEnd =
        adjusted.untilMs !== current.untilMs ||
        intersection.groups.some(({ id }) => endOf(adjusted, id) !== endOf(current, id));
      if (hasNewEnd) {
        const sequence = buildExtendedSequence(intersection, adjusted, current.untilMs);
        enqueue.emit(createShowRequest(context, { green: adjusted, at: event.at }, sequence));
      }
      const atMs = adjusted.untilMs - timing.sequenceLeadMs;
      enqueue.emit({ type: 'clock.wake', id: 'phases:decide', atMs });
    }),
    /**
     * Replaces the target stage of a stage change in progress, if a preemption needs a different
     * stage and there is still time.
     */
    redirectChange: enqueueActions(({ context, event, enqueue }) => {
      const { next: sent, preemption: call } = context;
      const state = controllerStateOf(context, event.at);
      const redirected =
        state && sent && call && redirectChange(state, { next: sent, call }, event.at);
      if (!redirected) return;
      const { next, beforeMs } = redirected;
      enqueue.assign({ next });
      enqueue.emit({
        type: 'lamps.show',
        ...buildSequence(state.intersection, { current: context.current, next }),
        notAfterMs: beforeMs,
      });
    }),
    scheduleAmberEnd: enqueueActions(({ context, enqueue }) => {
      const { intersection, current, next } = context;
      if (!intersection || !current || !next) return;
      const amberEndMs = Math.max(current.untilMs, lastAmberEndMs(intersection, next));
      const atMs = Math.min(amberEndMs, next.fromMs);
      enqueue.emit({ type: 'clock.wake', id: 'phases:change', atMs });
    }),
    scheduleGreenStart: enqueueActions(({ context, enqueue }) => {
      if (!context.next) return;
      enqueue.emit({ type: 'clock.wake', id: 'phases:change', atMs: context.next.fromMs });
    }),
    beginGreen: enqueueActions(({ context, event, enqueue }) => {
      const { intersection, next, timing, calls } = context;
      if (!intersection || !next) return;
      const lit = new Set(greenGroupsOf(next.stage));
      const isServed = ({ kind, group }: Call) => kind === 'transit' && lit.has(group);
      const remaining = serveTransitCalls(calls, lit, event.at);
      const waiting = Object.entries(context.walkCallsMs).filter(
        ([group, callMs]) => !hasGreenAfter(next.times, group, callMs),
      );
      const updated = assignWithMode(
        { context, event, enqueue },
        {
          lampControl: 'running',
          current: { ...next, times: pruneGreenTimes(intersection, next.times, event.at) },
          next: null,
          walks: waiting.map(([group]) => group).sort(),
          walkCallsMs: Object.fromEntries(waiting),
          calls: remaining,
          ...callsToServe({ ...context, calls: remaining, current: next }, event.at),
        },
      );
      const greenS = Math.round(next.untilMs - next.fromMs) / 1000;
      const call = next.call ?? calls.find(isServed)?.id;
      const fields = { ...greenFields(next), ...(call !== undefined && { call }) };
      const { mode } = updated.mode.report;
      const ended = next.endedBy !== undefined && { endedBy: next.endedBy };
      enqueue.emit({ type: 'phases.changed', mode, greenS, ...fields, ...ended });
      for (const message of buildStatusMessages(updated, event.at, { moment: 'lit', ...fields })) {
        enqueue.emit(message);
      }
      const atMs = next.untilMs - timing.sequenceLeadMs;
      enqueue.emit({ type: 'clock.wake', id: 'phases:decide', atMs });
    }),
    releaseLamps: emit({ type: 'lamps.leave' as const }),
  },
}).createMachine({
  id: 'phases',
  description: 'Stage controller: chooses the stages and sends timed sequences to the lamp driver.',
  context: ({ input }) => ({
    ...input,
    plan: input.plan ?? null,
    offsetMs: null,
    current: null,
    next: null,
    shown: null,
    calls: [],
    preemption: null,
    priority: null,
    walks: [],
    walkCallsMs: {},
    connectedMs: 0,
    startedMs: 0,
    expected: null,
    forecasts: initialForecastCheck,
    hasLostSensors: false,
    lampControl: 'waiting',
    mode: { report: INITIAL_REPORT },
    conditions: null,
    subscribers: [],
    orders: [],
  }),
  entry: 'refreshMode',
  initial: 'dark',
  on: {
    'contract.changed': {
      description: 'Applies new timing parameters.',
      actions: assign({ timing: ({ event }) => event.timing }),
    },
    'replica.committed': {
      description: 'Updates the plan and the calls, and acknowledges operator commands.',
      actions: ['storePlan', 'updateCalls', 'acknowledge'],
    },
    'replica.restored': {
      description: 'Reads the plan and the calls from a snapshot.',
      actions: ['storePlan', 'updateCalls'],
    },
    'timekeeper.synced': {
      description: 'Records the offset of cluster time.',
      actions: 'storeClockOffset',
    },
    'arrivals.expected': { description: 'Stores the traffic estimate.', actions: 'storeEstimate' },
    'arrivals.lost': {
      description: 'Vehicle detection has failed: discards the traffic estimate.',
      actions: 'storeEstimate',
    },
    'lamps.shown': {
      description: 'Records the signal states that the lamp driver reports.',
      actions: 'storeLampStates',
    },
    'lamps.input': {
      description: 'Records a call or a preempt input from the cabinet.',
      actions: ['updateCalls', 'storePedestrianCall'],
    },
    'lamps.lost': {
      description: 'The lamp driver has disconnected.',
      target: '.dark',
      actions: ['updateCalls', { type: 'storeLampControl', params: { lampControl: 'lost' } }],
    },
    'lamps.refused': {
      description: 'The lamp driver has rejected a sequence: starts again.',
      target: '.startUp',
    },
    'orders.changed': [
      {
        description: 'An operator override requests flash or dark.',
        guard: 'hasOrderedLamps',
        target: '.ordered',
        actions: ['storeOrders', 'updateCalls'],
      },
      {
        description: 'Records the active operator overrides.',
        actions: ['storeOrders', 'updateCalls'],
      },
    ],
    'clock.due': {
      description: 'Selects the preemption or priority call to serve.',
      guard: 'isCallTimer',
      actions: 'selectCalls',
    },
    'phases.ask': {
      description: 'Status request: responds, and subscribes the operator.',
      actions: 'addSubscriber',
    },
    'node.stopping': {
      description: 'The node is stopping: releases the lamp driver.',
      target: '.stopped',
      actions: ['releaseLamps', { type: 'storeLampControl', params: { lampControl: 'released' } }],
    },
  },
  states: {
    dark: {
      description: 'No lamp driver is connected, so this node controls no lamps.',
      on: {
        'lamps.ready': [
          { description: 'The node controls no intersection.', guard: 'hasNoIntersection' },
          {
            description: 'Several nodes share the intersection.',
            guard: 'isShared',
            target: 'awaitingRightOfWay',
          },
          {
            description: 'The lamp driver has connected.',
            target: 'startUp',
            actions: 'storeConnectionTime',
          },
        ],
        // The lamp driver rejected this node, for example because the driver and the node have
        // different descriptions of the intersection. Ignore the event, because the controller
        // cannot restart without a driver connection.
        'lamps.refused': { description: 'Ignored without a driver connection.' },
        'orders.changed': {
          description: 'Records the active operator overrides.',
          actions: ['storeOrders', 'updateCalls'],
        },
      },
    },
    awaitingRightOfWay: {
      description: 'At a shared intersection, the holder machine controls the lamps.',
      entry: { type: 'storeLampControl', params: { lampControl: 'running' } },
      on: {
        'lamps.refused': { description: 'Left to the holder machine.' },
        'orders.changed': {
          description: 'Only affects the reported mode.',
          actions: 'storeOrders',
        },
      },
    },
    startUp: {
      description: 'Prepares the start-up sequence.',
      entry: 'storeStartUpCause',
      initial: 'waiting',
      on: {
        'orders.changed': {
          description: 'Records the active operator overrides.',
          actions: ['storeOrders', 'updateCalls'],
        },
      },
      states: {
        waiting: {
          description: 'Waits, so that a rejected sequence is not retried immediately.',
          entry: 'scheduleStart',
          on: {
            'clock.due': [
              {
                description: 'The retry delay has elapsed, and a fallback cycle may be playing.',
                guard: 'mustAskDriver',
                target: 'asking',
              },
              {
                description: 'The retry delay has elapsed.',
                guard: 'isStartTimer',
                target: 'clearing',
              },
            ],
          },
        },
        asking: {
          description: 'Asks the lamp driver for its recent and scheduled greens.',
          entry: ['requestSchedule', 'scheduleStart'],
          always: {
            description: 'An operator override requests flash or dark.',
            guard: 'hasOrderedLamps',
            target: '#phases.ordered',
          },
          on: {
            'lamps.scheduleReported': {
              description: 'Finds the running stage in the schedule.',
              target: 'assessing',
              actions: 'assessSchedule',
            },
            'clock.due': {
              description: 'The lamp driver has not answered in time.',
              guard: 'isStartTimer',
              target: 'clearing',
            },
          },
        },
        assessing: {
          description: 'Chooses between the running stage and all-red.',
          always: [
            {
              description: 'A stage is green or scheduled: continues from it.',
              guard: 'isGreenRunning',
              target: '#phases.redClearance',
              actions: 'sendRunningStage',
            },
            {
              description: 'All greens have ended, and no cycle follows.',
              guard: 'isCleared',
              target: '#phases.allRed',
            },
            {
              description: 'The last greens are ending, or the cycle is about to start.',
              guard: 'isChanging',
              target: 'waiting',
              actions: 'discardSchedule',
            },
            { description: 'The lamp driver has no green to continue from.', target: 'clearing' },
          ],
        },
        clearing: {
          description: 'Waits for the greens and ambers of an earlier sequence to end.',
          always: [
            {
              description: 'An operator override requests flash or dark.',
              guard: 'hasOrderedLamps',
              target: '#phases.ordered',
            },
            {
              description: 'All signals are red, flashing or dark.',
              guard: 'isAllRed',
              target: '#phases.allRed',
            },
          ],
        },
      },
    },
    ordered: {
      description: 'An operator override for flashing or dark lamps is active.',
      entry: 'flashLamps',
      on: {
        'clock.due': [
          {
            description: 'Renews the flash or dark command.',
            guard: 'isFlashTimer',
            target: 'ordered',
            reenter: true,
          },
          {
            description: 'Selects the preemption or priority call to serve.',
            guard: 'isCallTimer',
            actions: 'selectCalls',
          },
        ],
        'orders.changed': [
          {
            description: 'The changed overrides still request flash or dark.',
            guard: 'hasOrderedLamps',
            target: 'ordered',
            reenter: true,
            actions: ['storeOrders', 'updateCalls'],
          },
          {
            description: 'The flash or dark override has ended.',
            target: 'startUp',
            actions: ['storeOrders', 'updateCalls'],
          },
        ],
      },
    },
    allRed: {
      description: 'Start-up all-red, before the first stage.',
      entry: 'sendFirstStage',
      on: {
        'clock.due': {
          description: 'The start-up all-red has ended.',
          guard: 'isChangeTimer',
          target: 'green',
        },
      },
    },
    green: {
      description: 'A stage is green.',
      entry: 'beginGreen',
      initial: 'undecided',
      states: {
        undecided: {
          description: 'The green runs to its planned end; no next stage is chosen yet.',
          always: [
            {
              description: 'This stage serves a preemption: holds it.',
              guard: 'isPreemptionServed',
              target: 'held',
            },
            {
              description: 'A preemption needs another stage.',
              guard: 'needsPreemptionStage',
              target: 'decided',
            },
            {
              description: 'Transit signal priority: extends or shortens the green.',
              guard: 'hasPriority',
              target: 'undecided',
              reenter: true,
              actions: 'applyPriority',
            },
          ],
          on: {
            'clock.due': {
              description: 'The green is about to reach its planned end.',
              guard: 'isDecisionTimer',
              target: 'decided',
            },
            'arrivals.expected': [
              {
                description: 'Vehicle detection takes over the timing of the green.',
                guard: 'isSensorControlled',
                target: 'sensing',
                actions: 'storeEstimate',
              },
              { description: 'Stores the traffic estimate.', actions: 'storeEstimate' },
            ],
          },
        },
        sensing: {
          description:
            'Actuated or adaptive control: each sensor update either extends or ends the green.',
          entry: ['checkForecast', 'adaptGreen'],
          always: [
            {
              description: 'This stage serves a preemption: holds it.',
              guard: 'isPreemptionServed',
              target: 'held',
            },
            {
              description: 'A preemption needs another stage.',
              guard: 'needsPreemptionStage',
              target: 'decided',
            },
            {
              description: 'A transit vehicle requests priority.',
              guard: 'hasPriority',
              target: 'undecided',
            },
            {
              description: 'Gap-out, max-out or force-off: the next stage is chosen.',
              guard: 'hasNext',
              target: 'switching',
            },
          ],
          on: {
            'arrivals.expected': [
              {
                description: 'Sensor update: extends or ends the green.',
                guard: 'isSensorControlled',
                target: 'sensing',
                reenter: true,
                actions: 'storeEstimate',
              },
              {
                description: 'Vehicle detection no longer times the green.',
                target: 'undecided',
                actions: 'storeEstimate',
              },
            ],
            'arrivals.lost': {
              description: 'Vehicle detection has failed.',
              target: 'undecided',
              actions: 'storeEstimate',
            },
            // Sensor updates normally trigger the decision to end the green. This timer is the
            // fallback if no readings arrive in time.
            'clock.due': {
              description: 'No sensor update has extended the green in time.',
              guard: 'isDecisionTimer',
              target: 'decided',
            },
          },
        },
        switching: {
          description: 'Actuated or adaptive control has sent the next stage.',
          always: [
            {
              description: 'A preemption needs this green: cancels the change.',
              guard: 'canStillHold',
              target: 'held',
            },
            {
              description: 'A preemption needs another next stage: replaces it.',
              guard: 'canStillSwitch',
              target: 'decided',
            },
          ],
          on: {
            'clock.due': {
              description: 'The green has ended.',
              guard: 'isChangeTimer',
              target: '#phases.amber',
            },
          },
        },
        held: {
          description: 'The current green is held for a preemption.',
          entry: ['reportHeld', 'holdGreen'],
          always: {
            description: 'A preemption needs another stage.',
            guard: 'needsPreemptionStage',
            target: 'decided',
          },
          on: {
            'clock.due': [
              {
                description: 'The preemption continues: extends the green.',
                guard: 'mustExtendHold',
                target: 'held',
                reenter: true,
              },
              {
                description: 'The preemption has ended.',
                guard: 'isDecisionTimer',
                target: 'decided',
              },
            ],
          },
        },
        decided: {
          description: 'The next stage has been sent to the lamp driver.',
          entry: ['refreshMode', 'sendNextStage'],
          always: [
            {
              description: 'A preemption needs this green: cancels the change.',
              guard: 'canStillHold',
              target: 'held',
            },
            {
              description: 'A preemption needs another next stage: replaces it.',
              guard: 'canStillSwitch',
              target: 'decided',
              reenter: true,
            },
          ],
          on: {
            'clock.due': {
              description: 'The green has ended.',
              guard: 'isChangeTimer',
              target: '#phases.amber',
            },
          },
        },
      },
    },
    amber: {
      description: 'Yellow change interval of the signal groups that end.',
      entry: ['redirectChange', 'scheduleAmberEnd'],
      on: {
        'clock.due': [
          {
            description: 'The yellow change interval has ended.',
            guard: 'isChangeTimer',
            target: 'redClearance',
          },
          {
            description: 'Selects the calls; a preemption may replace the next stage.',
            guard: 'isCallTimer',
            target: 'amber',
            reenter: true,
            actions: 'selectCalls',
          },
        ],
        'arrivals.expected': {
          description: 'Sensor update: adjusts the stage change in progress.',
          actions: ['storeEstimate', 'adjustChange'],
        },
      },
    },
    redClearance: {
      description: 'Red clearance interval before the next stage.',
      entry: ['redirectChange', 'scheduleGreenStart'],
      on: {
        'clock.due': [
          {
            description: 'The red clearance interval has ended.',
            guard: 'isChangeTimer',
            target: 'green',
          },
          {
            description: 'Selects the calls; a preemption may replace the next stage.',
            guard: 'isCallTimer',
            target: 'redClearance',
            reenter: true,
            actions: 'selectCalls',
          },
        ],
        'arrivals.expected': {
          description: 'Sensor update: adjusts the stage change in progress.',
          actions: ['storeEstimate', 'adjustChange', 'scheduleGreenStart'],
        },
      },
    },
    stopped: {
      description: 'The node sends no more lamp commands.',
      on: {
        'lamps.lost': { description: 'Ignored after the stop.' },
        'lamps.refused': { description: 'Ignored after the stop.' },
        'node.stopping': { description: 'Ignored after the stop.' },
        'orders.changed': { description: 'Ignored after the stop.' },
      },
    },
  },
});
