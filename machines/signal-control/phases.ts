/**
 * Decides what the lamps of one intersection show: stages in the order of the plan, each for at
 * least its minimum green, with amber and red clearance between them.
 *
 * It never commands a colour, only timed sequences that end in red. It decides the next stage and
 * sends it to the lamps a little before the present one ends (`sequenceLeadMs`), because timers
 * come late. The lamps follow what was sent, so a late decision changes nothing that is lit.
 *
 * *Coordination.* With a plan and the cluster's time, a stage ends where the plan's cycle says (its
 * force-off, NTCIP 1202). A node that is out of step lengthens or shortens its greens within their
 * bounds until it is in step again. Without either it runs the same stages freely. It depends on no
 * other node, so a node that is cut off goes on alone: by the last plan that it knows and, while
 * its clock stays near the cluster's, in step with the others.
 *
 * *Preemption.* A call comes from the log, or from an input of the cabinet, which needs no log and
 * goes first. The called group gets green as soon as that is safe: the present green has its
 * minimum, amber and clearance, and then a stage with the called group follows. That stage is
 * *held*: its end is put off by a little again and again, so that the lamps end by themselves if
 * the node dies. One sequence as long as the call would leave that to the driver alone. When the
 * call is over the stages go on in the order of the plan, and come into step as after any other
 * delay.
 *
 * *Replacing a sequence.* A sequence that was sent can be replaced until the lamps reach the point
 * where the two differ. The driver rejects one that comes too late, and then this machine starts
 * again from red.
 *
 * *Deciding once.* Which calls are served is decided when an alarm rings and kept in the context
 * (`preemption`, `priority`). Guards read that decision, and actions turn it into a sequence.
 *
 * *Orders.* While people have ordered flashing or dark lamps, this machine commands no sequence. The
 * lamp driver ends every green and does the rest, for a few minutes at a time, so that the order
 * outlasts a restart of the node. An ordered stage is held like that of a preemption, and comes after
 * all of these.
 *
 * *Sensors.* At each step of the sensors this machine asks `sensor-control.ts` whether the green
 * ends. A planner with a machine of its own would plan by what was lit, and not by what is lit.
 */
import { and, assertEvent, assign, emit, enqueueActions, setup } from 'xstate';
import { isLit, type Lamps } from '../../protocol/cabinet/lamp.ts';
import type { Emitted, FactAs, HeardAs } from '../../protocol/cluster/event.ts';
import type { Order } from '../../protocol/cluster/orders.ts';
import { orderedLamps } from '../../protocol/cluster/orders.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import type { Plan } from '../../protocol/district/plan.ts';
import { isShared, litBy } from '../../protocol/district/queries.ts';
import type { Timing } from '../../protocol/district/timing.ts';
import {
  amberMs,
  clearanceMs,
  extendedSequence,
  type Green,
  sequenceOf,
} from '../intersection-model/stage-sequence.ts';
import { isStanding, nextBoundaryMs, runOutAt } from '../intersection-model/standing-calls.ts';
import type { TrafficEstimate } from '../vehicle-detection/traffic-estimate.ts';
import {
  checkForecast,
  type ForecastCheck,
  initialForecastCheck,
  isInDoubt,
} from './forecast-check.ts';
import { ownProgram } from './own-program.ts';
import {
  type Call,
  type CallEvent,
  callsAfter,
  standingPreemption,
  standingPriority,
} from './preemption-calls.ts';
import { adaptGreen, delayForInside, sensorControl } from './sensor-control.ts';
import {
  type ControllerState,
  findPlan,
  followsPlan,
  LATE_MS,
  ownPlan,
  plannedMinGreenMs,
} from './splits.ts';
import {
  AT_ONCE_MS,
  applyPriority,
  decideNext,
  firstGreen,
  isServedBy,
  redirectChange,
} from './stage-choice.ts';
import {
  acknowledgementOf,
  type StatusMessage,
  type Subscriber,
  statusMessages,
  subscriberOf,
  withSubscriber,
} from './status-subscribers.ts';

/** By how many leads the end of a held green is put off. */
const HOLD_LEADS = 3;
/** For how long the lamp driver flashes by order if this node dies. */
const FLASH_MS = 240_000;
/** How often that is put off. */
const FLASH_AGAIN_MS = 30_000;

export interface PhasesInput {
  readonly id: string;
  readonly timing: Timing;
  readonly intersection: Intersection | null;
  /** The plan that the node's store had at the start, to begin with. */
  readonly plan?: Plan | null;
}

export interface Context extends PhasesInput {
  readonly plan: Plan | null;
  /** The cluster's time minus the node's clock, once known. */
  readonly offsetMs: number | null;
  /** The present green, or the last one. */
  readonly now: Green | null;
  /** The green that was sent to follow. */
  readonly next: Green | null;
  /** What the lamp driver reports. */
  readonly shown: Lamps | null;
  /** What people ordered here. */
  readonly orders: readonly Order[];
  readonly calls: readonly Call[];
  /**
   * The preemption that is served, and the transit vehicle for which the present green is still to
   * be made longer or shorter. Both are chosen from `calls` when an alarm rings, and not before.
   * The alarm rings at once, after all waiting events: a node that catches up receives old calls
   * together with their ends, and must not end a green for them.
   */
  readonly preemption: Call | null;
  readonly priority: Call | null;
  /** Groups with a pedestrian call. */
  readonly walks: readonly string[];
  /** The traffic estimate; null without sensors. */
  readonly expected: TrafficEstimate | null;
  /** How well the adaptive planner foresees what happens. */
  readonly forecasts: ForecastCheck;
  /** Operators who are sent the status of the lamps. */
  readonly subscribers: readonly Subscriber[];
}

export type Events =
  | CallEvent
  | HeardAs<'phases.ask'>
  | FactAs<'arrivals.expected' | 'arrivals.lost'>
  | FactAs<'lamps.ready' | 'lamps.refused' | 'lamps.shown' | 'clock.due'>
  | FactAs<'timekeeper.synced' | 'node.stopping' | 'contract.changed'>;

/** Whether the driver reports that all groups of the stage are lit. */
const isShown = ({ shown }: Context, { stage }: Green): boolean =>
  litBy(stage).every((group) => isLit(shown?.[group] ?? 'red'));

/**
 * The present green. It counts from now if the driver has not lit all of it yet, because the stage
 * before ended late or the driver's report is still on its way. The driver lights nothing for less
 * than its minimum, and counts that from when it lit the lamp.
 */
const confirmedGreen = (context: Context, at: number): Green | null => {
  const { now } = context;
  if (!now || isShown(context, now)) return now;
  return { ...now, fromMs: Math.max(now.fromMs, at) };
};

export const controllerStateOf = (context: Context, at: number): ControllerState | null => {
  const { intersection, plan, forecasts, orders } = context;
  if (!intersection) return null;
  const situation = {
    ...context,
    intersection,
    plan: followsPlan(intersection) ? plan : ownPlan(intersection),
    now: confirmedGreen(context, at),
  };
  const isFixed = orders.some(({ order }) => order === 'fixed');
  const isUnplanned = isFixed && !findPlan(situation);
  const runsOwn = intersection.control === 'fixed' || isInDoubt(forecasts, at) || isUnplanned;
  const own = runsOwn ? ownProgram(intersection) : null;
  return { ...situation, own, ...(isFixed && { expected: null }) };
};

/** Whether the present stage serves the call. */
const isServing = ({ now }: Context, call: Call | null | undefined): boolean =>
  !!call && now !== null && isServedBy(now.stage, call);

/**
 * Whether the sequence that was sent can still be replaced, because its next amber has not begun.
 */
const isReplaceable = ({ now }: Context, at: number): boolean =>
  at + AT_ONCE_MS <= (now?.untilMs ?? 0);

/**
 * Chooses the calls to serve during a green. A preemption goes first. A transit vehicle changes
 * each green once.
 */
const callsToServe = (calls: readonly Call[], now: Green | null, at: number) => {
  const preemption = standingPreemption(calls, at) ?? null;
  const transit = standingPriority(calls, at);
  const isDue = !preemption && now !== null && transit?.spentMs !== now.fromMs;
  return { preemption, priority: (isDue && transit) || null };
};

/** The mode of control that is reported to operators. */
const modeOf = (context: Context, at: number): string => {
  const lamps = orderedLamps(context.orders);
  if (lamps) return lamps === 'amber' ? 'flash' : 'dark';
  const situation = controllerStateOf(context, at);
  const called = standingPreemption(context.calls, at);
  if (isServing(context, called)) return called?.kind === 'manual' ? 'manual' : 'preempted';
  const sensing = situation && sensorControl(situation);
  if (sensing) return sensing;
  if (!situation || (!situation.own && !findPlan(situation))) return 'free';
  if (situation.own || !followsPlan(situation.intersection)) return 'fixed';
  return context.offsetMs === null ? 'fixed' : 'coordinated';
};

/** Status messages to all subscribers. For a shared intersection its witnesses send them. */
const reportsOf = (context: Context, at: number, said: Partial<StatusMessage>): Emitted[] => {
  const { intersection, subscribers } = context;
  // Without this, each commit would ask for the mode, which takes longer than the rest.
  if (subscribers.length === 0) return [];
  if (!intersection || isShared(intersection)) return [];
  const mode = modeOf(context, at);
  return statusMessages(subscribers, at, {
    intersection: intersection.id,
    moment: 'asked',
    mode,
    ...said,
  });
};

/** What is reported about a green: its stage, plan and call. */
const greenFields = ({ stage, plan, call }: Green) => ({
  stage: stage.id,
  ...(plan !== undefined && { plan }),
  ...(call !== undefined && { call }),
});

export const phasesMachine = setup({
  types: {} as { input: PhasesInput; context: Context; events: Events; emitted: Emitted },
  guards: {
    hasNoIntersection: ({ context: { intersection } }) => intersection === null,
    isShared: ({ context: { intersection } }) => intersection !== null && isShared(intersection),
    /**
     * Flashing amber is not part of a sequence. It ends, through steady red, when the next sequence
     * is accepted.
     */
    isAllRed: ({ context: { shown } }) =>
      shown !== null &&
      !Object.values(shown).some((lamp) => isLit(lamp) && lamp !== 'flashingAmber'),
    isStart: ({ event }) => {
      assertEvent(event, 'clock.due');
      return event.id === 'phases:start';
    },
    isDecision: ({ event }) => {
      assertEvent(event, 'clock.due');
      return event.id === 'phases:decide';
    },
    isChange: ({ event }) => {
      assertEvent(event, 'clock.due');
      return event.id === 'phases:change';
    },
    isCall: ({ event }) => {
      assertEvent(event, 'clock.due');
      return event.id === 'phases:call';
    },
    isFlash: ({ event }) => {
      assertEvent(event, 'clock.due');
      return event.id === 'phases:flash';
    },
    hasOrderedLamps: ({ context, event }) =>
      orderedLamps(event.type === 'orders.changed' ? event.orders : context.orders) !== undefined,
    isCalledHere: ({ context }) => isServing(context, context.preemption),
    isCalledElsewhere: ({ context }) =>
      context.preemption !== null && !isServing(context, context.preemption),
    canStillHold: ({ context, event }) =>
      isServing(context, context.preemption) && isReplaceable(context, event.at),
    canStillSwitch: ({ context, event }) => {
      const { preemption, next } = context;
      if (!preemption || !next || isServing(context, preemption)) return false;
      return !isServedBy(next.stage, preemption) && isReplaceable(context, event.at);
    },
    hasPriority: ({ context }) => context.priority !== null,
    /** Preemptions and transit vehicles go before sensor control. */
    isSensing: ({ context, event }) => {
      assertEvent(event, 'arrivals.expected');
      const situation = controllerStateOf({ ...context, expected: event }, event.at);
      if (!situation || standingPreemption(context.calls, event.at)) return false;
      return sensorControl(situation) !== null && !standingPriority(context.calls, event.at);
    },
    hasNext: ({ context }) => context.next !== null,
  },
  actions: {
    takePlan: assign(({ context, event }) => {
      assertEvent(event, ['replica.committed', 'replica.restored']);
      if (event.type === 'replica.restored') return { plan: event.state.plan ?? context.plan };
      if (event.command.kind !== 'plan.adopt') return {};
      return { plan: event.command.plan };
    }),
    takeExpected: assign(({ event }) => {
      assertEvent(event, ['arrivals.expected', 'arrivals.lost']);
      return { expected: event.type === 'arrivals.expected' ? event : null };
    }),
    takeTime: assign(({ event }) => {
      assertEvent(event, 'timekeeper.synced');
      return { offsetMs: event.offsetMs };
    }),
    takeOrders: assign(({ event }) => {
      assertEvent(event, 'orders.changed');
      return { orders: event.orders };
    }),
    /** The driver ends every green first. Calls are not served: people may be in the junction. */
    flashLamps: enqueueActions(({ context, event, enqueue }) => {
      const lamps = orderedLamps(context.orders);
      if (!lamps) return;
      enqueue.assign({ now: null, next: null });
      const flash = { lamps, untilMs: event.at + FLASH_MS };
      enqueue.emit({ type: 'lamps.show', notAfterMs: flash.untilMs, timelines: {}, flash });
      enqueue.emit({ type: 'clock.wake', id: 'phases:flash', atMs: event.at + FLASH_AGAIN_MS });
    }),
    /** Stores a call, and asks for the alarm at which calls are chosen. */
    takeCall: enqueueActions(({ context, event, enqueue }) => {
      const { intersection, calls } = context;
      if (!intersection || isShared(intersection)) return;
      const after = callsAfter(calls, event as CallEvent, intersection);
      if (after === calls) return;
      enqueue.assign({ calls: after });
      enqueue.emit({ type: 'clock.wake', id: 'phases:call', atMs: event.at });
    }),
    takeWalk: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'lamps.input');
      if (event.input !== 'call' || !event.active) return;
      const { intersection, walks, shown } = context;
      const isOurs = intersection?.groups.some(({ id }) => id === event.group);
      const isWalking = shown?.[event.group] === 'green';
      if (!isOurs || isWalking || walks.includes(event.group)) return;
      enqueue.assign({ walks: [...walks, event.group].sort() });
    }),
    /**
     * Drops the calls that have run out, chooses which to serve, and wakes for the next that begins
     * or runs out.
     */
    chooseCalls: enqueueActions(({ context, event, enqueue }) => {
      const over = runOutAt(context.calls, event.at);
      const calls = context.calls.filter((call) => !over.includes(call));
      enqueue.assign({ calls, ...callsToServe(calls, context.now, event.at) });
      for (const { id, kind } of over) {
        // The caller may have forgotten it, and the replicated state must not keep it for ever.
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
      const subscriber = subscriberOf(event);
      enqueue.assign({ subscribers: withSubscriber(context.subscribers, subscriber, at) });
      const words = {
        ...(context.plan && { plan: context.plan.id }),
        ...(context.now && { stage: context.now.stage.id }),
      };
      for (const said of reportsOf({ ...context, subscribers: [subscriber] }, at, words))
        enqueue.emit(said);
    }),
    acknowledge: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'replica.committed');
      if (!context.intersection) return;
      const words = acknowledgementOf(event, context.intersection);
      if (!words) return;
      const said = { moment: 'taken' as const, ...words };
      for (const told of reportsOf(context, event.at, said)) enqueue.emit(told);
    }),
    /** A green that the driver lit late counts from when it was lit. */
    takeShown: assign(({ context, event }) => {
      assertEvent(event, 'lamps.shown');
      const { now, next } = context;
      const shown = event.lamps;
      const isLate = now !== null && next === null && event.at > now.fromMs + LATE_MS;
      const isNew = isLate && !isShown(context, now) && isShown({ ...context, shown }, now);
      return isNew ? { shown, now: { ...now, fromMs: event.at } } : { shown };
    }),
    wakeToStart: emit(({ context, event }) => ({
      type: 'clock.wake' as const,
      id: 'phases:start',
      atMs: event.at + context.timing.retryMs,
    })),
    /** Sends red, followed by the first stage. */
    sendFirstStage: enqueueActions(({ context, event, enqueue }) => {
      const { intersection, timing } = context;
      const situation = controllerStateOf(context, event.at);
      if (!intersection || !situation) return;
      // This red clears whatever was lit before. The driver checks that for itself.
      const redMs = Math.max(timing.startUpRedMs, clearanceMs(intersection)) + LATE_MS;
      const fromMs = event.at + redMs;
      const next = firstGreen(situation, fromMs);
      enqueue.assign({ now: null, next });
      enqueue.emit({ type: 'lamps.show', ...sequenceOf(intersection, { now: null, next }) });
      enqueue.emit({ type: 'clock.wake', id: 'phases:change', atMs: fromMs });
    }),
    /** Decides what follows, and sends it while the present stage is still green. */
    sendNextStage: enqueueActions(({ context, event, enqueue }) => {
      const situation = controllerStateOf(context, event.at);
      if (!situation?.now) return;
      const { now, next } = decideNext(situation, context.preemption, event.at);
      enqueue.assign({ now, next });
      enqueue.emit({
        type: 'lamps.show',
        ...sequenceOf(situation.intersection, { now, next }),
      });
      enqueue.emit({ type: 'clock.wake', id: 'phases:change', atMs: now.untilMs });
    }),
    /**
     * Puts off the end of a green for a preemption; by its minimum if it is not lit yet. A node that
     * stood still may be woken for this first, and only then for the end of the call.
     */
    holdGreen: enqueueActions(({ context, event, enqueue }) => {
      const { intersection, timing, preemption: call } = context;
      const now = confirmedGreen(context, event.at);
      if (!intersection || !now || !call) return;
      const least = isShown(context, now) ? 0 : plannedMinGreenMs(intersection, now.stage);
      const holdMs = isStanding(call, event.at) ? timing.sequenceLeadMs * HOLD_LEADS : 0;
      const putOffMs = Math.max(holdMs, least);
      const untilMs = Math.max(now.untilMs, event.at + putOffMs);
      const held = { ...now, untilMs, call: call.id };
      enqueue.assign({ now: held, next: null });
      enqueue.emit({ type: 'lamps.show', ...extendedSequence(intersection, held, now.untilMs) });
      const atMs = untilMs - timing.sequenceLeadMs;
      enqueue.emit({ type: 'clock.wake', id: 'phases:decide', atMs });
    }),
    /** Without a program of its own, the intersection has nothing to fall back on. */
    checkForecast: enqueueActions(({ context, event, enqueue }) => {
      const { intersection, now, expected, walks } = context;
      const situation = controllerStateOf(context, event.at);
      if (!situation || sensorControl(situation) !== 'adaptive') return;
      if (!intersection || !now || !expected || !ownProgram(intersection)) return;
      const view = { intersection, stage: now.stage, expected, walks };
      const forecasts = checkForecast(context.forecasts, view, event.at);
      if (forecasts === context.forecasts) return;
      enqueue.assign({ forecasts });
      const { doubtUntilMs } = forecasts;
      if (doubtUntilMs === null || !isInDoubt(forecasts, event.at)) return;
      const forS = (doubtUntilMs - event.at) / 1000;
      enqueue.emit({ type: 'phases.doubted', forS });
    }),
    /** Puts off the end of a green, or sends the next stage, as the sensors suggest. */
    adaptGreen: enqueueActions(({ context, event, enqueue }) => {
      const { timing } = context;
      const situation = controllerStateOf(context, event.at);
      if (!situation || sensorControl(situation) === null) return;
      const adapted = adaptGreen(situation, event.at, timing.sequenceLeadMs);
      if (!adapted) return;
      const { intersection } = situation;
      const { now, next, beforeMs } = adapted;
      enqueue.assign({ now, next });
      const sequence = next
        ? sequenceOf(intersection, { now, next })
        : extendedSequence(intersection, now, beforeMs);
      enqueue.emit({ type: 'lamps.show', ...sequence, notAfterMs: beforeMs });
      const id = next ? 'phases:change' : 'phases:decide';
      const atMs = next ? now.untilMs : now.untilMs - timing.sequenceLeadMs;
      enqueue.emit({ type: 'clock.wake', id, atMs });
    }),
    /** Puts off the next green if a vehicle is still inside the intersection. */
    delayGreen: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'arrivals.expected');
      const { intersection, now, next } = context;
      if (!intersection || !now || !next) return;
      // A program that is run to the second has the clearances of its engineers.
      if (next.step !== undefined && next.call === undefined) return;
      const waited = delayForInside(context, event, event.at);
      if (!waited) return;
      enqueue.assign({ next: waited });
      enqueue.emit({
        type: 'lamps.show',
        ...sequenceOf(intersection, { now, next: waited }),
        notAfterMs: next.fromMs,
      });
    }),
    /** Reports a green that was lit before the call for it came. */
    reportHeld: enqueueActions(({ context, event, enqueue }) => {
      const { now, preemption: call } = context;
      if (!now || !call || now.call === call.id) return;
      const said = { moment: 'lit' as const, ...greenFields({ ...now, call: call.id }) };
      for (const told of reportsOf(context, event.at, said)) enqueue.emit(told);
    }),
    /** Makes the present green longer or shorter for a transit vehicle, once. */
    applyPriority: enqueueActions(({ context, event, enqueue }) => {
      const { now, priority: call, timing } = context;
      const situation = controllerStateOf(context, event.at);
      if (!situation || !now || !call) return;
      const { intersection } = situation;
      const favoured = applyPriority(situation, { now: situation.now ?? now, call }, event.at);
      const isServed = litBy(now.stage).includes(call.group);
      const others = context.calls.filter((one) => one !== call);
      const calls = isServed
        ? others
        : context.calls.map((one) => (one === call ? { ...call, spentMs: favoured.fromMs } : one));
      enqueue.assign({ now: favoured, calls, ...callsToServe(calls, favoured, event.at) });
      const said = { moment: 'lit' as const, ...greenFields({ ...now, call: call.id }) };
      if (isServed) for (const told of reportsOf(context, event.at, said)) enqueue.emit(told);
      enqueue.emit({
        type: 'lamps.show',
        ...extendedSequence(intersection, favoured, now.untilMs),
      });
      const atMs = favoured.untilMs - timing.sequenceLeadMs;
      enqueue.emit({ type: 'clock.wake', id: 'phases:decide', atMs });
    }),
    /**
     * Replaces the stage to which the lamps are changing, if a preemption needs another and there
     * is still time.
     */
    redirectChange: enqueueActions(({ context, event, enqueue }) => {
      const { next: sent, preemption: call } = context;
      const situation = controllerStateOf(context, event.at);
      const turned =
        situation && sent && call && redirectChange(situation, { next: sent, call }, event.at);
      if (!turned) return;
      const { now, next, beforeMs } = turned;
      enqueue.assign({ now, next });
      enqueue.emit({
        type: 'lamps.show',
        ...sequenceOf(situation.intersection, { now, next }),
        notAfterMs: beforeMs,
      });
    }),
    wakeForChange: enqueueActions(({ context, enqueue }) => {
      const { intersection, now, next } = context;
      if (!intersection || !now || !next) return;
      const { ended = [] } = now;
      const change = { from: now.stage, to: next.stage, ended };
      const atMs = Math.min(now.untilMs + amberMs(intersection, change), next.fromMs);
      enqueue.emit({ type: 'clock.wake', id: 'phases:change', atMs });
    }),
    wakeForGreen: enqueueActions(({ context, enqueue }) => {
      if (!context.next) return;
      enqueue.emit({ type: 'clock.wake', id: 'phases:change', atMs: context.next.fromMs });
    }),
    beginGreen: enqueueActions(({ context, event, enqueue }) => {
      const { intersection, next, timing, walks, calls } = context;
      if (!intersection || !next) return;
      const lit = new Set(litBy(next.stage));
      const isServed = ({ kind, group }: Call) => kind === 'transit' && lit.has(group);
      const left = calls.filter((call) => !isServed(call));
      enqueue.assign({
        now: next,
        next: null,
        walks: walks.filter((group) => !lit.has(group)),
        calls: left,
        ...callsToServe(left, next, event.at),
      });
      const greenS = Math.round(next.untilMs - next.fromMs) / 1000;
      const call = next.call ?? calls.find(isServed)?.id;
      const words = { ...greenFields(next), ...(call !== undefined && { call }) };
      const mode = modeOf({ ...context, now: next }, event.at);
      const ended = next.endedBy !== undefined && { endedBy: next.endedBy };
      enqueue.emit({ type: 'phases.changed', mode, greenS, ...words, ...ended });
      for (const told of reportsOf(context, event.at, { moment: 'lit', ...words, mode })) {
        enqueue.emit(told);
      }
      const atMs = next.untilMs - timing.sequenceLeadMs;
      enqueue.emit({ type: 'clock.wake', id: 'phases:decide', atMs });
    }),
    leaveLamps: emit({ type: 'lamps.leave' as const }),
  },
}).createMachine({
  id: 'phases',
  context: ({ input }) => ({
    ...input,
    plan: input.plan ?? null,
    offsetMs: null,
    now: null,
    next: null,
    shown: null,
    calls: [],
    preemption: null,
    priority: null,
    walks: [],
    expected: null,
    forecasts: initialForecastCheck,
    subscribers: [],
    orders: [],
  }),
  initial: 'dark',
  on: {
    'contract.changed': { actions: assign({ timing: ({ event }) => event.timing }) },
    'replica.committed': { actions: ['takePlan', 'takeCall', 'acknowledge'] },
    'replica.restored': { actions: ['takePlan', 'takeCall'] },
    'timekeeper.synced': { actions: 'takeTime' },
    'arrivals.expected': { actions: 'takeExpected' },
    'arrivals.lost': { actions: 'takeExpected' },
    'lamps.shown': { actions: 'takeShown' },
    'lamps.input': { actions: ['takeCall', 'takeWalk'] },
    'lamps.lost': { target: '.dark', actions: 'takeCall' },
    'lamps.refused': '.startUp',
    'orders.changed': [
      { guard: 'hasOrderedLamps', target: '.ordered', actions: ['takeOrders', 'takeCall'] },
      { actions: ['takeOrders', 'takeCall'] },
    ],
    'clock.due': { guard: 'isCall', actions: 'chooseCalls' },
    'phases.ask': { actions: 'addSubscriber' },
    'node.stopping': { target: '.stopped', actions: 'leaveLamps' },
  },
  states: {
    /** No lamp driver is connected, so this node lights nothing. */
    dark: {
      on: {
        'lamps.ready': [
          { guard: 'hasNoIntersection' },
          { guard: 'isShared', target: 'awaitingRightOfWay' },
          { target: 'startUp' },
        ],
        // The driver rejected the node, for example because of its description: there is no driver
        // to start again with.
        'lamps.refused': {},
        'orders.changed': { actions: ['takeOrders', 'takeCall'] },
      },
    },
    /**
     * The groups of a shared intersection are green only inside a right of way, which `holder.ts`
     * turns into sequences.
     */
    awaitingRightOfWay: { on: { 'lamps.refused': {}, 'orders.changed': {} } },
    startUp: {
      initial: 'waiting',
      on: { 'orders.changed': { actions: ['takeOrders', 'takeCall'] } },
      states: {
        /** A driver that rejects a sequence is not asked again at once. */
        waiting: {
          entry: 'wakeToStart',
          on: { 'clock.due': { guard: 'isStart', target: 'clearing' } },
        },
        /** Somebody may still be moving on a green of an earlier sequence. */
        clearing: {
          always: [
            { guard: 'hasOrderedLamps', target: '#phases.ordered' },
            { guard: 'isAllRed', target: '#phases.allRed' },
          ],
        },
      },
    },
    /** People ordered flashing or dark lamps. */
    ordered: {
      entry: 'flashLamps',
      on: {
        'clock.due': [
          { guard: 'isFlash', target: 'ordered', reenter: true },
          { guard: 'isCall', actions: 'chooseCalls' },
        ],
        'orders.changed': [
          {
            guard: 'hasOrderedLamps',
            target: 'ordered',
            reenter: true,
            actions: ['takeOrders', 'takeCall'],
          },
          { target: 'startUp', actions: ['takeOrders', 'takeCall'] },
        ],
      },
    },
    allRed: {
      entry: 'sendFirstStage',
      on: { 'clock.due': { guard: 'isChange', target: 'green' } },
    },
    green: {
      entry: 'beginGreen',
      initial: 'undecided',
      states: {
        undecided: {
          always: [
            { guard: 'isCalledHere', target: 'held' },
            { guard: 'isCalledElsewhere', target: 'decided' },
            { guard: 'hasPriority', target: 'undecided', reenter: true, actions: 'applyPriority' },
          ],
          on: {
            'clock.due': { guard: 'isDecision', target: 'decided' },
            'arrivals.expected': [
              { guard: 'isSensing', target: 'sensing', actions: 'takeExpected' },
              { actions: 'takeExpected' },
            ],
          },
        },
        /** Actuated or adaptive control: at each step of the sensors the green goes on or ends. */
        sensing: {
          entry: ['checkForecast', 'adaptGreen'],
          always: [
            { guard: 'isCalledHere', target: 'held' },
            { guard: 'isCalledElsewhere', target: 'decided' },
            { guard: 'hasPriority', target: 'undecided' },
            { guard: 'hasNext', target: 'switching' },
          ],
          on: {
            'arrivals.expected': [
              { guard: 'isSensing', target: 'sensing', reenter: true, actions: 'takeExpected' },
              { target: 'undecided', actions: 'takeExpected' },
            ],
            'arrivals.lost': { target: 'undecided', actions: 'takeExpected' },
            // No sensor has reported in time.
            'clock.due': { guard: 'isDecision', target: 'decided' },
          },
        },
        /** Sensor control has chosen the next stage, and it was sent. */
        switching: {
          always: [
            { guard: 'canStillHold', target: 'held' },
            { guard: 'canStillSwitch', target: 'decided' },
          ],
          on: { 'clock.due': { guard: 'isChange', target: '#phases.amber' } },
        },
        /** Preempted: the present green was called for. */
        held: {
          entry: ['reportHeld', 'holdGreen'],
          always: { guard: 'isCalledElsewhere', target: 'decided' },
          on: {
            'clock.due': [
              { guard: and(['isDecision', 'isCalledHere']), target: 'held', reenter: true },
              { guard: 'isDecision', target: 'decided' },
            ],
          },
        },
        decided: {
          entry: 'sendNextStage',
          always: [
            { guard: 'canStillHold', target: 'held' },
            { guard: 'canStillSwitch', target: 'decided', reenter: true },
          ],
          on: { 'clock.due': { guard: 'isChange', target: '#phases.amber' } },
        },
      },
    },
    amber: {
      entry: ['redirectChange', 'wakeForChange'],
      on: {
        'clock.due': [
          { guard: 'isChange', target: 'redClearance' },
          { guard: 'isCall', target: 'amber', reenter: true, actions: 'chooseCalls' },
        ],
        'arrivals.expected': { actions: ['takeExpected', 'delayGreen'] },
      },
    },
    redClearance: {
      entry: ['redirectChange', 'wakeForGreen'],
      on: {
        'clock.due': [
          { guard: 'isChange', target: 'green' },
          { guard: 'isCall', target: 'redClearance', reenter: true, actions: 'chooseCalls' },
        ],
        'arrivals.expected': { actions: ['takeExpected', 'delayGreen', 'wakeForGreen'] },
      },
    },
    stopped: {
      on: { 'lamps.lost': {}, 'lamps.refused': {}, 'node.stopping': {}, 'orders.changed': {} },
    },
  },
});
