/**
 * Half-hour simulations with shared intersections and heavy faults, each with its own seed. They
 * are spread over several test files, because files run in parallel.
 */
import { expect } from 'vitest';
import { generateFaults, type Outcome, simulate } from '../../../simulation/scenarios/run-seed.ts';
import type { SimulateOptions } from '../../../simulation/scenarios/simulate-options.ts';

const MINUTES = 30;
const FAULTS = 'heavy' as const;

export type HalfHour = Pick<SimulateOptions, 'nodes' | 'shared' | 'apart'>;

const commandOf = ({ seed, nodes, shared, apart }: SimulateOptions): string =>
  [
    `greenwave simulate --seed ${seed} --nodes ${nodes} --minutes ${MINUTES} --faults ${FAULTS}`,
    typeof shared === 'number' ? `--sharers ${shared}` : '--shared',
    ...(apart ? ['--partitioned'] : []),
  ].join(' ');

export class HalfHours {
  /** The options of each run, with the command that reproduces it. */
  readonly rows: readonly (readonly [string, SimulateOptions])[];
  readonly #outcomes: Outcome[] = [];

  /** Assigns consecutive seeds to the runs, starting at `firstSeed`. */
  constructor(firstSeed: number, halves: readonly HalfHour[]) {
    this.rows = halves.map((half, k) => {
      const run = { seed: firstSeed + k, durationMs: MINUTES * 60_000, faults: FAULTS, ...half };
      return [commandOf(run), run] as const;
    });
  }

  run = async (reproCommand: string, options: SimulateOptions): Promise<void> => {
    const outcome = await simulate(options);
    expect(outcome.violations, reproCommand).toEqual([]);
    this.#outcomes.push(outcome);
  };

  /**
   * Asserts that the runs cover at least `hours` intersection-hours (intersections × simulated
   * hours), that every kind of fault occurred more than once per hour, and that greens were shown.
   */
  expectAtLeast(hours: number): void {
    const sum = (of: (outcome: Outcome) => number) =>
      this.#outcomes.reduce((total, outcome) => total + of(outcome), 0);
    expect(sum(({ intersectionHours }) => intersectionHours)).toBeGreaterThanOrEqual(hours);
    expect(sum(({ greens }) => greens)).toBeGreaterThan(60 * hours);
    const counts = ['crashes', 'wipes', 'partitions', 'cuts', 'stalls', 'suspensions'] as const;
    for (const count of counts) {
      expect(
        sum((outcome) => outcome[count]),
        count,
      ).toBeGreaterThan(hours);
    }
    const faults = this.rows.flatMap(([, options]) => generateFaults(options));
    const lost = faults.filter((fault) => fault.kind === 'crash' && fault.lost > 0);
    expect(lost.length, 'crashes that lose the last writes').toBeGreaterThan(hours);
    for (const kind of ['drift', 'slowDisk', 'leave', 'weather']) {
      expect(faults.filter((fault) => fault.kind === kind).length, kind).toBeGreaterThan(hours);
    }
  }
}
