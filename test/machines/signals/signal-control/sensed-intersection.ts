/**
 * Test harness for traffic-actuated control: an intersection with sensors, and a fake lamp driver
 * that accepts every lamp sequence.
 */
import { expect } from 'vitest';
import { phasesMachine } from '../../../../machines/signals/signal-control/phases.ts';
import type { Lamps } from '../../../../protocol/cabinet/lamp.ts';
import { createSafetyChecker } from '../../../../protocol/cabinet/lamp-safety-checker.ts';
import type { Control } from '../../../../protocol/district/district.ts';
import { MachineRunner } from '../../machine-runner.ts';
import { expecting, junction, type traffic } from './traffic-estimates.ts';
import { greensOf, timing } from './two-stage-intersection.ts';

type Estimate = ReturnType<typeof traffic>;

/**
 * Runs a stage controller with a fake lamp driver that executes the controller's lamp sequences.
 */
export class SensedIntersection {
  readonly runner;
  readonly shown: { t: number; lamps: Lamps }[] = [];
  #timelines: Record<string, { lamp: Lamps[string]; untilMs: number }[]> = {};
  #read = 0;
  /** Callback that runs every 100 ms of virtual time. */
  onTick = (): void => {};

  constructor(control?: Control, described = junction) {
    const intersection = { ...described, ...(control && { control }) };
    this.runner = new MachineRunner(
      phasesMachine,
      { id: 'n1', timing, intersection },
      { nowMs: 100_000 },
    );
    this.runner.send({ type: 'lamps.shown', lamps: { a: 'red', b: 'red' } });
    this.runner.send({ type: 'lamps.ready' });
  }

  /**
   * Runs for `seconds`. Once per second, calls `expected` and sends the traffic estimate that it
   * returns, if any.
   */
  drive(seconds: number, expected: (second: number) => Estimate | undefined): this {
    for (let k = 0; k < seconds; k += 1) {
      for (let tenth = 0; tenth < 10; tenth += 1) {
        this.runner.pass(100);
        this.#updateLamps();
        this.onTick();
      }
      const estimate = expected(k);
      if (estimate) this.runner.send(expecting(estimate));
      this.#updateLamps();
    }
    return this;
  }

  get stages() {
    return greensOf(this.runner).map(({ stage }) => stage);
  }

  get modes() {
    return greensOf(this.runner).map(({ mode }) => mode);
  }

  #updateLamps(): void {
    for (; this.#read < this.runner.emitted.length; this.#read += 1) {
      const event = this.runner.emitted[this.#read]?.event;
      if (event?.type !== 'lamps.show') continue;
      expect(event.notAfterMs).toBeGreaterThanOrEqual(this.runner.nowMs);
      this.#timelines = event.timelines;
    }
    const lampOf = (id: string) =>
      this.#timelines[id]?.find(({ untilMs }) => untilMs > this.runner.nowMs)?.lamp ?? 'red';
    const lamps = { a: lampOf('a'), b: lampOf('b') };
    const last = this.shown.at(-1)?.lamps;
    if (last && last['a'] === lamps.a && last['b'] === lamps.b) return;
    this.shown.push({ t: this.runner.nowMs, lamps });
    this.runner.send({ type: 'lamps.shown', lamps });
  }
}

export const findViolations = ({ shown }: SensedIntersection) => {
  const checker = createSafetyChecker([junction]);
  for (const { t, lamps } of shown) checker.see({ t, intersection: 'x', lamps });
  return checker.verdict().unsafe;
};
