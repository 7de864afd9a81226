/**
 * Queues the events that arise on the leader, in the order of their times: the timers of the committed
 * state, and what the effects send. A rejected event stays queued, and is retried with a growing delay.
 */
import type { AnyEventObject } from 'xstate';
import type { Clock } from '../../actors/bus/clock.ts';
import type { ActorNode } from './actor-node.ts';

const RETRY_MS_MIN = 1_000;
const RETRY_MS_MAX = 30_000;
/** Node.js fires a longer timer at once. */
const TIMER_MS_MAX = 2 ** 31 - 1;
/** Two readings of the clocks differ by less than this, unless the time of day was set. */
const CLOCK_JITTER_MS = 5;

export interface LocalEvent {
  /** The owner of the timer, or the effect that has sent the event. */
  readonly node: ActorNode;
  readonly event: AnyEventObject;
  /** That of the timer. */
  readonly serial?: number | undefined;
  /** Monotonic time. */
  atMs: number;
  attempts: number;
}

const follows = (a: LocalEvent, b: LocalEvent): boolean =>
  a.atMs > b.atMs || (a.atMs === b.atMs && (a.serial ?? Infinity) > (b.serial ?? Infinity));

export class LocalEvents {
  /** The events that were rejected at their last attempt, with the reasons. */
  readonly rejected = new Map<LocalEvent, string>();
  readonly #clock: Clock;
  readonly #wall: () => number;
  readonly #onDue: () => void;
  readonly #queue: LocalEvent[] = [];
  readonly #timers = new Map<ActorNode, Map<number | undefined, LocalEvent>>();
  #wallOffsetMs = Number.NEGATIVE_INFINITY;
  #wake: { readonly atMs: number; readonly handle: unknown } | undefined;
  #sentCount = 0;

  constructor(clock: Clock, wall: () => number, onDue: () => void) {
    this.#clock = clock;
    this.#wall = wall;
    this.#onDue = onDue;
  }

  /** The number of events from effects that wait. */
  get sentCount(): number {
    return this.#sentCount;
  }

  add(node: ActorNode, event: AnyEventObject): void {
    this.#sentCount += 1;
    this.#insert({ node, event, atMs: this.#clock.now(), attempts: 0 });
    this.wake();
  }

  /** Makes the queued timers of these actors equal to those of their states. */
  setTimers(nodes: Iterable<ActorNode>): void {
    const nowMs = this.#clock.now();
    const offsetMs = nowMs - this.#wall();
    // A constant offset keeps the order of close deadlines.
    if (Math.abs(offsetMs - this.#wallOffsetMs) > CLOCK_JITTER_MS) this.#wallOffsetMs = offsetMs;
    for (const node of nodes) {
      const before = this.#timers.get(node);
      if (!before && node.state.timers.length === 0) continue;
      const after = new Map<number | undefined, LocalEvent>();
      for (const { serial, event, dueMs, delayMs } of node.state.timers) {
        if (dueMs === undefined) continue;
        // A host whose clock is behind must not extend the delay.
        const atMs = Math.min(dueMs + this.#wallOffsetMs, nowMs + delayMs + CLOCK_JITTER_MS);
        const known = before?.get(serial);
        after.set(serial, known ?? this.#insert({ node, event, serial, atMs, attempts: 0 }));
      }
      for (const [serial, local] of before ?? []) if (!after.has(serial)) this.remove(local);
      if (after.size > 0) this.#timers.set(node, after);
      else this.#timers.delete(node);
    }
  }

  /** Returns the earliest event, if it is due by the given time. */
  peek(untilMs: number): LocalEvent | undefined {
    const [first] = this.#queue;
    return first && first.atMs <= untilMs ? first : undefined;
  }

  remove(local: LocalEvent): void {
    this.rejected.delete(local);
    if (this.#unlink(local) && local.serial === undefined) this.#sentCount -= 1;
  }

  postpone(local: LocalEvent, reason: string): void {
    this.#unlink(local);
    local.atMs = this.#clock.now() + Math.min(RETRY_MS_MIN * 2 ** local.attempts, RETRY_MS_MAX);
    local.attempts += 1;
    this.rejected.set(this.#insert(local), reason);
  }

  /** Calls `onDue` as soon as the earliest event is due. */
  wake(): void {
    const atMs = this.#queue[0]?.atMs ?? Number.POSITIVE_INFINITY;
    const leftMs = atMs - this.#clock.now();
    if (leftMs <= 0) this.#onDue();
    else if (atMs < (this.#wake?.atMs ?? Number.POSITIVE_INFINITY)) {
      this.stop();
      const onElapsed = () => {
        this.#wake = undefined;
        this.wake();
      };
      const handle = this.#clock.setTimeout(onElapsed, Math.min(Math.ceil(leftMs), TIMER_MS_MAX));
      this.#wake = { atMs, handle };
    }
  }

  stop(): void {
    this.#clock.clearTimeout(this.#wake?.handle);
    this.#wake = undefined;
  }

  /** Returns the position after all events that do not follow the given one. */
  #search(local: LocalEvent): number {
    let [low, high] = [0, this.#queue.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (follows(this.#queue[middle] ?? local, local)) high = middle;
      else low = middle + 1;
    }
    return low;
  }

  #insert(local: LocalEvent): LocalEvent {
    this.#queue.splice(this.#search(local), 0, local);
    return local;
  }

  #unlink(local: LocalEvent): boolean {
    if (this.#queue[0] === local) return this.#queue.shift() !== undefined;
    for (
      let k = this.#search(local) - 1;
      k >= 0 && !follows(local, this.#queue[k] ?? local);
      k -= 1
    )
      if (this.#queue[k] === local) return this.#queue.splice(k, 1).length > 0;
    return false;
  }
}
