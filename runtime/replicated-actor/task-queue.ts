/**
 * Runs a member's work on its actors in order, and pauses it for the node's heartbeats. An event can
 * reach every actor of a system, so long work is a generator that yields wherever it may be paused.
 */
import type { Clock } from '../../actors/bus/clock.ts';

export const SLICE_MS = 50;
/** A longer queue runs without pauses, which keeps the node from accepting more than the member can apply. */
const WAITING_TASKS_MAX = 1_000;

/** Work that can be paused at each `yield`. It does nothing until it is iterated. */
export type Steps<Result = void> = Generator<void, Result, void>;
export type Task = () => unknown;

const isSteps = (result: unknown): result is Steps => result instanceof Iterator;

/** Calls a task, and runs the steps that it returns, if any. */
export function* runTask(task: Task): Steps {
  const result = task();
  if (isSteps(result)) yield* result;
}

export const runWithoutPause = (steps: Steps): void => {
  while (!steps.next().done);
};

export class TaskQueue {
  readonly #clock: Clock;
  readonly #onError: (error: unknown) => void;
  /** The first has begun. */
  readonly #tasks: Steps[] = [];
  #timer: unknown;
  #isStopped = false;

  constructor(clock: Clock, onError: (error: unknown) => void) {
    this.#clock = clock;
    this.#onError = onError;
  }

  /** The task never runs on the caller's stack. */
  add(task: Task): void {
    queueMicrotask(() => {
      if (!this.#isStopped && this.#tasks.push(runTask(task)) === 1) this.#runSlice();
    });
  }

  stop(): void {
    this.#isStopped = true;
    this.#tasks.length = 0;
    this.#clock.clearTimeout(this.#timer);
  }

  #runSlice(): void {
    const endMs = this.#clock.now() + SLICE_MS;
    for (let steps = this.#tasks[0]; steps; steps = this.#tasks[0]) {
      if (this.#clock.now() >= endMs && this.#tasks.length <= WAITING_TASKS_MAX) {
        this.#timer = this.#clock.setTimeout(() => this.#runSlice(), 0);
        return;
      }
      try {
        if (steps.next().done) this.#tasks.shift();
      } catch (error) {
        this.#tasks.shift();
        this.#onError(error);
      }
    }
  }
}
