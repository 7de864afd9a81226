/**
 * Simulates shared intersections with heavy faults. At full size, these are 54 intersection-hours
 * (intersections × simulated hours), with two to four nodes at an intersection.
 */
import { describe, expect, test } from 'vitest';
import { sumOf } from '../../../protocol/arithmetic.ts';
import { generateFaults, type Outcome, simulate } from '../../../simulation/scenarios/run-seed.ts';
import type { SimulateOptions } from '../../../simulation/scenarios/simulate-options.ts';
import { listSeeds, sized } from '../../size.ts';

const MINUTES = sized(10, 30);
const HOURS = sized(0.3, 54);

type District = Pick<SimulateOptions, 'nodes' | 'shared'>;

/** Two intersections with two nodes each give the most hours for their processor time. */
const PAIRS: District = { nodes: 4, shared: 2 };
const MIXED: District = { nodes: 5, shared: true };
const FOUR: District = { nodes: 4, shared: 4 };

/** Every fourth district bootstraps as separate clusters. */
const listRuns = (district: District, seeds: readonly number[]): SimulateOptions[] =>
  seeds.map((seed) => ({
    ...district,
    seed,
    apart: seed % 4 === 0,
    durationMs: MINUTES * 60_000,
    faults: 'heavy',
  }));

const runs = [
  ...listRuns(PAIRS, listSeeds(1, sized(1, 32))),
  ...listRuns(MIXED, listSeeds(101, sized(0, 18))),
  ...listRuns(FOUR, listSeeds(119, sized(0, 10))),
];

const commandOf = ({ seed, nodes, shared, apart }: SimulateOptions): string =>
  [
    `greenwave simulate --seed ${seed} --nodes ${nodes} --minutes ${MINUTES} --faults heavy`,
    typeof shared === 'number' ? `--sharers ${shared}` : '--shared',
    ...(apart ? ['--partitioned'] : []),
  ].join(' ');

const outcomes: Outcome[] = [];

describe.shuffle('no invariant is violated by', () => {
  test.each(runs.map((run) => [commandOf(run), run]))('%s', async (_, run) => {
    const outcome = await simulate(run);
    expect(outcome.violations).toEqual([]);
    outcomes.push(outcome);
  });
});

test('the simulations cover their hours of operation with greens, and with every kind of fault', () => {
  const sum = (of: (outcome: Outcome) => number) => sumOf(outcomes.map(of));
  expect(sum(({ intersectionHours }) => intersectionHours)).toBeGreaterThanOrEqual(HOURS);
  expect(sum(({ greens }) => greens)).toBeGreaterThan(60 * HOURS);
  for (const count of ['crashes', 'wipes', 'partitions', 'cuts', 'stalls', 'suspensions'] as const)
    expect(
      sum((outcome) => outcome[count]),
      count,
    ).toBeGreaterThan(HOURS);
  const faults = runs.flatMap((run) => generateFaults(run));
  const lost = faults.filter((fault) => fault.kind === 'crash' && fault.lost > 0);
  expect(lost.length, 'crashes that lose the last writes').toBeGreaterThan(HOURS);
  for (const kind of ['drift', 'slowDisk', 'leave', 'weather'])
    expect(faults.filter((fault) => fault.kind === kind).length, kind).toBeGreaterThan(HOURS);
});
