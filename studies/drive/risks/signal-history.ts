/** Follows the link states that SUMO shows, and remembers when each signal last changed. */
import type { Signal, SignalLayout } from './signal-layout.ts';

/** `other` is a signal that flashes or is dark. */
export type Colour = 'green' | 'amber' | 'red' | 'other';

/** `s` lets vehicles go after a stop, as in a turn on red. */
const COLOURS: Readonly<Record<string, Colour>> = {
  G: 'green',
  g: 'green',
  y: 'amber',
  Y: 'amber',
  r: 'red',
  u: 'red',
  s: 'red',
};

/**
 * A red counts as settled after this time, as in the split failures of Day et al. (2014). A shorter
 * one is a clearance, such as between an arrow and a permissive green.
 */
const SETTLED_RED_MS = 5000;

export interface SignalChange {
  readonly signal: Signal;
  readonly from: Colour;
  readonly to: Colour;
}

export class SignalHistory {
  readonly #lights: SignalLayout['lights'];
  readonly #states = new Map<string, string>();
  readonly #changedMs = new Map<Signal, number>();
  #nowMs = 0;

  constructor({ lights }: SignalLayout) {
    this.#lights = lights;
  }

  /** Takes the states of the step that began at `beginMs`, and returns the changes of colour. */
  advance(beginMs: number, states: ReadonlyMap<string, string>): SignalChange[] {
    const changes: SignalChange[] = [];
    for (const [light, state] of states) {
      if (this.#states.get(light) === state) continue;
      for (const signal of this.#lights.get(light)?.values() ?? []) {
        const [from, to] = [this.colourOf(signal), COLOURS[state[signal.link] ?? ''] ?? 'other'];
        if (from === to) continue;
        changes.push({ signal, from, to });
        this.#changedMs.set(signal, beginMs);
      }
      this.#states.set(light, state);
    }
    this.#nowMs = beginMs;
    return changes;
  }

  /** Returns SUMO's link state, such as `G`. */
  stateOf({ light, link }: Signal): string {
    return this.#states.get(light)?.[link] ?? '';
  }

  colourOf(signal: Signal): Colour {
    return COLOURS[this.stateOf(signal)] ?? 'other';
  }

  isRedSettled(signal: Signal): boolean {
    const sinceMs = this.#changedMs.get(signal) ?? this.#nowMs;
    return this.colourOf(signal) === 'red' && this.#nowMs - sinceMs >= SETTLED_RED_MS;
  }
}
