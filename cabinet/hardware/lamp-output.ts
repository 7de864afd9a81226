/**
 * Writes lamp states to the hardware and toggles flashing lamps. After every change, and several
 * times per second, it compares the output feedback with the commanded state. It only reports
 * mismatches and does not check for conflicts. The same loop feeds the hardware watchdog, if any.
 */

import type { Lamp, Lamps } from '../../protocol/cabinet/lamp.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { type DriverClock, readClock } from '../host/driver-timer.ts';
import {
  type Bulbs,
  bulbsFor,
  createCircularBulbs,
  describeMismatch,
  type ExtraBulb,
  type Indication,
  isFlashing,
  perceiveLamp,
  resolveDisplayedLamp,
} from './bulbs.ts';
import type { AnyHardware } from './hardware.ts';
import { WATCHDOG_TOGGLE_INTERVAL_MS, WatchdogPulse } from './watchdog-pulse.ts';

/** Duration of the on phase, and of the off phase, of a flashing lamp. */
export const FLASH_HALF_PERIOD_MS = 500;
/**
 * Interval at which the output feedback is compared with the commanded state. A shorter interval is
 * used after a mismatch.
 */
export const BULB_POLL_INTERVAL_MS = 250;
const MISMATCH_POLL_INTERVAL_MS = 50;
/**
 * Maximum time for which the output feedback may differ from the commanded state after a switch. A
 * longer mismatch is a fault. Cabinet conflict monitors tolerate a fault for at least this long and
 * at most 450 ms (NEMA TS 2 §4).
 */
export const FAULT_THRESHOLD_MS = 200;

export interface LampOutputOptions {
  readonly intersection: Intersection;
  readonly clock: DriverClock;
  readonly hardware: AnyHardware;
  /**
   * Called when the output feedback differs from the commanded state. If the feedback can be read,
   * `lamps` contains the signal indications that road users actually see.
   */
  readonly onFault: (reason: string, lamps?: Lamps) => void;
}

interface Fault {
  readonly reason: string;
  readonly atMs: number;
  readonly lamps?: Lamps;
}

export class LampOutput {
  readonly #options: LampOutputOptions;
  readonly #watchdog: WatchdogPulse | undefined;
  #addCircularBulbs: ReturnType<typeof createCircularBulbs>;
  #lamps: Lamps = {};
  /** The lamp states that select the bulbs. See `resolveDisplayedLamp`. */
  #displayed: Readonly<Record<string, Indication>> = {};
  #lit: Bulbs<ExtraBulb> = {};
  /** True if the last feedback showed a green or amber bulb that is switched off. */
  #hasUnwantedBulb = false;
  #flashFromMs = 0;
  #mismatchSinceMs: number | undefined;
  /** The most recent fault, and the time at which it was last observed. */
  #fault: Fault | undefined;
  /** The last reported fault, so that a persistent fault is reported only once. */
  #lastReported: string | undefined;
  #isStarted = false;
  #timer: unknown;

  constructor(options: LampOutputOptions) {
    this.#options = options;
    this.#addCircularBulbs = createCircularBulbs(options.intersection);
    const { hardware } = options;
    if (hardware.setWatchdog)
      this.#watchdog = new WatchdogPulse(hardware.setWatchdog.bind(hardware));
  }

  /** Outputs new lamp states. Faults are not reported until `start` is called. */
  show(lamps: Lamps, nowMs: number, { isLatched = false } = {}): void {
    if (!this.#isFlashing()) this.#flashFromMs = nowMs;
    this.#lamps = lamps;
    this.#displayed = Object.fromEntries(
      this.#options.intersection.groups.map((group) => {
        const lamp = lamps[group.id] ?? 'red';
        return [group.id, resolveDisplayedLamp(lamp, this.#displayed[group.id], group)];
      }),
    );
    // A stopped pulse latches the driver. It resumes with the exit sequence, so that the amber is seen.
    if (!isLatched && Object.values(lamps).every((lamp) => lamp === 'red' || lamp === 'amber'))
      this.#watchdog?.rearm();
    this.#update(nowMs);
  }

  /** Follows a changeover. The wiring is the same, but other five-section heads may be shared. */
  redescribe(intersection: Intersection): void {
    this.#addCircularBulbs = createCircularBulbs(intersection);
  }

  /** Counts a host suspension as a gap in the watchdog pulse. */
  handleSuspension(byMs: number): void {
    this.#watchdog?.addSuspension(byMs);
  }

  /** Enables fault reporting. */
  start(): void {
    this.#isStarted = true;
    this.#update(this.#options.clock.now());
  }

  /**
   * Returns the current output fault, if any. A fault that was observed during the last flash cycle
   * still counts as current.
   */
  fault(): string | undefined {
    const nowMs = this.#options.clock.now();
    this.#detectFault(nowMs);
    const isRecent =
      this.#fault && nowMs - this.#fault.atMs <= 2 * FLASH_HALF_PERIOD_MS + BULB_POLL_INTERVAL_MS;
    return isRecent ? this.#fault?.reason : undefined;
  }

  /**
   * Stops the timer and switches all heads to steady red, because flashing needs a running process.
   */
  close({ staysDark = false } = {}): void {
    this.#options.clock.clearTimeout(this.#timer);
    const { groups } = this.#options.intersection;
    this.#lamps = Object.fromEntries(groups.map(({ id }) => [id, staysDark ? 'dark' : 'red']));
    this.#displayed = this.#lamps;
    this.#detectFault(this.#options.clock.now());
  }

  #update(nowMs: number): void {
    // After a late loop, latch before any bulb is switched: the hardware may be flashing already.
    const late = this.#watchdog?.checkGap(readClock(this.#options.clock));
    const fault = late === undefined ? this.#detectFault(nowMs) : undefined;
    const stopReason = late ?? this.#feedWatchdog(fault);
    // Schedule the timer before reporting a fault, because the fault handler synchronously outputs
    // new lamp states.
    this.#scheduleUpdate(nowMs);
    if (!this.#isStarted) return;
    if (stopReason !== undefined) {
      this.#options.onFault(stopReason);
    } else if (!fault) {
      if (this.#mismatchSinceMs === undefined) this.#lastReported = undefined;
    } else if (fault.reason !== this.#lastReported) {
      this.#lastReported = fault.reason;
      this.#options.onFault(fault.reason, fault.lamps);
    }
  }

  /**
   * Toggles the watchdog output, or stops the pulse after a fault that flashing red cannot make
   * safe. Returns the reason if the pulse stopped for a cause other than `fault`.
   */
  #feedWatchdog(fault: Fault | undefined): string | undefined {
    if (!this.#watchdog || !this.#isStarted) return undefined;
    const hasUnwantedBulb = this.#hasUnwantedBulb;
    // A fault without `lamps` is a failed write or read.
    if (fault && (hasUnwantedBulb || !fault.lamps)) this.#watchdog.stop();
    return this.#watchdog.feed(readClock(this.#options.clock), { hasUnwantedBulb });
  }

  /**
   * Switches the outputs and reads their feedback. Returns a fault if the hardware reports an
   * error, or if the feedback has differed from the commanded state for too long.
   */
  #detectFault(nowMs: number): Fault | undefined {
    const mismatch = this.#switchAndCompare(nowMs);
    if (!mismatch) {
      this.#mismatchSinceMs = undefined;
      return undefined;
    }
    this.#mismatchSinceMs ??= nowMs;
    if (!mismatch.isCertain && nowMs - this.#mismatchSinceMs < FAULT_THRESHOLD_MS) return undefined;
    this.#fault = mismatch;
    return mismatch;
  }

  #switchAndCompare(nowMs: number): (Fault & { isCertain: boolean }) | undefined {
    const { intersection, hardware } = this.#options;
    const { groups } = intersection;
    try {
      this.#switchBulbs(nowMs);
      const sensed = hardware.sense();
      this.#hasUnwantedBulb = groups.some(({ id }) =>
        sensed[id]?.some((bulb) => bulb !== 'red' && !this.#lit[id]?.includes(bulb)),
      );
      const reason = describeMismatch(groups, this.#lit, sensed);
      if (reason === undefined) return undefined;
      const lamps = Object.fromEntries(
        groups.map(({ id }) => [id, this.#perceivedLamp(id, sensed)]),
      );
      return { reason, atMs: nowMs, lamps, isCertain: false };
    } catch (error) {
      return { reason: (error as Error).message, atMs: nowMs, isCertain: true };
    }
  }

  /**
   * Returns the indication that road users actually see for a signal group, based on the output
   * feedback. It equals the commanded state if there is no fault.
   */
  #perceivedLamp(group: string, sensed: Bulbs<ExtraBulb>): Lamp {
    const bulbs = sensed[group] ?? [];
    const lit = this.#lit[group] ?? [];
    const isAsRequested = bulbs.length === lit.length && lit.every((bulb) => bulbs.includes(bulb));
    return isAsRequested ? (this.#lamps[group] ?? 'red') : perceiveLamp(bulbs);
  }

  #switchBulbs(nowMs: number): void {
    const half = Math.floor((nowMs - this.#flashFromMs) / FLASH_HALF_PERIOD_MS);
    const isOnPhase = half % 2 === 0;
    const own = Object.fromEntries(
      this.#options.intersection.groups.map((group) => [
        group.id,
        bulbsFor(this.#displayed[group.id] ?? 'red', group, isOnPhase),
      ]),
    );
    this.#lit = this.#addCircularBulbs(this.#displayed, own);
    this.#options.hardware.light(this.#lit);
  }

  #isFlashing(): boolean {
    return this.#options.intersection.groups.some((group) =>
      isFlashing(this.#displayed[group.id] ?? 'red', group),
    );
  }

  #pollIntervalMs(): number {
    if (this.#watchdog) return WATCHDOG_TOGGLE_INTERVAL_MS;
    return this.#mismatchSinceMs === undefined ? BULB_POLL_INTERVAL_MS : MISMATCH_POLL_INTERVAL_MS;
  }

  #scheduleUpdate(nowMs: number): void {
    const { clock } = this.#options;
    clock.clearTimeout(this.#timer);
    const pollIntervalMs = this.#pollIntervalMs();
    const elapsedMs = (nowMs - this.#flashFromMs) % FLASH_HALF_PERIOD_MS;
    const ms = this.#isFlashing()
      ? Math.min(pollIntervalMs, FLASH_HALF_PERIOD_MS - elapsedMs)
      : pollIntervalMs;
    this.#timer = clock.setTimeout(() => this.#update(clock.now()), ms);
  }
}
