/**
 * A simulated host: a monotonic clock with an offset and drift, and the event loops of its
 * processes, which can stall and exit.
 *
 * As on a real computer, a timer never fires early and always fires slightly late. After a stall,
 * an event loop first fires its overdue timers and then handles queued input, as Node.js does.
 * While the host is suspended, its clock and all its processes are frozen.
 */
import type { Clock, Suspension } from '../../actors/bus/clock.ts';
import { assert } from '../../protocol/assert.ts';
import type { VirtualClock } from './virtual-clock.ts';

/**
 * Latency added to every timer, because real timers are never exact. It also prevents rounding
 * errors from firing a timer early.
 */
const TIMER_LATENCY_MS = 0.001;
/** The time between a host resuming and a process detecting that the host was suspended. */
const SUSPENSION_CHECK_DELAY_MS = 50;
/**
 * Maximum number of timers that a process may fire per second. A higher rate is reported as a busy
 * loop. Heavily loaded nodes, and nodes that are recovering from a suspension, stay below a tenth
 * of this limit.
 */
const FIRINGS_MAX = 500;
const FIRINGS_WINDOW_MS = 1_000;

interface HostTimer {
  readonly fire: () => void;
  /** The timer's deadline, measured on the host's clock. */
  readonly dueMs: number;
  timer: ReturnType<VirtualClock['setTimeout']> | undefined;
  isCleared: boolean;
}

/** The monotonic clock of a simulated host. It keeps running when processes on the host exit. */
export class HostClock implements Clock {
  readonly #virtual: VirtualClock;
  #rate: number;
  /**
   * The host clock's reading at the reference point in virtual time that is stored in
   * `#sinceVirtualMs`.
   */
  #sinceMs: number;
  #sinceVirtualMs: number;
  #isSuspended = false;
  /** The total duration of all suspensions. */
  #suspendedMs = 0;
  #deferredTimers: (() => void)[] = [];
  readonly #resumeListeners = new Set<() => void>();

  constructor(virtual: VirtualClock, { offsetMs = 0, driftPpm = 0 } = {}) {
    this.#virtual = virtual;
    this.#sinceVirtualMs = virtual.now();
    this.#sinceMs = this.#sinceVirtualMs + offsetMs;
    this.#rate = 1 + driftPpm / 1e6;
  }

  now = (): number =>
    this.#isSuspended
      ? this.#sinceMs
      : this.#sinceMs + (this.#virtual.now() - this.#sinceVirtualMs) * this.#rate;

  get isSuspended(): boolean {
    return this.#isSuspended;
  }

  /** Suspends the host: the clock stops and no timers fire. */
  suspend(): void {
    this.#sinceMs = this.now();
    this.#sinceVirtualMs = this.#virtual.now();
    this.#isSuspended = true;
  }

  /**
   * Resumes the host. `beforeTimers` is called with the duration of the suspension before anything
   * else runs on the host.
   */
  resume(beforeTimers: (byMs: number) => void): void {
    const byMs = this.#virtual.now() - this.#sinceVirtualMs;
    this.#sinceVirtualMs = this.#virtual.now();
    this.#isSuspended = false;
    this.#suspendedMs += byMs;
    beforeTimers(byMs);
    const deferred = this.#deferredTimers;
    this.#deferredTimers = [];
    for (const fire of deferred) fire();
    for (const listener of this.#resumeListeners) listener();
  }

  /** Calls `listener` whenever the host resumes. Returns a function that removes the listener. */
  onResume(listener: () => void): () => void {
    this.#resumeListeners.add(listener);
    return () => this.#resumeListeners.delete(listener);
  }

  /**
   * Creates a suspension detector for a process on this host. It reports the duration of each
   * suspension shortly after the host resumes.
   */
  watch(loop: Clock, onJump: (byMs: number) => void): Suspension {
    let reportedMs = this.#suspendedMs;
    const check = () => {
      const byMs = this.#suspendedMs - reportedMs;
      reportedMs = this.#suspendedMs;
      if (byMs > 0) onJump(byMs);
    };
    return {
      look: check,
      stop: this.onResume(() => loop.setTimeout(check, SUSPENSION_CHECK_DELAY_MS)),
    };
  }

  /** Sets the clock's drift in parts per million, without making the clock jump. */
  drift(ppm: number): void {
    this.#sinceMs = this.now();
    if (!this.#isSuspended) this.#sinceVirtualMs = this.#virtual.now();
    this.#rate = 1 + ppm / 1e6;
  }

  setTimeout = (fire: () => void, ms: number): HostTimer => {
    const delayMs = Math.max(0, ms);
    const fireWhenDue = () => {
      if (hostTimer.isCleared) return;
      const earlyMs = hostTimer.dueMs - this.now();
      if (this.#isSuspended) this.#deferredTimers.push(fireWhenDue);
      else if (earlyMs <= 0) fire();
      else hostTimer.timer = this.#arm(fireWhenDue, earlyMs);
    };
    const hostTimer: HostTimer = {
      fire,
      dueMs: this.now() + delayMs,
      timer: this.#arm(fireWhenDue, delayMs),
      isCleared: false,
    };
    return hostTimer;
  };

  clearTimeout = (timer: unknown): void => {
    if (timer === undefined) return;
    (timer as HostTimer).isCleared = true;
    this.#virtual.clearTimeout((timer as HostTimer).timer);
  };

  #arm(fire: () => void, ms: number) {
    return this.#virtual.setTimeout(fire, ms / this.#rate + TIMER_LATENCY_MS);
  }
}

interface LoopTimer {
  hostTimer: HostTimer | undefined;
  isCleared: boolean;
}

/**
 * The event loop of a simulated process. It also serves as the clock of the node in that process.
 */
export class EventLoop implements Clock {
  readonly now: () => number;
  readonly #host: HostClock;
  #isStalled = false;
  #isEnded = false;
  readonly #stopListening: () => void;
  readonly #reportBusyLoop: (message: string) => void;
  #timers: (() => void)[] = [];
  #queuedInput: (() => void)[] = [];
  #firings = 0;
  #firingsSinceMs = Number.NEGATIVE_INFINITY;

  /**
   * Creates the event loop. It calls `reportBusyLoop` if timers fire too often, because a busy loop
   * would otherwise never end.
   */
  constructor(host: HostClock, reportBusyLoop = (message: string): void => assert(false, message)) {
    this.#host = host;
    this.#reportBusyLoop = reportBusyLoop;
    this.now = host.now;
    this.#stopListening = host.onResume(() => this.#flush());
  }

  setTimeout = (fire: () => void, ms: number): LoopTimer => {
    const timer: LoopTimer = { hostTimer: undefined, isCleared: false };
    const run = () => {
      if (timer.isCleared || this.#isEnded) return;
      if (this.#isPaused) this.#timers.push(run);
      else this.#fire(fire);
    };
    timer.hostTimer = this.#host.setTimeout(run, ms);
    return timer;
  };

  clearTimeout = (timer: unknown): void => {
    if (timer === undefined) return;
    (timer as LoopTimer).isCleared = true;
    this.#host.clearTimeout((timer as LoopTimer).hostTimer);
  };

  /**
   * Calls `handle` immediately, or when the current stall or suspension ends. The call is dropped
   * if the process exits first.
   */
  enqueue = (handle: () => void): void => {
    if (this.#isEnded) return;
    if (this.#isPaused) this.#queuedInput.push(handle);
    else handle();
  };

  stall(): void {
    this.#isStalled = true;
  }

  resume(): void {
    if (!this.#isStalled) return;
    this.#isStalled = false;
    this.#flush();
  }

  #fire(fire: () => void): void {
    const nowMs = this.now();
    if (nowMs - this.#firingsSinceMs >= FIRINGS_WINDOW_MS)
      [this.#firings, this.#firingsSinceMs] = [0, nowMs];
    this.#firings += 1;
    if (this.#firings === FIRINGS_MAX + 1) {
      const withinMs = (nowMs - this.#firingsSinceMs).toFixed(1);
      this.#reportBusyLoop(`busy loop: ${this.#firings} timers fired within ${withinMs} ms`);
    }
    fire();
  }

  get #isPaused(): boolean {
    return this.#isStalled || this.#host.isSuspended;
  }

  #flush(): void {
    if (this.#isPaused) return;
    const deferred = [...this.#timers, ...this.#queuedInput];
    this.#timers = [];
    this.#queuedInput = [];
    for (const run of deferred) if (!this.#isEnded) run();
  }

  /** Terminates the process. None of its timers or handlers run afterwards. */
  end(): void {
    this.#isEnded = true;
    this.#stopListening();
    this.#timers = [];
    this.#queuedInput = [];
  }
}
