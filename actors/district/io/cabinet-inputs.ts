/**
 * Applies operator overrides to the cabinet's inputs. The machines receive a forced input like any
 * other input, so they need no special handling for overrides, and all input rules still apply.
 * When an override ends, the input reverts to the cabinet's current value. While a pedestrian push
 * button is forced to active, a new call is placed after each green.
 */
import type { Lamps } from '../../../protocol/cabinet/lamp.ts';
import type { Only } from '../../../protocol/cluster/event.ts';
import type { Fact } from '../../../protocol/district/events/event.ts';
import type { Order } from '../../../protocol/district/log/operator-orders.ts';

type Input = Omit<Only<Fact, 'lamps.input'>, 'type'>;

const INPUT_KINDS = ['preempt', 'call'] as const;

export class CabinetInputs {
  readonly #deliver: (input: Input) => void;
  /** Signal groups whose physical preemption input is active. */
  #preempting: ReadonlySet<string> = new Set();
  /** The forced value of each overridden input, keyed by `preempt:GROUP` or `call:GROUP`. */
  #forced: ReadonlyMap<string, boolean> = new Map();
  #lamps: Lamps = {};

  constructor(deliver: (input: Input) => void) {
    this.#deliver = deliver;
  }

  /** Records an input change from the cabinet, and forwards it unless the input is overridden. */
  set(input: Input): void {
    const { group, active } = input;
    if (input.input === 'preempt') {
      const others = [...this.#preempting].filter((other) => other !== group);
      this.#preempting = new Set(active ? [...others, group] : others);
    }
    if (!this.#forced.has(`${input.input}:${group}`)) this.#deliver(input);
  }

  /** Replaces the active overrides and emits the resulting input changes. */
  setOverrides(orders: readonly Order[]): void {
    const before = this.#forced;
    this.#forced = new Map(
      orders.flatMap(({ order, of = '', on = false }) => (order === 'input' ? [[of, on]] : [])),
    );
    for (const name of new Set([...before.keys(), ...this.#forced.keys()])) {
      const [wasActive, isActive] = [
        this.#isActive(name, before),
        this.#isActive(name, this.#forced),
      ];
      if (wasActive !== isActive) this.#emit(name, isActive);
    }
  }

  /**
   * Emits an event for each cabinet input that an operator override has forced to active. Called
   * after a reconnect, when the cabinet also reports its own active inputs again.
   */
  resendForced(): void {
    for (const [name, on] of this.#forced) if (on) this.#emit(name, true);
  }

  /**
   * Clears the stored state of the cabinet's physical inputs after a disconnect. The cabinet
   * reports its active inputs again when it reconnects.
   */
  clearPhysicalInputs(): void {
    this.#preempting = new Set();
  }

  onLampsShown(lamps: Lamps): void {
    const before = this.#lamps;
    this.#lamps = lamps;
    for (const [name, on] of this.#forced) {
      const group = name.slice('call:'.length);
      const hasGreenEnded = before[group] === 'green' && lamps[group] !== 'green';
      if (on && name.startsWith('call:') && hasGreenEnded) this.#emit(name, true);
    }
  }

  #isActive(name: string, forced: ReadonlyMap<string, boolean>): boolean {
    const isPreempting = [...this.#preempting].some((group) => name === `preempt:${group}`);
    return forced.get(name) ?? isPreempting;
  }

  #emit(name: string, active: boolean): void {
    const input = INPUT_KINDS.find((kind) => name.startsWith(`${kind}:`));
    // Releasing a push button does not produce an event.
    if (!input || (input === 'call' && !active)) return;
    const group = name.slice(input.length + 1);
    this.#deliver({ input, group, active, ...(input === 'call' && { isInternal: true }) });
  }
}
