/**
 * Places the steps of a path in time. In the model, events take no time, so a timer that an event
 * restarts is due at the same moment as one that it leaves running. A pause before the event tells
 * them apart. The pause also delays the timers that start after it, so it must be short enough for
 * all timers to fire in the order of the path.
 */
import type { Timer } from './effects.ts';
import type { RunState } from './machine-run.ts';

/** The model after a step, and the timer that caused the step, if one did. */
export interface ModelStep {
  readonly runState: Pick<RunState, 'nowMs' | 'timers'>;
  readonly timer?: Timer | undefined;
}

interface Moment {
  /** The time since the previous step. */
  readonly waitMs: number;
  /** For each other timer that is pending at the step, the time until it is due. */
  readonly remainingMs: readonly number[];
}

const listMoments = (steps: readonly ModelStep[], pausesMs: readonly number[]): Moment[] => {
  let pending = new Map<Timer, number>();
  return steps.map(({ runState: { nowMs, timers }, timer }, k) => {
    const waitMs = (timer ? pending.get(timer) : pausesMs[k]) ?? 0;
    const others = new Map([...pending].map(([one, ms]) => [one, ms - waitMs]));
    if (timer) others.delete(timer);
    pending = new Map(timers.map((one) => [one, others.get(one) ?? one.atMs - nowMs]));
    return { waitMs, remainingMs: [...others.values()] };
  });
};

/**
 * Returns the time that passes before each step. An event waits for half of the time until the next
 * timer. That pause is halved while it brings any step within `marginMs` of another timer.
 */
export const computeWaits = (steps: readonly ModelStep[], marginMs: number): number[] => {
  const pausesMs = steps.map(() => 0);
  let moments = listMoments(steps, pausesMs);
  const keepsOrder = ({ remainingMs }: Moment, k: number) =>
    remainingMs.every((ms, n) => ms >= Math.min(marginMs, moments[k]?.remainingMs[n] ?? 0));
  for (const [k, { timer }] of steps.entries()) {
    const untilTimerMs = Math.min(...(moments[k]?.remainingMs ?? []));
    if (timer || !Number.isFinite(untilTimerMs)) continue;
    for (let ms = Math.floor(untilTimerMs / 2); ms >= marginMs; ms = Math.floor(ms / 2)) {
      const paused = listMoments(steps, pausesMs.with(k, ms));
      if (!paused.every(keepsOrder)) continue;
      pausesMs[k] = ms;
      moments = paused;
      break;
    }
  }
  return moments.map(({ waitMs }) => waitMs);
};
