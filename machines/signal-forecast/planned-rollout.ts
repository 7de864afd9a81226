/**
 * Simulates the upcoming greens of an intersection that follows a plan or a fixed-time program. The
 * simulation (rollout) calls the controller's own decision functions, so it matches the actual
 * decisions unless a new event occurs.
 */
import { greenGroupsOf } from '../../protocol/district/queries.ts';
import type { Green } from '../intersection-model/stage-sequence.ts';
import { stepBounds } from '../signal-control/own-program.ts';
import { activePreemption, activePriority, type Call } from '../signal-control/preemption-calls.ts';
import { isServedBy } from '../signal-control/preemption-stage.ts';
import { type GreenBounds, splitBounds, splitsOf } from '../signal-control/splits.ts';
import { applyPriority, decideNext } from '../signal-control/stage-choice.ts';
import type { ForecastInput } from './forecast-types.ts';
import type { Transition } from './green-intervals.ts';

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
}

/** Simulates the controller and returns its next `count` stage changes. */
export const rollOutPlan = (
  input: ForecastInput,
  assumptions: Assumptions,
  count: number,
): Transition[] => {
  const rollout: Transition[] = [];
  let state = input;
  while (rollout.length < count) {
    const served = findServedCall(state, assumptions);
    const transition = nextTransition(state, assumptions, served);
    if (!transition) break;
    rollout.push(transition);
    state = stateAtStart(withoutCall(state, served), transition.next);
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
  return call && isServedBy(current.stage, call) ? call : undefined;
};

const withoutCall = (state: ForecastInput, call: Call | undefined): ForecastInput =>
  call ? { ...state, calls: state.calls.filter((other) => other !== call) } : state;

const nextTransition = (
  state: ForecastInput,
  assumptions: Assumptions,
  served: Call | undefined,
): Transition | null => {
  const { current, next, timing } = state;
  if (next) return { current, next: applyDelay(next, assumptions) };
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
    return { current: decision.current, next: applyAssumptions(after, decision.next, assumptions) };
  }
  const startMs = Math.max(assumptions.atMs, current.fromMs);
  const call = activePreemption(state.calls, startMs) ?? null;
  const dueMs = Math.max(startMs, current.untilMs - timing.sequenceLeadMs);
  const decision = decideNext(state, call, call ? startMs : dueMs);
  return { current: decision.current, next: applyAssumptions(state, decision.next, assumptions) };
};

/** Returns the controller state at the start of the green `next`. */
const stateAtStart = (state: ForecastInput, next: Green): ForecastInput => {
  const lit = new Set(greenGroupsOf(next.stage));
  const calls = state.calls.filter(({ kind, group }) => kind !== 'transit' || !lit.has(group));
  const walks = state.walks.filter((group) => !lit.has(group));
  const after = { ...state, calls, walks, current: next, next: null };
  const transit = activePriority(calls, next.fromMs);
  if (!transit || activePreemption(calls, next.fromMs)) return after;
  return { ...after, current: applyPriority(after, { current: next, call: transit }, next.fromMs) };
};

const applyDelay = (next: Green, { delayMs }: Assumptions): Green => ({
  ...next,
  fromMs: next.fromMs + delayMs,
  untilMs: next.untilMs + delayMs,
});

const applyAssumptions = (state: ForecastInput, next: Green, assumptions: Assumptions): Green => {
  const { length } = assumptions;
  const bounds = length === 'planned' ? null : boundsOf(state, next);
  if (!bounds || length === 'planned') return applyDelay(next, assumptions);
  return applyDelay({ ...next, untilMs: next.fromMs + bounds[length] }, assumptions);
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
