/**
 * Detects a planner that is alive but wrong. Such a planner keeps writing, so the controller's
 * backup timer never fires. The guard shares no code or state with the planner: it sees only what
 * the controller reports and what is written to it.
 */
import type { Configuration } from '../controller/configuration.ts';
import type { Numbers, Status } from '../controller/status.ts';

export interface Limits {
  /** The longest uninterrupted hold of a phase. */
  readonly holdMsMax: number;
  /** The longest time for which a vehicle or pedestrian call may wait. */
  readonly waitMsMax: number;
}

/** Keeps the time since which each of the `present` phases has been present. */
const track = (since: Map<number, number>, present: Numbers, atMs: number): void => {
  for (const phase of since.keys()) if (!present.includes(phase)) since.delete(phase);
  for (const phase of present) if (!since.has(phase)) since.set(phase, atMs);
};

export class Guard {
  readonly #configuration: Pick<Configuration, 'phases' | 'detectors'>;
  readonly #limits: Limits;
  readonly #occupied = new Map<number, number>();
  readonly #holds = new Map<number, number>();
  readonly #vehicleCalls = new Map<number, number>();
  readonly #pedCalls = new Map<number, number>();

  constructor(configuration: Pick<Configuration, 'phases' | 'detectors'>, limits: Limits) {
    this.#configuration = configuration;
    this.#limits = limits;
  }

  /** An occupied detector counts as a call, in case a controller hides those of omitted phases. */
  observe({ atMs, greens, walks, vehicleCalls, pedCalls, detectors }: Status): void {
    const { phases, detectors: assigned } = this.#configuration;
    track(this.#occupied, detectors, atMs);
    const detected = assigned
      .filter(({ options }) => options.includes('call'))
      .filter(
        ({ number, delayS }) => atMs - (this.#occupied.get(number) ?? Infinity) >= delayS * 1000,
      )
      .map(({ phase }) => phase);
    const waiting = phases
      .map(({ number }) => number)
      .filter((n) => (vehicleCalls.includes(n) || detected.includes(n)) && !greens.includes(n));
    const waitingToCross = phases
      .filter(({ number: n, walkS }) => walkS > 0 && pedCalls.includes(n) && !walks.includes(n))
      .map(({ number }) => number);
    track(this.#vehicleCalls, waiting, atMs);
    track(this.#pedCalls, waitingToCross, atMs);
  }

  recordHolds(holds: Numbers, atMs: number): void {
    track(this.#holds, holds, atMs);
  }

  /** Describes an exceeded limit, if there is one. */
  findViolation(nowMs: number): string | undefined {
    const { holdMsMax, waitMsMax } = this.#limits;
    const checks = [
      ['the hold of', this.#holds, holdMsMax],
      ['a vehicle call on', this.#vehicleCalls, waitMsMax],
      ['a pedestrian call on', this.#pedCalls, waitMsMax],
    ] as const;
    for (const [subject, since, limitMs] of checks) {
      for (const [phase, sinceMs] of since) {
        if (nowMs - sinceMs <= limitMs) continue;
        return `${subject} phase ${phase} exceeded its limit of ${limitMs / 1000} s`;
      }
    }
    return undefined;
  }
}
