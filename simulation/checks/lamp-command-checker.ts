/**
 * Checks that the lamps change as the last accepted sequence says. A lamp driver silently holds a
 * green or delays a start to keep its rules. The lamps then stay safe, so only this check shows that
 * the controller has made a mistake.
 */
import { isOutOfService, type Lamp, type Lamps } from '../../protocol/cabinet/lamp.ts';
import type { Timelines } from '../../protocol/cabinet/lamp-driver-lines.ts';

interface Accepted {
  readonly steps: Timelines[string];
  readonly atMs: number;
}

export class LampCommandChecker {
  readonly #accepted = new Map<string, Accepted>();
  /** The sequence that the driver is handling, and may begin to run before it answers. */
  #offered = new Map<string, Accepted>();
  #shown: Lamps = {};
  #isExiting = false;

  /** Records a sequence if `submit` gets it accepted. Times are on the driver's clock. */
  offer<Result extends { refused?: string }>(
    timelines: Timelines,
    atMs: number,
    submit: () => Result,
  ): Result {
    const offered = new Map(Object.entries(timelines).map(([id, steps]) => [id, { steps, atMs }]));
    this.#offered = offered;
    const result = submit();
    this.#offered = new Map();
    if (result.refused === undefined) for (const [id, one] of offered) this.#accepted.set(id, one);
    return result;
  }

  /** Forgets the sequences, because the driver now times the lamps itself, as on the way to flash. */
  release(): void {
    this.#accepted.clear();
  }

  /** Describes the first lamp that has changed at another time than its sequence says. */
  check(lamps: Lamps, nowMs: number, toleranceMs: number): string | undefined {
    const before = this.#shown;
    const isOnTime = (lamp: Lamp, { steps, atMs }: Accepted) =>
      steps.some((step, k) => {
        const dueMs = Math.max(atMs, steps[k - 1]?.untilMs ?? atMs);
        return step.lamp === lamp && Math.abs(nowMs - dueMs) <= toleranceMs;
      });
    // The driver times flash and dark, and the exit from them, which ends in all-red.
    const isFlashing = Object.values(lamps).some(isOutOfService);
    const isExiting = this.#isExiting || isFlashing;
    this.#isExiting = isExiting && Object.values(lamps).some((lamp) => lamp !== 'red');
    this.#shown = lamps;
    if (isExiting) return undefined;
    const altered = Object.entries(lamps).find(([id, lamp]) => {
      const [accepted, offered] = [this.#accepted.get(id), this.#offered.get(id)];
      if (!accepted || lamp === before[id]) return false;
      return !isOnTime(lamp, accepted) && !(offered && isOnTime(lamp, offered));
    });
    if (!altered) return undefined;
    this.release();
    return `altered: ${altered[0]} turned ${altered[1]} at a time that its sequence does not state`;
  }
}
