/**
 * A virtual clock. Time jumps directly to the next deadline and never skips one, so years can be
 * simulated in minutes and runs are reproducible. Timers are stored in a binary heap, because a
 * simulation schedules thousands of them.
 */
import { assert } from '../../protocol/assert.ts';

/**
 * Maximum number of timers that may fire at the same timestamp. Exceeding this limit indicates an
 * infinite loop in which time does not advance.
 */
const SAME_INSTANT_MAX = 100_000;

interface Timer {
  readonly atMs: number;
  /**
   * Sequence number, so that timers with the same deadline fire in the order in which they were
   * scheduled.
   */
  readonly order: number;
  readonly fire: () => void;
  isCleared: boolean;
}

/** An XState `Clock` with `now` and with methods that advance time. Time starts at `startMs`. */
export class VirtualClock {
  #nowMs: number;
  #order = 0;
  #heap: Timer[] = [];
  /**
   * The number of cancelled timers that are still in the heap. They are removed when they become
   * due, or when they outnumber the active timers.
   */
  #cleared = 0;
  /** The number of timers that have fired at the current timestamp. */
  #sameInstant = 0;

  constructor(startMs = 0) {
    this.#nowMs = startMs;
  }

  now = (): number => this.#nowMs;

  setTimeout = (fire: () => void, ms: number): Timer => {
    const atMs = this.#nowMs + Math.max(0, ms);
    const timer: Timer = { atMs, order: this.#order++, fire, isCleared: false };
    this.#siftUp(timer);
    return timer;
  };

  clearTimeout = (timer: Timer | undefined): void => {
    if (!timer || timer.isCleared) return;
    timer.isCleared = true;
    this.#cleared += 1;
    if (this.#cleared > 64 && this.#cleared * 2 > this.#heap.length) this.#removeCleared();
  };

  /** Returns the deadline of the next timer, or undefined if no timer is pending. */
  nextMs(): number | undefined {
    while (this.#heap[0]?.isCleared) this.#pop();
    return this.#heap[0]?.atMs;
  }

  /** Fires all timers that are due at or before `untilMs`, and advances the clock to `untilMs`. */
  run(untilMs: number): void {
    while (this.step(untilMs)) {
      // Each loop iteration fires one timer.
    }
  }

  /**
   * Fires the next timer that is due at or before `untilMs`. If there is none, advances the clock
   * to `untilMs` and returns false.
   */
  step(untilMs: number): boolean {
    const next = this.nextMs();
    if (next === undefined || next > untilMs) {
      this.#nowMs = Math.max(this.#nowMs, untilMs);
      return false;
    }
    const timer = this.#pop();
    this.#sameInstant = timer.atMs > this.#nowMs ? 1 : this.#sameInstant + 1;
    this.#nowMs = Math.max(this.#nowMs, timer.atMs);
    assert(this.#sameInstant <= SAME_INSTANT_MAX, `infinite timer loop at ${this.#nowMs} ms`);
    timer.fire();
    return true;
  }

  /** Advances time without firing timers, as in a process that is stopped or busy. */
  stall(ms: number): void {
    this.#nowMs += ms;
  }

  #pop(): Timer {
    const first = this.#heap[0] as Timer;
    const last = this.#heap.pop() as Timer;
    if (first !== last) this.#siftDown(last);
    if (first.isCleared) this.#cleared -= 1;
    // Mark the timer as finished, so that cancelling it later does not increase the count of
    // cancelled timers (`#cleared`).
    first.isCleared = true;
    return first;
  }

  #removeCleared(): void {
    // Sorting restores the heap order, because a sorted array is a valid min-heap.
    this.#heap = this.#heap.filter(({ isCleared }) => !isCleared).sort(compareTimers);
    this.#cleared = 0;
  }

  /** Inserts a timer into the min-heap and sifts it up. */
  #siftUp(timer: Timer): void {
    const heap = this.#heap;
    let index = heap.length;
    while (index > 0) {
      const parentIndex = (index - 1) >> 1;
      const parent = heap[parentIndex] as Timer;
      if (compareTimers(parent, timer) < 0) break;
      heap[index] = parent;
      index = parentIndex;
    }
    heap[index] = timer;
  }

  /** Replaces the root of the min-heap with a timer and sifts that timer down. */
  #siftDown(timer: Timer): void {
    const heap = this.#heap;
    let index = 0;
    for (let childIndex = 1; childIndex < heap.length; childIndex = index * 2 + 1) {
      const hasRight = childIndex + 1 < heap.length;
      if (hasRight && compareTimers(heap[childIndex + 1] as Timer, heap[childIndex] as Timer) < 0)
        childIndex += 1;
      const child = heap[childIndex] as Timer;
      if (compareTimers(timer, child) < 0) break;
      heap[index] = child;
      index = childIndex;
    }
    heap[index] = timer;
  }
}

const compareTimers = (a: Timer, b: Timer): number => a.atMs - b.atMs || a.order - b.order;
