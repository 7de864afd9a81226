/**
 * The virtual clock. Time jumps to the next deadline and never past it, so that years pass in
 * minutes and a seed gives the same run twice. Timers are kept in a heap, because a city arms
 * thousands of them.
 */
import { assert } from '../../protocol/assert.ts';

/** More timers than this at one instant are an endless loop in which no time passes. */
const SAME_INSTANT_MAX = 100_000;

interface Timer {
  readonly atMs: number;
  /** Timers of one instant fire in the order in which they were armed. */
  readonly order: number;
  readonly fire: () => void;
  isCleared: boolean;
}

/** XState's `Clock`, with `now` and with methods that let time pass. Time starts at `startMs`. */
export class VirtualClock {
  #nowMs: number;
  #order = 0;
  #heap: Timer[] = [];
  /** Cleared timers stay in the heap until they are due or outnumber the others. */
  #cleared = 0;
  /** The number of timers that have fired at this instant. */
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

  /** When the next timer is due; undefined when none is armed. */
  nextMs(): number | undefined {
    while (this.#heap[0]?.isCleared) this.#pop();
    return this.#heap[0]?.atMs;
  }

  /** Fires every timer due up to and including `untilMs` and leaves the clock there. */
  run(untilMs: number): void {
    while (this.step(untilMs)) {
      // Each step fires one timer.
    }
  }

  /**
   * Fires the next timer due up to and including `untilMs`. If there is none, returns false and
   * leaves the clock at `untilMs`.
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
    assert(this.#sameInstant <= SAME_INSTANT_MAX, `timers ring on and on at ${this.#nowMs} ms`);
    timer.fire();
    return true;
  }

  /**
   * Lets time pass without firing the timers that fall due, as in a process that is stopped or
   * busy.
   */
  stall(ms: number): void {
    this.#nowMs += ms;
  }

  #pop(): Timer {
    const first = this.#heap[0] as Timer;
    const last = this.#heap.pop() as Timer;
    if (first !== last) this.#siftDown(last);
    if (first.isCleared) this.#cleared -= 1;
    // A timer that is cleared after it fired must not be counted.
    first.isCleared = true;
    return first;
  }

  #removeCleared(): void {
    // A sorted list is a heap.
    this.#heap = this.#heap.filter(({ isCleared }) => !isCleared).sort(order);
    this.#cleared = 0;
  }

  /** Adds a timer at the end, and lets it rise above all that are later. */
  #siftUp(timer: Timer): void {
    const heap = this.#heap;
    let place = heap.length;
    while (place > 0) {
      const above = (place - 1) >> 1;
      const parent = heap[above] as Timer;
      if (order(parent, timer) < 0) break;
      heap[place] = parent;
      place = above;
    }
    heap[place] = timer;
  }

  /** Puts a timer in place of the first, and lets it sink below all that are sooner. */
  #siftDown(timer: Timer): void {
    const heap = this.#heap;
    let place = 0;
    for (let below = 1; below < heap.length; below = place * 2 + 1) {
      const hasRight = below + 1 < heap.length;
      if (hasRight && order(heap[below + 1] as Timer, heap[below] as Timer) < 0) below += 1;
      const child = heap[below] as Timer;
      if (order(timer, child) < 0) break;
      heap[place] = child;
      place = below;
    }
    heap[place] = timer;
  }
}

const order = (a: Timer, b: Timer): number => a.atMs - b.atMs || a.order - b.order;
