/**
 * The state of one channel: it turns the samples of any source into debounced edges, and applies
 * the detector diagnostics of NTCIP 1202 (no activity, maximum presence, erratic counts). It has no
 * clock: the caller passes monotonic times.
 *
 * A channel without a trustworthy value is off and failed. It is never merely off.
 */
import type { SensorFault } from '../../../protocol/cabinet/sensor-readings.ts';
import type { Address, ChannelWiring } from '../wiring/wiring.ts';

/** More changes than this within `ERRATIC_WINDOW_MS` cannot come from vehicles or people. */
const CHANGES_MAX = 30;
const ERRATIC_WINDOW_MS = 3000;
/** A failure is reported for this long after its cause has gone, so that its alarm cannot flap. */
export const RECOVERY_MS = 3000;
/** A value that only one sample saw still counts if the next sample was at least this late. */
const SAMPLE_GAP_MS_MIN = 100;

export const NO_VALUE = 'no value has arrived yet';

export interface Failure {
  readonly fault: SensorFault;
  readonly reason: string;
}

/** A debounced change. `value` is 1 for on and 0 for off, or the count of a zone. */
export interface Edge {
  readonly value: number;
  readonly atMs: number;
  /** True if the channel was switched off because it failed. */
  readonly isForced: boolean;
}

export class Channel<A extends Address = Address> {
  readonly wiring: ChannelWiring<A>;
  /** The count of moving vehicles in a zone, if its source reports one. */
  moving: number | undefined;
  readonly #onEdge: (edge: Edge) => void;
  #value = 0;
  #hasReported = false;
  #pendingReason = NO_VALUE;
  /** The latest sample, and the time at which that value was first seen. */
  #candidate: { readonly value: number; readonly sinceMs: number } | undefined;
  #changesMs: number[] = [];
  #activeAtMs: number;
  #sampledAtMs: number;
  /** Time for which the channel has been on since it was last seen off. */
  #presenceMs = 0;
  /** The last time at which the value was ignored. No edge may be dated earlier. */
  #ignoredAtMs = Number.NEGATIVE_INFINITY;
  #failure: (Failure & { readonly untilMs: number }) | undefined;

  constructor(wiring: ChannelWiring<A>, nowMs: number, onEdge: (edge: Edge) => void) {
    this.wiring = wiring;
    this.#onEdge = onEdge;
    this.#activeAtMs = nowMs;
    this.#sampledAtMs = nowMs;
  }

  get value(): number {
    return this.#value;
  }

  /** False until the source has delivered its first sample or failure. */
  get hasReported(): boolean {
    return this.#hasReported;
  }

  failureAt(nowMs: number): Failure | undefined {
    if (!this.#hasReported) return { fault: 'noActivity', reason: this.#pendingReason };
    return this.#failure && nowMs < this.#failure.untilMs ? this.#failure : undefined;
  }

  /** Converts a source's value to the channel's: a count for a zone, otherwise 1 or 0. */
  interpret(raw: number): number {
    const { sensor, isInverted } = this.wiring;
    return sensor.kind === 'zone' ? raw : Number(raw > 0 !== isInverted);
  }

  /** Restarts the no-activity time. A change of the value also does so. */
  recordActivity(nowMs: number): void {
    this.#activeAtMs = nowMs;
  }

  /** Processes the source's current value. */
  sample(raw: number, nowMs: number): void {
    const value = this.interpret(raw);
    const previous = this.#candidate;
    if (this.#value > 0) this.#presenceMs += nowMs - this.#sampledAtMs;
    this.#sampledAtMs = nowMs;
    if (previous && previous.value !== value) {
      this.#changesMs = [...this.#changesMs.slice(-CHANGES_MAX), nowMs];
      this.#activeAtMs = nowMs;
      if (nowMs - previous.sinceMs >= SAMPLE_GAP_MS_MIN) this.#accept(previous, nowMs);
    }
    const candidate = previous?.value === value ? previous : { value, sinceMs: nowMs };
    this.#candidate = candidate;
    if (nowMs - candidate.sinceMs >= this.wiring.debounceMs) this.#accept(candidate, nowMs);
    else this.#diagnose(nowMs);
  }

  /**
   * Reports that the source works but has not sent a value for a button or a preemption contact.
   * The contact is then off, but has not been seen off.
   */
  assumeOff(nowMs: number): void {
    this.#candidate = undefined;
    this.#setValue(0, nowMs, { isForced: true });
    this.#diagnose(nowMs);
  }

  /** Like `fail`, except that a channel that has just started needs no time to recover. */
  markPending(reason: string, nowMs: number): void {
    if (this.#hasReported) this.fail({ fault: 'noActivity', reason }, nowMs);
    else this.#pendingReason = reason;
  }

  /** Reports that the source has no valid value. The failure lasts until samples resume. */
  fail(failure: Failure, nowMs: number): void {
    this.#candidate = undefined;
    this.#hasReported = true;
    this.#setFailure(failure, nowMs);
  }

  #setFailure(failure: Failure, nowMs: number): void {
    this.#failure = { ...failure, untilMs: Number.POSITIVE_INFINITY };
    this.#ignoredAtMs = nowMs;
    this.#setValue(0, nowMs, { isForced: true });
  }

  #accept({ value, sinceMs }: { value: number; sinceMs: number }, nowMs: number): void {
    if (value === 0 && !this.#isErratic(nowMs)) this.#presenceMs = 0;
    if (this.#diagnose(nowMs))
      this.#setValue(value, Math.max(sinceMs, this.#ignoredAtMs), { isForced: false });
  }

  /** Updates the failure. Returns false if the channel's value must be ignored. */
  #diagnose(nowMs: number): boolean {
    this.#hasReported = true;
    const failure = this.#findFailure(nowMs);
    if (failure) this.#setFailure(failure, nowMs);
    else if (this.#failure?.untilMs === Number.POSITIVE_INFINITY) {
      this.#failure = { ...this.#failure, untilMs: nowMs + RECOVERY_MS };
    }
    return failure === undefined;
  }

  #isErratic(nowMs: number): boolean {
    const oldestMs = this.#changesMs.at(-CHANGES_MAX - 1);
    return oldestMs !== undefined && nowMs - oldestMs < ERRATIC_WINDOW_MS;
  }

  #findFailure(nowMs: number): Failure | undefined {
    const { maxPresenceMs, noActivityMs } = this.wiring;
    // A channel that chatters must be quiet for a moment, or it would be accepted between bursts.
    const isChattering =
      this.#failure?.reason === CHATTER.reason &&
      this.#failure.untilMs === Number.POSITIVE_INFINITY &&
      nowMs - (this.#changesMs.at(-CHANGES_MAX / 2) ?? 0) < ERRATIC_WINDOW_MS;
    if (isChattering || this.#isErratic(nowMs)) return CHATTER;
    if (this.#presenceMs >= maxPresenceMs)
      return { fault: 'maxPresence', reason: `on for more than ${maxPresenceMs / 1000} s` };
    if (nowMs - this.#activeAtMs > noActivityMs)
      return { fault: 'noActivity', reason: `no activity for ${noActivityMs / 1000} s` };
    return undefined;
  }

  #setValue(value: number, atMs: number, { isForced }: { isForced: boolean }): void {
    if (value === this.#value) return;
    this.#value = value;
    this.#onEdge({ value, atMs, isForced });
  }
}

const CHATTER: Failure = {
  fault: 'erraticCounts',
  reason: `more than ${CHANGES_MAX} changes in ${ERRATIC_WINDOW_MS / 1000} s`,
};
