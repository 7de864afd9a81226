/**
 * Simulates the upcoming greens of an intersection that follows a plan or a fixed-time program. The
 * simulation (rollout) calls the controller's own decision functions, so it matches the actual
 * decisions unless a new event occurs.
 */
import { greenGroupsOf } from '../../../protocol/district/queries.ts';
import {
  hasGreenAfter,
  mapGreenTimes,
  openGreenOf,
  withLast,
} from '../intersection-model/green-times.ts';
import type { Green } from '../intersection-model/stage-sequence.ts';
import { timingTableOf } from '../intersection-model/timing-table.ts';
import { stepBounds } from '../signal-control/plans/program-run.ts';
import { applyPriority, decideNext } from '../signal-control/plans/stage-choice.ts';
import {
  activePreemption,
  activePriority,
  type Call,
} from '../signal-control/stages/preemption-calls.ts';
import { canServe } from '../signal-control/stages/preemption-stage.ts';
import { type GreenBounds, splitBounds, splitsOf } from '../signal-control/stages/splits.ts';
import type { ForecastInput } from './forecast-types.ts';

/**
 * Assumed values for the unknowns in a simulation of the upcoming greens, such as the end time of a
 * preemption.
 */
export interface Assumptions {
  /** The time at which the forecast is made. */
  readonly atMs: number;
  /** Returns the time until which the green for a preemption is held. */
  readonly heldUntilMs: (call: Call) => number;
  /**
   * Specifies whether the simulation uses the planned, minimum or maximum duration of each green.
   */
  readonly length: 'planned' | 'min' | 'max';
  /**
   * The time by which each green is postponed while vehicles clear the intersection, in
   * milliseconds.
   */
  readonly delayMs: number;
  /** Signal groups that are called again as soon as they have been served. */
  readonly recalled: readonly string[];
}

/** Simulates the controller and returns its next `count` greens. */
export const rollOutPlan = (
  input: ForecastInput,
  assumptions: Assumptions,
  count: number,
): Green[] => {
  const rollout: Green[] = [];
  let state = input;
  while (rollout.length < count) {
    state = { ...state, walks: [...new Set([...state.walks, ...assumptions.recalled])] };
    const served = findServedCall(state, assumptions);
    const next = nextGreen(state, assumptions, served);
    if (!next) break;
    rollout.push(next);
    state = stateAtStart(withoutCall(state, served), next);
  }
  return rollout;
};

/** Returns the preemption for which the current green is held, if any. */
const findServedCall = (
  { current, next, calls }: ForecastInput,
  { atMs }: Assumptions,
): Call | undefined => {
  // If the next green is already scheduled, no preemption is holding the current green. An active
  // preemption would have cancelled the next green before it became final.
  if (!current || next) return undefined;
  const call = activePreemption(calls, Math.max(atMs, current.fromMs));
  return call && canServe(current, call) ? call : undefined;
};

const withoutCall = (state: ForecastInput, call: Call | undefined): ForecastInput =>
  call ? { ...state, calls: state.calls.filter((other) => other !== call) } : state;

const nextGreen = (
  state: ForecastInput,
  assumptions: Assumptions,
  served: Call | undefined,
): Green | null => {
  const { current, next, timing } = state;
  if (next) return applyDelay(state, next, assumptions);
  if (!current) return null;
  if (served) {
    const held = {
      ...current,
      untilMs: Math.max(current.untilMs, assumptions.heldUntilMs(served)),
    };
    const after = { ...withoutCall(state, served), current: held };
    // Another preemption may be waiting for the current one to end.
    const callEndMs = Math.max(assumptions.atMs, assumptions.heldUntilMs(served));
    const other = activePreemption(after.calls, callEndMs) ?? null;
    const decision = decideNext(after, other, other ? callEndMs : held.untilMs);
    return applyAssumptions(after, decision.next, assumptions);
  }
  const startMs = Math.max(assumptions.atMs, current.fromMs);
  const call = activePreemption(state.calls, startMs) ?? null;
  const dueMs = Math.max(startMs, current.untilMs - timing.sequenceLeadMs);
  const decision = decideNext(state, call, call ? startMs : dueMs);
  return applyAssumptions(state, decision.next, assumptions);
};

/** Returns the controller state at the start of the green `next`. */
const stateAtStart = (state: ForecastInput, next: Green): ForecastInput => {
  const lit = new Set(greenGroupsOf(next.stage));
  const calls = state.calls.filter(({ kind, group }) => kind !== 'transit' || !lit.has(group));
  const callMsOf = (group: string) => state.walkCallsMs?.[group] ?? state.current?.fromMs ?? 0;
  const walks = state.walks.filter((group) => !hasGreenAfter(next.times, group, callMsOf(group)));
  const walkCallsMs = Object.fromEntries(walks.map((group) => [group, callMsOf(group)]));
  const after = { ...state, calls, walks, walkCallsMs, current: next, next: null };
  const transit = activePriority(calls, next.fromMs);
  if (!transit || activePreemption(calls, next.fromMs)) return after;
  return { ...after, current: applyPriority(after, { current: next, call: transit }, next.fromMs) };
};

/**
 * Postpones the vehicle greens of a stage by as much as the controller still may. The controller
 * exempts some starts, but which ones depends on earlier delays, so a bound must not rely on that.
 */
const applyDelay = (
  { intersection, current }: ForecastInput,
  next: Green,
  assumptions: Assumptions,
): Green => {
  const remainingMs = assumptions.delayMs - (next.postponedMs ?? 0);
  if (remainingMs <= 0) return next;
  const sinceMs = Math.max(assumptions.atMs, current?.untilMs ?? assumptions.atMs);
  const untilMs = next.fromMs + remainingMs;
  const times = mapGreenTimes(next.times, (greens, id) => {
    const { isCrossing, redAmberMs = 0 } = timingTableOf(intersection).groups.get(id) ?? {};
    const open = openGreenOf(next.times, id);
    if (!open || isCrossing) return greens;
    const earlier = greens.slice(0, -1);
    const isSwitch = earlier.at(-1)?.untilMs === open.fromMs;
    const leadMs = isSwitch ? 0 : redAmberMs;
    if (open.fromMs - leadMs < sinceMs || open.fromMs - leadMs >= untilMs) return greens;
    const fromMs = untilMs + leadMs;
    const before = isSwitch ? withLast(earlier, { untilMs: fromMs }) : earlier;
    return [...before, { ...open, fromMs, sinceMs: fromMs }];
  });
  if (times === next.times) return next;
  return { ...next, times, fromMs: untilMs, untilMs: next.untilMs + remainingMs };
};

const applyAssumptions = (state: ForecastInput, next: Green, assumptions: Assumptions): Green => {
  const { length } = assumptions;
  const bounds = length === 'planned' ? null : boundsOf(state, next);
  const untilMs = bounds ? next.fromMs + bounds[length] : next.untilMs;
  return applyDelay(state, { ...next, untilMs }, assumptions);
};

/**
 * Returns the minimum, planned and maximum duration of a green, or null if its duration is fixed.
 */
const boundsOf = (state: ForecastInput, { stage, step, call }: Green): GreenBounds | null => {
  const { intersection, program } = state;
  if (call !== undefined) return null;
  if (program) {
    return step === undefined
      ? null
      : stepBounds(intersection, program, { index: step, startsAllGreens: false });
  }
  const splits = splitsOf(state);
  const index = splits.findIndex((split) => split.stage.id === stage.id);
  const isPlanned = (splits[index]?.splitMs ?? null) !== null;
  return isPlanned ? splitBounds(intersection, splits, index) : null;
};
