/**
 * Records what each signal group has shown, so that a returning node can continue from there. The
 * record only informs the node: the driver checks the node's next sequence against its signal heads.
 */
import type { Lamps } from '../protocol/cabinet/lamp.ts';
import type { Timeline, Timelines } from '../protocol/cabinet/lamp-driver-lines.ts';

/** Enough for the last green of a signal group, with all the lamp states around it. */
const PAST_STEPS_MAX = 8;
const FUTURE_STEPS_MAX = 12;

export class LampHistory {
  readonly #past = new Map<string, Timeline>();
  #lamps: Lamps = {};
  #isComplete = false;

  /** False from a start-up, a flash or a suspension until sequences control the lamps again. */
  get isComplete(): boolean {
    return this.#isComplete;
  }

  begin(): void {
    this.#isComplete = true;
  }

  forget(): void {
    this.#isComplete = false;
    this.#past.clear();
  }

  record(lamps: Lamps, nowMs: number): void {
    for (const [id, lamp] of Object.entries(this.#lamps)) {
      if (lamps[id] === lamp) continue;
      const steps = [...(this.#past.get(id) ?? []), { lamp, untilMs: nowMs }];
      this.#past.set(id, steps.slice(-PAST_STEPS_MAX));
    }
    this.#lamps = lamps;
  }

  /** Returns the actual lamp states until `nowMs`, followed by the scheduled ones. */
  buildTimelines(scheduled: ReadonlyMap<string, Timeline>, nowMs: number): Timelines {
    return Object.fromEntries(
      Object.entries(this.#lamps).map(([id, lamp]) => {
        const future = (scheduled.get(id) ?? []).filter(({ untilMs }) => untilMs > nowMs);
        const past = [...(this.#past.get(id) ?? []), { lamp, untilMs: nowMs }];
        return [id, [...past, ...future.slice(0, FUTURE_STEPS_MAX)]];
      }),
    );
  }
}
