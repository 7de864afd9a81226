/**
 * Decides whether the host's clock is synchronised with UTC. Node.js cannot read the kernel's
 * status, so a command is run periodically. Cluster time is no substitute: it is only the leader's
 * monotonic clock.
 */
import { type ChildProcess, exec } from 'node:child_process';
import { hostClock } from '../../platform/host-clock.ts';

/** Succeeds while the kernel reports that a time service keeps the clock synchronised. */
export const DEFAULT_CLOCK_CHECK =
  'test "$(timedatectl show --property NTPSynchronized --value)" = yes';
const CHECK_INTERVAL_MS = 10_000;
const CHECK_TIMEOUT_MS = 5000;
/** A successful check is valid for this long, in case the next one never ends. */
const VALID_MS = 2 * CHECK_INTERVAL_MS;
/** A larger jump against the monotonic clock means that the clock was set, or the host slept. */
const STEP_MS = 100;

export interface ClockReading {
  /** The host's monotonic clock. */
  readonly nowMs: number;
  /** Unix time. Undefined if the clock is not synchronised. */
  readonly utcMs: number | undefined;
}

export class ClockMonitor {
  readonly #command: string | undefined;
  #offsetMs: number | undefined;
  #checkedMs = -Infinity;
  #confirmedMs = -Infinity;
  #steppedMs = -Infinity;
  #child: ChildProcess | undefined;

  /** `command` is a shell command that succeeds if the clock is good. Without it, it always is. */
  constructor(command: string | undefined) {
    this.#command = command;
  }

  read(): ClockReading {
    const [beforeMs, utcMs, nowMs] = [hostClock.now(), Date.now(), hostClock.now()];
    // The process may have been descheduled between the readings.
    const offsetMs = nowMs - beforeMs < 1 ? utcMs - nowMs : (this.#offsetMs ?? utcMs - nowMs);
    if (Math.abs(offsetMs - (this.#offsetMs ?? offsetMs)) > STEP_MS) this.#steppedMs = nowMs;
    this.#offsetMs = offsetMs;
    if (this.#command === undefined) return { nowMs, utcMs: nowMs + offsetMs };
    if (!this.#child && nowMs - this.#checkedMs >= CHECK_INTERVAL_MS)
      this.#check(this.#command, nowMs);
    const isGood = this.#confirmedMs > this.#steppedMs && nowMs - this.#confirmedMs <= VALID_MS;
    return { nowMs, utcMs: isGood ? nowMs + offsetMs : undefined };
  }

  close(): void {
    this.#child?.kill('SIGKILL');
  }

  #check(command: string, startMs: number): void {
    this.#checkedMs = startMs;
    this.#child = exec(command, { timeout: CHECK_TIMEOUT_MS, killSignal: 'SIGKILL' }, (error) => {
      this.#child = undefined;
      this.#confirmedMs = error ? -Infinity : startMs;
    });
  }
}
