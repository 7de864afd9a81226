/** The guards and actions of the `phases` machine. Its statechart is in `phases.ts`. */

import { and, assertEvent, assign, emit, enqueueActions, setup } from 'xstate';
import { isGreen, isLit } from '../../../protocol/cabinet/lamp.ts';
import type { Emitted } from '../../../protocol/district/events/event.ts';
import { orderedLamps } from '../../../protocol/district/log/operator-orders.ts';
import { greenGroupsOf, isShared } from '../../../protocol/district/queries.ts';
import { findSequenceWarnings } from '../../../protocol/district/sequence-limit.ts';
import {
  acknowledgementOf,
  createSubscriber,
  withSubscriber,
} from '../../district/operator/status-subscribers.ts';
import {
  findEffectiveCommand,
  findExpiredCalls,
  isCallActive,
  nextBoundaryMs,
} from '../../district/orders/active-calls.ts';
import { findNewPlan } from '../../district/replicated-state/log-replay.ts';
import { readCycleTime } from '../../district/time-base/cycle-time.ts';
import { timedBy, withRule } from '../intersection-model/green-reasons.ts';
import { hasGreenAfter, lastGreenOf, pruneGreenTimes } from '../intersection-model/green-times.ts';
import { type Green, lastAmberEndMs, withLateStart } from '../intersection-model/stage-sequence.ts';
import { updateCallTimes } from './actuated/detector-calls.ts';
import { checkForecast, isInFallback } from './adaptive/forecast-check.ts';
import {
  adaptGreen,
  advanceChange,
  findControl,
  isSensorDriven,
} from './adaptive/sensor-control.ts';
import { findRequestedStage } from './adaptive/stage-request.ts';
import {
  type Context,
  confirmedGreen,
  controllerStateOf,
  type Events,
  findUnconfirmedGroups,
  isConfirmedLit,
  type PhasesInput,
} from './phases-context.ts';
import { sendSequence } from './phases-lamps.ts';
import { assignWithMode, withMode } from './phases-mode.ts';
import { listTerminations, summariseEnds } from './phases-reasons.ts';
import { assessSchedule, computeFirstGreenMs } from './phases-start.ts';
import { buildStatusMessages, currentFields, greenFields } from './phases-status.ts';
import { ownProgramOf } from './plans/own-program.ts';
import {
  applyPriority,
  decideNext,
  firstGreen,
  firstGreenAfterFlash,
  limitProvisionalEnd,
} from './plans/stage-choice.ts';
import { findAdaptiveExtension } from './plans/transit-priority.ts';
import { delayForClearance } from './stages/clearance-hold.ts';
import {
  activePreemption,
  activePriority,
  applyCallEvent,
  type Call,
  type CallEvent,
  markServed,
  serveTransitCalls,
} from './stages/preemption-calls.ts';
import { canServe, holdFor, redirectChange } from './stages/preemption-stage.ts';
import { describePlanToPlanner, plannedMinGreenMs, TIMER_MARGIN_MS } from './stages/splits.ts';
import { COMMAND_LEAD_MS } from './stages/stage-change.ts';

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

/**
 * Stores a call for each of the signal groups that is neither green nor already waiting. A short walk
 * can begin and end within one stage change, so a stored call may already have been served.
 */
const addCalls = ({ walks, walkCallsMs, shown, next }: Context, groups: string[], at: number) => {
  const isServed = (group: string) => {
    const endMs = next && lastGreenOf(next.times, group)?.untilMs;
    return typeof endMs === 'number' && (walkCallsMs[group] ?? at) < endMs && endMs <= at;
  };
  const added = groups.filter(
    (group) => !isGreen(shown?.[group]) && (!walks.includes(group) || isServed(group)),
  );
  if (added.length === 0) return {};
  return {
    walks: [...new Set([...walks, ...added])].sort(),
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

export const phasesSetup = setup({
  types: {} as { input: PhasesInput; context: Context; events: Events; emitted: Emitted },
  guards: {
    hasNothingToRun: ({ context: { intersection } }) =>
      intersection === null || findSequenceWarnings(intersection).length > 0,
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
    isRenewalTimer: ({ event }) => {
      assertEvent(event, 'clock.due');
      return event.id === 'phases:renew';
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
    /** True if sensors no longer time the green, and its provisional end is too late. */
    missesWaitingLimit: ({ context, event }) => {
      if (context.current?.hold?.setsEnd) return false;
      const state = controllerStateOf(context, event.at);
      if (!state?.current || isSensorDriven(state)) return false;
      return limitProvisionalEnd(state, state.current, event.at) !== state.current;
    },
    hasNext: ({ context }) => context.next !== null,
    mustAskDriver: and(['isStartTimer', 'hasFallbackCycle']),
    mustExtendHold: and(['isDecisionTimer', 'isPreemptionServed']),
  },
  actions: {
    storeLampControl: enqueueActions((args, { lampControl }: Pick<Context, 'lampControl'>) => {
      assignWithMode(args, { lampControl, cutMs: undefined });
    }),
    storeStartUpCause: enqueueActions((args) => {
      assignWithMode(args, {
        lampControl: args.event.type === 'lamps.refused' ? 'rejected' : 'starting',
        cutMs: undefined,
      });
    }),
    /** Selects the first control mode, or ends a suspension that no sensor update has ended. */
    refreshMode: enqueueActions((args) => {
      assignWithMode(args, {});
    }),
    storePlan: enqueueActions((args) => {
      const { context, event } = args;
      assertEvent(event, ['replica.committed', 'replica.restored', 'timetable.selected']);
      const plan = findNewPlan(event, context.storedEnd);
      if (plan) assignWithMode(args, { plan });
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
      const calls = addCalls(context, detected, event.at);
      const { mode } = assignWithMode(args, { expected: event, ...calls });
      if (mode.sensorMode === 'actuated') {
        const previous = context.expected ? context.vehicleCallsMs : undefined;
        args.enqueue.assign({ vehicleCallsMs: updateCallTimes(previous, event, event.at) });
      } else if (context.vehicleCallsMs) args.enqueue.assign({ vehicleCallsMs: undefined });
    }),
    storeClockOffset: enqueueActions((args) => {
      const { context, event } = args;
      assertEvent(event, ['timebase.changed', 'timekeeper.synced']);
      assignWithMode(args, readCycleTime(context, event));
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
        { current: null, next: null, lampControl: 'starting', cutMs: undefined },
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
      const updated = applyCallEvent(calls, event as CallEvent, intersection, context);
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
        if (kind !== 'district' || context.awaitsCallStart) continue;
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
      assertEvent(event, ['replica.committed', 'calls.started']);
      if (!context.intersection || !findEffectiveCommand(event, context)) return;
      const fields = acknowledgementOf(event, context.intersection);
      if (!fields) return;
      const status = { moment: 'taken' as const, ...fields };
      for (const message of buildStatusMessages(context, event.at, status)) enqueue.emit(message);
    }),
    reportTerminations: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'lamps.shown');
      const terminations = listTerminations(context, event.lamps, event.at);
      if (!context.intersection || terminations.length === 0) return;
      const intersection = context.intersection.id;
      enqueue.emit({ type: 'phases.terminated', intersection, terminations });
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
      const { notAfterMs } = resumption;
      const next = { ...withRule(resumption.green, 'handover'), ...timedBy('handover') };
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
      const args = { context: { ...context, ...changes }, event: { at }, enqueue };
      sendSequence(args, changes, { notAfterMs, resumes: true });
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
      sendSequence({ context: { ...context, ...changes }, event: { at }, enqueue }, changes);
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
      sendSequence({ context, event, enqueue }, { current, next });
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
      const held = { ...current, untilMs, call: call.id, ...holdFor(call) };
      enqueue.assign({ current: held, next: null });
      if (!isCovered) {
        const greens = { current: held, next: held };
        sendSequence({ context, event, enqueue }, greens, { notAfterMs: current.untilMs });
      }
      const atMs = untilMs - timing.sequenceLeadMs;
      enqueue.emit({ type: 'clock.wake', id: 'phases:decide', atMs });
    }),
    /**
     * Checks the predictions of the adaptive planner. Skipped if the intersection has no fixed-time
     * program to fall back on.
     */
    checkForecast: enqueueActions(({ context, event, enqueue }) => {
      const { intersection, plan, current, expected, walks } = context;
      if (context.mode.sensorMode !== 'adaptive' || !intersection || !current || !expected) return;
      if (findRequestedStage({ intersection, expected }) || !ownProgramOf(intersection)) return;
      const planned = describePlanToPlanner({ plan, intersection });
      const view = { intersection, stage: current.stage, expected, walks, ...planned };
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
      const adapted = state && adaptGreen(state, event.at, timing.sequenceLeadMs);
      if (!adapted) return;
      if ('hold' in adapted) {
        enqueue.assign({ current: context.current && { ...context.current, ...adapted } });
        return;
      }
      const { current, next, beforeMs } = adapted;
      enqueue.assign({ current, next });
      const greens = { current, next: next ?? current };
      sendSequence({ context, event, enqueue }, greens, { notAfterMs: beforeMs });
      const id = next ? 'phases:change' : 'phases:decide';
      const atMs = next ? current.untilMs : current.untilMs - timing.sequenceLeadMs;
      enqueue.emit({ type: 'clock.wake', id, atMs });
    }),
    /**
     * Adjusts a stage change in progress to a sensor update. A second ring may add a change of its
     * own. Otherwise the next green waits for the vehicles inside, except under actuated coordination.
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
      const mayHold = isCalled || !findControl(state)?.followsPlan;
      const advanced = isCalled
        ? null
        : advanceChange(state, next, { at: event.at, leadMs: timing.sequenceLeadMs });
      const adjusted = advanced ?? (mayHold ? delayForClearance(state, next, event) : null);
      if (!adjusted) return;
      enqueue.assign({ next: adjusted });
      // After a hang, the sequence that this one amends may have ended, and the lamps may be flashing.
      const soonMs = Math.min(event.at + COMMAND_LEAD_MS, next.untilMs);
      const notAfterMs = advanced ? soonMs : next.fromMs;
      sendSequence({ context, event, enqueue }, { current, next: adjusted }, { notAfterMs });
    }),
    /**
     * Notifies subscribers that the stage that is already green serves a new call. The author of a
     * repeated call waits for a report too, although the call keeps its id and its start.
     */
    reportHeld: enqueueActions(({ context, event, enqueue }) => {
      const { current, preemption: call } = context;
      if (!current || !call || !canServe(current, call)) return;
      const calledMs = Math.max(call.fromMs, call.renewedMs ?? call.fromMs);
      if (current.call === call.id && calledMs <= (current.reportedMs ?? current.fromMs)) return;
      const reported = { ...current, call: call.id, reportedMs: event.at };
      enqueue.assign({ current: reported });
      const status = { moment: 'lit' as const, ...greenFields(reported) };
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
        const greens = { current: adjusted, next: adjusted };
        sendSequence({ context, event, enqueue }, greens, { notAfterMs: current.untilMs });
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
      const greens = { current: context.current, next };
      sendSequence({ context, event, enqueue }, greens, { notAfterMs: beforeMs });
    }),
    /** Sends the next part of a sequence that was cut at the lamp driver's horizon. */
    renewSequence: enqueueActions(({ context, event, enqueue }) => {
      const { current, cutMs } = context;
      const next = context.next ?? current;
      if (!next || cutMs === undefined) return;
      sendSequence({ context, event, enqueue }, { current, next }, { notAfterMs: cutMs });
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
      const endedBy = summariseEnds(context, next);
      const ended = endedBy !== undefined && { endedBy };
      enqueue.emit({ type: 'phases.changed', mode, greenS, ...fields, ...ended });
      for (const message of buildStatusMessages(updated, event.at, { moment: 'lit', ...fields })) {
        enqueue.emit(message);
      }
      const atMs = next.untilMs - timing.sequenceLeadMs;
      enqueue.emit({ type: 'clock.wake', id: 'phases:decide', atMs });
    }),
    releaseLamps: emit({ type: 'lamps.leave' as const }),
  },
});
