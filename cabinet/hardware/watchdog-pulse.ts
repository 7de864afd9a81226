/**
 * The pulse that feeds a hardware watchdog. It has no timer: `LampOutput` toggles it after it has
 * switched the lamps and read them back, so the pulse cannot outlive the loop that it vouches for.
 *
 * Once the hardware may have switched to flashing, the pulse stays off. Resuming would let a
 * watchdog that resets itself switch the interrupted green back on (docs/design/safety.md, Assumptions).
 */

/** Interval between two edges of the pulse. */
export const WATCHDOG_TOGGLE_INTERVAL_MS = 25;
/**
 * Longest gap between two edges after which the pulse continues. The hardware's timeout must be at
 * least this long, and the safety argument needs flashing red after 250 ms. The difference is the
 * time that the hardware has to switch over.
 */
export const WATCHDOG_GAP_MS_MAX = 200;
/**
 * Time for which the pulse continues after a bulb was last known to be off as commanded. The pulse
 * is then withheld, so that it has already ended if the bulb turns out to be stuck. Feedback that
 * is merely slow catches up before the gap reaches `WATCHDOG_GAP_MS_MAX`.
 */
const UNWANTED_BULB_MS_MAX = 80;

export class WatchdogPulse {
  readonly #write: (isHigh: boolean) => void;
  #state: 'waiting' | 'running' | 'stopped' = 'waiting';
  #isHigh = false;
  #toggledAtMs = Number.NEGATIVE_INFINITY;
  #verifiedAtMs = Number.NEGATIVE_INFINITY;

  /** @param write Sets the watchdog output, and throws on failure. */
  constructor(write: (isHigh: boolean) => void) {
    this.#write = write;
  }

  /**
   * Stops the pulse if its last edge is too long ago at `nowMs`. Returns the reason if this call
   * stopped it.
   */
  checkGap(nowMs: number): string | undefined {
    const gapMs = nowMs - this.#toggledAtMs;
    if (this.#state !== 'running' || gapMs <= WATCHDOG_GAP_MS_MAX) return undefined;
    this.stop();
    return `the watchdog pulse was interrupted for ${Math.round(gapMs)} ms (limit ${WATCHDOG_GAP_MS_MAX} ms)`;
  }

  /** Adds a host suspension, which the monotonic clock does not count, to the current gap. */
  addSuspension(byMs: number): void {
    this.#toggledAtMs -= byMs;
  }

  /**
   * Toggles the output if an edge is due. Call it after each read of the output feedback. Returns
   * the reason if this call stopped the pulse.
   */
  feed(nowMs: number, { hasUnwantedBulb }: { hasUnwantedBulb: boolean }): string | undefined {
    const late = this.checkGap(nowMs);
    if (this.#state === 'stopped') return late;
    if (!hasUnwantedBulb) this.#verifiedAtMs = nowMs;
    if (nowMs - this.#verifiedAtMs > UNWANTED_BULB_MS_MAX) return undefined;
    // Several lamp changes at one instant must not produce edges too short for the hardware.
    if (nowMs - this.#toggledAtMs < WATCHDOG_TOGGLE_INTERVAL_MS / 5) return undefined;
    try {
      this.#write(!this.#isHigh);
    } catch (error) {
      this.stop();
      return `the watchdog output cannot be switched: ${(error as Error).message}`;
    }
    this.#state = 'running';
    this.#isHigh = !this.#isHigh;
    this.#toggledAtMs = nowMs;
    return undefined;
  }

  /** Stops the pulse until `rearm` is called. The output keeps its level. */
  stop(): void {
    this.#state = 'stopped';
  }

  /** Lets a stopped pulse start again, as soon as the feedback shows no unwanted bulb. */
  rearm(): void {
    if (this.#state !== 'stopped') return;
    this.#state = 'waiting';
    this.#verifiedAtMs = Number.NEGATIVE_INFINITY;
  }
}
