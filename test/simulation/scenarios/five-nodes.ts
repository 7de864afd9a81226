/** The cluster with which the scenarios of the golden journals begin and end. */
import { expect } from 'vitest';
import type { Replica } from '../../../machines/district/state-machine.ts';
import { createSimulation, type Simulation } from '../../../simulation/district/simulation.ts';
import { findConvergenceProblem, progressOf } from '../../../simulation/scenarios/convergence.ts';
import { leaderOf, proposePlans } from '../../../simulation/scenarios/workload.ts';
import { GoldenJournal } from './golden-journal.ts';

/** Time by which five nodes have bootstrapped a cluster and converged. */
export const SETTLED_MS = 10_500;

interface Fixture {
  readonly city: Simulation;
  readonly golden: GoldenJournal;
  readonly leader: string;
  readonly others: readonly string[];
}

/** Runs five nodes until they have converged. The golden journal starts at that time. */
export const startFiveNodes = async (seed: number, loadMs = 1_000): Promise<Fixture> => {
  const golden = new GoldenJournal(SETTLED_MS);
  const city = createSimulation({ seed, district: 5, journal: golden.add });
  city.start();
  proposePlans(city, loadMs);
  await city.run(SETTLED_MS);
  expect(findConvergenceProblem(city)).toBeUndefined();
  const leader = leaderOf(city) as string;
  return { city, golden, leader, others: city.ids.filter((id) => id !== leader) };
};

/** Asserts that the cluster converges again and commits a new entry by `untilMs`. */
export const expectSettled = async (city: Simulation, untilMs: number) => {
  const since = progressOf(city);
  await city.run(untilMs);
  expect(findConvergenceProblem(city, since)).toBeUndefined();
  expect(city.violations).toEqual([]);
};

export const replicaOf = (city: Simulation, id: string) =>
  city.node(id).observed.replica() as Replica;
