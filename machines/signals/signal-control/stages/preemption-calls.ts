/**
 * Maintains the calls for green at an intersection that a single node controls. Pure helper
 * functions for `phases.ts`.
 *
 * District preemptions come from the log (see `active-calls.ts` for their timing and ranks).
 * Cabinet inputs stay active as long as the cabinet reports them, with or without a cluster. The
 * lamp driver holds the state of these inputs and reports it again whenever a node connects, so an
 * input survives a node restart. A transit call adjusts a green once and does not preempt.
 */

import type { Intersection } from '../../../../protocol/district/district.ts';
import type { FactOf } from '../../../../protocol/district/events/event.ts';
import {
  type Decoded,
  type DecodedCommand,
  decodeCommand,
} from '../../../../protocol/district/log/decoded-command.ts';
import type { Preemption } from '../../../../protocol/district/log/log-commands.ts';
import type { LogPosition } from '../../../cluster/consensus/log.ts';
import {
  type CallTiming,
  computeCallPeriod,
  type EffectiveCommand,
  findEffectiveCommand,
  firstActiveCall,
  LOWEST_RANK,
  preemptionRankOf,
  replaceOrAppend,
  type TimedCall,
} from '../../../district/orders/active-calls.ts';
import { skipReplay } from '../../../district/replicated-state/log-replay.ts';

/**
 * Maximum number of stored preemption and transit calls from the replicated log. Beyond this limit,
 * the oldest call is dropped.
 */
const CALLS_MAX = 64;
/**
 * Under a plan, the call of a vehicle that has checked in starts this long before its arrival, so
 * that the green extension covers the arrival.
 */
const TRANSIT_LEAD_MS = 8000;

export interface Call extends TimedCall {
  /**
   * Source of the call. `manual` is an operator's stage override, which has lower priority than any
   * preemption.
   */
  readonly kind: 'local' | 'district' | 'transit' | 'manual';
  /** For a `manual` call: the id of the stage that the operator requested. */
  readonly stage?: string;
  /** For a preemption that has been repeated: when that last happened. */
  readonly renewedMs?: number;
  /**
   * Start time of the green interval that was last extended or shortened for this transit call, or
   * null if none was.
   */
  readonly adjustedGreenStartMs: number | null;
  /** For a transit vehicle that has checked in: its expected arrival at the stop line. */
  readonly arrivalMs?: number;
  /** True if the current green has served a transit vehicle that has not checked out yet. */
  readonly isServed?: boolean;
}

export type CallEvent = FactOf<
  | 'lamps.input'
  | 'lamps.lost'
  | 'replica.committed'
  | 'replica.restored'
  | 'orders.changed'
  | 'calls.started'
>;

/** Applies an event to the calls. Returns the same array if the event changes nothing. */
export const applyCallEvent = (
  calls: readonly Call[],
  event: CallEvent,
  intersection: Intersection,
  timing: CallTiming & { readonly storedEnd?: LogPosition } = {},
): readonly Call[] => {
  switch (event.type) {
    case 'lamps.input':
      return event.input === 'preempt' ? applyInput(calls, event, intersection) : calls;
    case 'lamps.lost':
      return without(calls, ({ kind }) => kind === 'local');
    case 'orders.changed':
      return applyOrders(calls, event, intersection);
    case 'replica.restored':
    case 'replica.committed':
    case 'calls.started': {
      const current = event.type === 'calls.started' ? event : skipReplay(event, timing.storedEnd);
      if (current?.type === 'replica.restored') {
        const { preemptions = [] } = current.state;
        return applySnapshot(calls, preemptions, { intersection, sinceMs: event.at }, timing);
      }
      const effective = current && findEffectiveCommand(current, timing);
      if (!effective) return calls;
      return applyCommand(calls, decodeCommand(effective.command), {
        ...effective,
        intersection,
      });
    }
  }
};

interface CallScope extends Omit<EffectiveCommand, 'command'> {
  readonly intersection: Intersection;
}

const without = (calls: readonly Call[], matches: (call: Call) => boolean): readonly Call[] =>
  calls.some(matches) ? calls.filter((call) => !matches(call)) : calls;

const isAtIntersection = (
  { intersection, group }: { readonly intersection: string; readonly group: string },
  local: Intersection,
): boolean => intersection === local.id && local.groups.some(({ id }) => id === group);

const applyInput = (
  calls: readonly Call[],
  { group, active, at }: FactOf<'lamps.input'>,
  intersection: Intersection,
): readonly Call[] => {
  const id = `local:${group}`;
  const isActive = calls.some((call) => call.id === id && call.kind === 'local');
  if (
    isActive === active ||
    !isAtIntersection({ intersection: intersection.id, group }, intersection)
  ) {
    return calls;
  }
  if (!active) return without(calls, (call) => call.id === id && call.kind === 'local');
  const call: Call = {
    id,
    kind: 'local',
    group,
    rank: preemptionRankOf(intersection, { group, isLocal: true }),
    fromMs: at,
    untilMs: null,
    adjustedGreenStartMs: null,
  };
  return sortAndLimit([...calls, call]);
};

const applyCommand = (
  calls: readonly Call[],
  command: DecodedCommand,
  scope: CallScope,
): readonly Call[] => {
  switch (command.kind) {
    case 'preempt.call': {
      if (!isAtIntersection(command, scope.intersection)) return calls;
      const isSame = isDistrictCall(command.id);
      const former = calls.find((call) => isSame(call) && call.group === command.group);
      const call = createDistrictCall(command, scope, former);
      return sortAndLimit(replaceOrAppend(calls, call, isSame));
    }
    case 'preempt.end':
      return without(calls, isDistrictCall(command.id));
    case 'priority.request':
    case 'priority.checkOut':
      if (!isAtIntersection(command, scope.intersection)) return calls;
      return applyPriorityCall(calls, command, scope.sinceMs);
    default:
      return calls;
  }
};

/**
 * Adds, updates or removes a transit call. Calls without an arrival time are merged by signal
 * group. An update does not earn a vehicle a second adjustment of the same green. A call keeps its
 * place, unless the vehicle now arrives so late that the call no longer applies.
 */
const applyPriorityCall = (
  calls: readonly Call[],
  { kind, id, group, forS, etaS }: Decoded<'priority.request' | 'priority.checkOut'>,
  at: number,
): readonly Call[] => {
  const isSame = (call: Call) =>
    call.kind === 'transit' &&
    (call.arrivalMs === undefined
      ? etaS === undefined && kind === 'priority.request' && call.group === group
      : call.id === id);
  const others = without(calls, isSame);
  if (kind === 'priority.checkOut') return others;
  const earlier = calls.find((other) => isSame(other) && other.group === group);
  const call: Call = {
    id,
    kind: 'transit',
    group,
    rank: LOWEST_RANK,
    ...computeCallPeriod({ forS }, { sinceMs: at }, earlier),
    adjustedGreenStartMs: null,
  };
  if (etaS === undefined) return sortAndLimit([...others, call]);
  const { adjustedGreenStartMs = null, isServed = false } = earlier ?? {};
  const arrivalMs = at + etaS * 1000;
  const fromMs = arrivalMs - TRANSIT_LEAD_MS > at ? arrivalMs - TRANSIT_LEAD_MS : call.fromMs;
  return sortAndLimit([...others, { ...call, fromMs, arrivalMs, adjustedGreenStartMs, isServed }]);
};

/**
 * Returns what remains of a transit call that a green has served: nothing, unless its vehicle will
 * check out.
 */
export const markServed = (call: Call): Call[] =>
  call.arrivalMs === undefined ? [] : [{ ...call, isServed: true }];

/** Updates the transit calls at the start of a green for the signal groups `lit`. */
export const serveTransitCalls = (
  calls: readonly Call[],
  lit: ReadonlySet<string>,
  at: number,
): Call[] =>
  calls.flatMap((call) => {
    if (call.kind === 'transit' && lit.has(call.group) && call.fromMs <= at)
      return markServed(call);
    return call.isServed ? { ...call, isServed: false } : call;
  });

/**
 * Updates the call that represents an operator's stage override, replacing the call for any earlier
 * override. `orders.ts` handles the expiry of overrides.
 */
const applyOrders = (
  calls: readonly Call[],
  { orders, at }: FactOf<'orders.changed'>,
  { stages }: Intersection,
): readonly Call[] => {
  const { of } = orders.find(({ order }) => order === 'stage') ?? {};
  const stage = stages.find(({ id }) => id === of);
  if (calls.some((call) => call.kind === 'manual' && call.stage === stage?.id)) return calls;
  const others = without(calls, ({ kind }) => kind === 'manual');
  if (!stage) return others;
  const id = `manual:${stage.id}`;
  const group = stage.green[0] ?? stage.permissive?.[0] ?? '';
  const call: Call = {
    id,
    kind: 'manual',
    group,
    stage: stage.id,
    rank: LOWEST_RANK,
    fromMs: at,
    untilMs: null,
    adjustedGreenStartMs: null,
  };
  return sortAndLimit([...others, call]);
};

const isDistrictCall =
  (id: string) =>
  (call: Call): boolean =>
    call.kind === 'district' && call.id === id;

const createDistrictCall = (preemption: Preemption, scope: CallScope, former?: Call): Call => {
  const { id, group } = preemption;
  return {
    id,
    kind: 'district',
    group,
    rank: preemptionRankOf(scope.intersection, preemption),
    ...computeCallPeriod(preemption, scope, former),
    ...(former && { renewedMs: scope.sinceMs }),
    adjustedGreenStartMs: null,
  };
};

/**
 * Replaces the calls that came from the replicated log with the preemptions in a snapshot. Calls
 * that are already known keep their start and end times.
 */
const applySnapshot = (
  calls: readonly Call[],
  preemptions: readonly Preemption[],
  scope: CallScope,
  { awaitsCallStart }: CallTiming,
): readonly Call[] => {
  const relevant = preemptions.filter((call) => isAtIntersection(call, scope.intersection));
  const findExisting = ({ id, group }: Preemption) =>
    calls.find((call) => isDistrictCall(id)(call) && call.group === group);
  const others = without(calls, ({ kind }) => kind === 'district');
  if (relevant.length === 0) return others;
  return sortAndLimit([
    ...others,
    ...relevant.flatMap(
      (call) =>
        findExisting(call) ??
        (awaitsCallStart && !call.isLocal ? [] : createDistrictCall(call, scope)),
    ),
  ]);
};

/**
 * Sorts calls by source and keeps at most `CALLS_MAX`, not counting cabinet inputs or an operator's
 * stage override.
 */
const sortAndLimit = (calls: readonly Call[]): Call[] => {
  const ofKind = (kind: Call['kind']) => calls.filter((call) => call.kind === kind);
  const others = calls.filter(({ kind }) => kind === 'district' || kind === 'transit');
  return [...ofKind('local'), ...others.slice(-CALLS_MAX), ...ofKind('manual')];
};

/** Returns the active preemption that takes precedence. */
export const activePreemption = (calls: readonly Call[], at: number): Call | undefined =>
  firstActiveCall(
    calls.filter(({ kind }) => kind !== 'transit'),
    at,
  );

/** Returns the first active transit priority call. */
export const activePriority = (calls: readonly Call[], at: number): Call | undefined =>
  firstActiveCall(
    calls.filter(({ kind, isServed }) => kind === 'transit' && !isServed),
    at,
  );
