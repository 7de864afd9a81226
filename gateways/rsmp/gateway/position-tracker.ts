/**
 * Tracks the operating mode of an intersection (RSMP's "functional position") and the time at which
 * each lamp last changed. Flashing is not reported as a failure while an override is active, or
 * while the lamps are returning to normal control after the override.
 */
import { isFlashing, isGreen, type Lamp, type Lamps } from '../../../protocol/cabinet/lamp.ts';
import type { Controller, FunctionalPosition } from '../exchange-list/controller.ts';

/** The override that replaces normal signal control, if any. */
export type LampOverride = 'flash' | 'dark' | undefined;

/**
 * Grace period after an operator override ends. If the lamps are still flashing after this time, a
 * failure is reported.
 */
const RECOVERY_TIMEOUT_MS = 60_000;

/** What the nodes report, for the time during which the lamp driver cannot be monitored. */
interface Reported {
  readonly lamps: Lamps;
  /** True if an alarm shows that the lamps are not under the control of their node. */
  readonly hasLampFault: boolean;
}

const findOutage = (shown: readonly Lamp[]): Controller['outage'] => {
  if (shown.length === 0 || !shown.every((lamp) => isFlashing(lamp) || lamp === 'dark'))
    return undefined;
  if (shown.includes('flashingAmber')) return 'yellowFlash';
  return shown.every((lamp) => lamp === 'dark') ? 'dark' : 'redFlash';
};

export class PositionTracker {
  #lamps: Lamps | undefined;
  readonly #sinceMs = new Map<string, number>();
  #position: FunctionalPosition | undefined;
  #lastOverrideMs = Number.NEGATIVE_INFINITY;

  get lamps(): Lamps | undefined {
    return this.#lamps;
  }

  update(lamps: Lamps | undefined, nowMs: number): void {
    const before = this.#lamps;
    for (const [group, lamp] of Object.entries(lamps ?? {})) {
      const previousLamp = before?.[group];
      // A change between protected and permissive green does not restart the green time.
      const isSame = lamp === previousLamp || (isGreen(lamp) && isGreen(previousLamp));
      if (!isSame) this.#sinceMs.set(group, nowMs);
    }
    this.#lamps = lamps;
  }

  /** Returns the time since the signal group's lamp last changed, in seconds. */
  sinceS(group: string, nowMs: number): number {
    return (nowMs - (this.#sinceMs.get(group) ?? nowMs)) / 1000;
  }

  /** Returns the position, or undefined if neither the lamps nor a fault are known. */
  position(
    lampOverride: LampOverride,
    nowMs: number,
    reported: Reported = { lamps: {}, hasLampFault: false },
  ): FunctionalPosition | undefined {
    const shown = Object.values(this.#lamps ?? reported.lamps);
    const outage = findOutage(shown);
    if (reported.hasLampFault && (outage || !this.#lamps)) this.#position = 'failure';
    else this.#position = shown.length === 0 ? undefined : this.#next(shown, lampOverride, nowMs);
    return this.#position;
  }

  outage(reportedLamps: Lamps): Controller['outage'] {
    return findOutage(Object.values(this.#lamps ?? reportedLamps));
  }

  #next(shown: readonly Lamp[], lampOverride: LampOverride, nowMs: number): FunctionalPosition {
    const outage = findOutage(shown);
    if (!outage) {
      const isStarting = this.#position !== undefined && this.#position !== 'control';
      return isStarting && !shown.some(isGreen) ? 'startup' : 'control';
    }
    const isDark = outage === 'dark';
    if (lampOverride !== undefined && isDark === (lampOverride === 'dark')) {
      this.#lastOverrideMs = nowMs;
      return lampOverride;
    }
    return nowMs - this.#lastOverrideMs < RECOVERY_TIMEOUT_MS ? 'startup' : 'failure';
  }
}
