/**
 * Divides a controller's cycle into intervals in which the same phases run. An interval ends
 * whenever a phase of any ring ends, so lead-lag phases are paired by time and not by their
 * position in the ring. Each interval becomes a stage.
 */

import { wrapToCycle } from '../../../machines/signals/timing-search/model/phases.ts';
import { roundToMs } from '../../../protocol/arithmetic.ts';
import type { Controller } from '../utdf/controller.ts';
import { sumSplits } from '../utdf/cycle-time.ts';
import { areConcurrent, type Phase } from '../utdf/phases.ts';

export interface Interval {
  readonly phases: readonly Phase[];
  /** The start within the controller's local cycle. */
  readonly startS: number;
  readonly splitS: number;
}

/** The intervals of one cycle, in the order in which they run. */
export type Timeline = readonly Interval[];

/** Synchro rounds times to 0.1 s, so consecutive phases may overlap or leave a gap this long. */
const ROUNDING_S = 0.2;

export const buildTimeline = ({
  phases,
  cycleS,
}: Pick<Controller, 'phases' | 'cycleS'>): Timeline => {
  const times = phases.flatMap(({ startS, splitS }) => [
    startS,
    wrapToCycle(startS + splitS, cycleS),
  ]);
  const divide = (starts: readonly number[]) =>
    starts.map((startS, k) => ({
      startS,
      splitS: roundToMs((starts[k + 1] ?? (starts[0] ?? 0) + cycleS) - startS),
      phases: phases.filter((phase) => wrapToCycle(startS - phase.startS, cycleS) < phase.splitS),
    }));
  const exact = divide([...new Set(times)].sort((a, b) => a - b));
  const kept = exact.filter((one) => one.splitS > ROUNDING_S || !findIntervalProblem(one));
  return divide(kept.map(({ startS }) => startS));
};

const findIntervalProblem = ({ phases, startS }: Interval): string | undefined => {
  if (phases.length === 0) return `no phase runs at ${startS} s of the local cycle`;
  for (const a of phases) {
    const b = phases.find((other) => !areConcurrent(a, other));
    if (b)
      return `the conflicting phases ${a.number} and ${b.number} both run at ${startS} s of the local cycle`;
  }
  return undefined;
};

/** Returns the reason why the phase times contradict the rings and barriers, if they do. */
export const findTimelineProblem = (controller: Controller): string | undefined => {
  const problem = buildTimeline(controller).map(findIntervalProblem).find(Boolean);
  return problem && `BRP, Start and End of node ${controller.id} in [Phases] disagree (${problem})`;
};

/** The phases in which a signal group has a protected or a permissive green. */
export interface GroupPhases {
  readonly protectedBy: readonly number[];
  readonly permittedBy: readonly number[];
}

/** One uninterrupted green of a signal group, including the change interval that ends it. */
export interface Run {
  readonly startS: number;
  readonly splitS: number;
  /** The intervals with a protected green. They follow those with a permissive green. */
  readonly protectedIntervals: readonly Interval[];
  /** The phases whose amber ends the green. Empty if the green lasts for the whole cycle. */
  readonly endingPhases: readonly Phase[];
}

/**
 * Returns the greens of a signal group. A green continues from one of its phases into the next (an
 * overlap), and from permissive into protected. It ends when it changes from protected to
 * permissive.
 */
export const findRuns = (timeline: Timeline, { protectedBy, permittedBy }: GroupPhases): Run[] => {
  const states = timeline.map((interval) => {
    const running = (numbers: readonly number[]) =>
      interval.phases.filter(({ number }) => numbers.includes(number));
    const isProtected = running(protectedBy).length > 0;
    return { interval, isProtected, serving: running(isProtected ? protectedBy : permittedBy) };
  });
  const isLast = (k: number) => {
    const [state, next] = [states[k], states[(k + 1) % states.length]];
    return !next?.serving.length || (state?.isProtected === true && !next.isProtected);
  };
  const first = states.findIndex((_, k) => isLast(k)) + 1;
  const runs: Run[] = [];
  let open: typeof states = [];
  for (let step = 0; step < states.length; step += 1) {
    const k = (first + step) % states.length;
    const state = states[k];
    if (!state?.serving.length) continue;
    open.push(state);
    if (!isLast(k) && step < states.length - 1) continue;
    runs.push({
      startS: open[0]?.interval.startS ?? 0,
      splitS: sumSplits(open.map(({ interval }) => interval)),
      protectedIntervals: open.filter((one) => one.isProtected).map(({ interval }) => interval),
      endingPhases: isLast(k) ? state.serving : [],
    });
    open = [];
  }
  return runs;
};
