/**
 * Rolls out the upcoming greens of an intersection that follows a plan or a program. The rollout
 * calls the controller's own decision functions, so it matches the actual decisions unless a new
 * event occurs.
 */
import { litBy } from '../../protocol/district/queries.ts';
import type { Green } from '../intersection-model/stage-sequence.ts';
import { stepBounds } from '../signal-control/own-program.ts';
import {
  type Call,
  standingPreemption,
  standingPriority,
} from '../signal-control/preemption-calls.ts';
import { type GreenBounds, splitBounds, splitsOf } from '../signal-control/splits.ts';
import { applyPriority, decideNext, isServedBy } from '../signal-control/stage-choice.ts';
import type { Transition } from './lit-spans.ts';
import type { Situation } from './situation.ts';

/** Assumptions that a rollout makes about unknown future values. */
export interface Assumptions {
  /** The current time. */
  readonly atMs: number;
  /** Returns the time until which the green for a preemption is held. */
  readonly heldUntilMs: (call: Call) => number;
  /** Selects the planned, minimum or maximum duration for every green. */
  readonly length: 'planned' | 'min' | 'max';
  /** Delay of each green caused by vehicles inside the intersection, in milliseconds. */
  readonly delayMs: number;
}

/** Returns the transitions to the next `count` greens. */
export const plannedCourse = (
  situation: Situation,
  assumptions: Assumptions,
  count: number,
): Transition[] => {
  const course: Transition[] = [];
  let state = situation;
  while (course.length < count) {
    const served = servedCall(state, assumptions);
    const transition = nextTransition(state, assumptions, served);
    if (!transition) break;
    course.push(transition);
    state = stateAtStart(withoutCall(state, served), transition.next);
  }
  return course;
};

/** Returns the preemption for which the current green is held, if any. */
const servedCall = ({ now, next, calls }: Situation, { atMs }: Assumptions): Call | undefined => {
  // If a next green exists, no preemption holds the current one: the preemption would have replaced
  // the next green while that was possible.
  if (!now || next) return undefined;
  const call = standingPreemption(calls, Math.max(atMs, now.fromMs));
  return call && isServedBy(now.stage, call) ? call : undefined;
};

const withoutCall = (state: Situation, call: Call | undefined): Situation =>
  call ? { ...state, calls: state.calls.filter((one) => one !== call) } : state;

const nextTransition = (
  state: Situation,
  assumptions: Assumptions,
  served: Call | undefined,
): Transition | null => {
  const { now, next, timing } = state;
  if (next) return { now, next: delayed(next, assumptions) };
  if (!now) return null;
  if (served) {
    const held = { ...now, untilMs: Math.max(now.untilMs, assumptions.heldUntilMs(served)) };
    const after = { ...withoutCall(state, served), now: held };
    // Another preemption may be waiting for the current one to end.
    const overMs = Math.max(assumptions.atMs, assumptions.heldUntilMs(served));
    const other = standingPreemption(after.calls, overMs) ?? null;
    const decided = decideNext(after, other, other ? overMs : held.untilMs);
    return { now: decided.now, next: resized(after, decided.next, assumptions) };
  }
  const startMs = Math.max(assumptions.atMs, now.fromMs);
  const call = standingPreemption(state.calls, startMs) ?? null;
  const dueMs = Math.max(startMs, now.untilMs - timing.sequenceLeadMs);
  const decided = decideNext(state, call, call ? startMs : dueMs);
  return { now: decided.now, next: resized(state, decided.next, assumptions) };
};

/** Returns the controller state at the start of the green `next`. */
const stateAtStart = (state: Situation, next: Green): Situation => {
  const lit = new Set(litBy(next.stage));
  const calls = state.calls.filter(({ kind, group }) => kind !== 'transit' || !lit.has(group));
  const walks = state.walks.filter((group) => !lit.has(group));
  const after = { ...state, calls, walks, now: next, next: null };
  const transit = standingPriority(calls, next.fromMs);
  if (!transit || standingPreemption(calls, next.fromMs)) return after;
  return { ...after, now: applyPriority(after, { now: next, call: transit }, next.fromMs) };
};

const delayed = (next: Green, { delayMs }: Assumptions): Green => ({
  ...next,
  fromMs: next.fromMs + delayMs,
  untilMs: next.untilMs + delayMs,
});

const resized = (state: Situation, next: Green, assumptions: Assumptions): Green => {
  const { length } = assumptions;
  const bounds = length === 'planned' ? null : boundsOf(state, next);
  if (!bounds || length === 'planned') return delayed(next, assumptions);
  return delayed({ ...next, untilMs: next.fromMs + bounds[length] }, assumptions);
};

/** Returns the duration bounds of a green, or null if its duration is fixed. */
const boundsOf = (state: Situation, { stage, step, call }: Green): GreenBounds | null => {
  const { intersection, own } = state;
  if (call !== undefined) return null;
  if (own) {
    return step === undefined
      ? null
      : stepBounds(intersection, own, { index: step, startsAllGreens: false });
  }
  const splits = splitsOf(state);
  const place = splits.findIndex((split) => split.stage.id === stage.id);
  const isPlanned = (splits[place]?.splitMs ?? null) !== null;
  return isPlanned ? splitBounds(intersection, splits, place) : null;
};
