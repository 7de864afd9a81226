/**
 * Tracks the operating mode of an intersection (RSMP's "functional position") and the time at which
 * each lamp last changed. Flashing is not reported as a failure while an override is active, or
 * while the lamps are returning to normal control after the override.
 */
import { isFlashing, isGreen, type Lamp, type Lamps } from '../../../protocol/cabinet/lamp.ts';
import type { FunctionalPosition } from '../exchange-list/controller.ts';

/** The override that replaces normal signal control, if any. */
export type LampOverride = 'flash' | 'dark' | undefined;

/**
 * Grace period after an operator override ends. If the lamps are still flashing after this time, a
 * failure is reported.
 */
const RECOVERY_TIMEOUT_MS = 60_000;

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

  position(lampOverride: LampOverride, nowMs: number): FunctionalPosition | undefined {
    const shown = Object.values(this.#lamps ?? {});
    if (shown.length === 0) {
      this.#position = undefined;
      return undefined;
    }
    this.#position = this.#next(shown, lampOverride, nowMs);
    return this.#position;
  }

  #next(shown: readonly Lamp[], lampOverride: LampOverride, nowMs: number): FunctionalPosition {
    if (!shown.every((lamp) => isFlashing(lamp) || lamp === 'dark')) {
      const isStarting = this.#position !== undefined && this.#position !== 'control';
      return isStarting && !shown.some(isGreen) ? 'startup' : 'control';
    }
    const isDark = shown.every((lamp) => lamp === 'dark');
    if (lampOverride !== undefined && isDark === (lampOverride === 'dark')) {
      this.#lastOverrideMs = nowMs;
      return lampOverride;
    }
    return nowMs - this.#lastOverrideMs < RECOVERY_TIMEOUT_MS ? 'startup' : 'failure';
  }
}
