/**
 * Tests a leader failure while the log entry that removes a voter has been replicated only to that
 * voter.
 */
import { expect, test } from 'vitest';
import { votersOf } from '../../../machines/cluster/consensus/replica-state.ts';
import type { Replica } from '../../../machines/district/state-machine.ts';
import { createSimulation, type Simulation } from '../../../simulation/district/simulation.ts';
import { findConvergenceProblem } from '../../../simulation/scenarios/convergence.ts';
import { leaderOf } from '../../../simulation/scenarios/workload.ts';

const replicaOf = (city: Simulation, id: string) =>
  city.node(id).getSnapshot('replica')?.context as Replica;
const votersAt = (city: Simulation, id: string) =>
  votersOf(replicaOf(city, id)).voters.map(({ node }) => node);

/** Advances virtual time until the condition holds. */
const until = async (city: Simulation, is: () => boolean) => {
  for (const endMs = city.now() + 30_000; !is() && city.now() < endMs;) {
    await city.run(city.now() + 10);
  }
  expect(is()).toBe(true);
};

test('a removed voter becomes leader if no other node has the entry that removes it', async () => {
  const city = createSimulation({ seed: 1, district: 4 });
  const leader = () => leaderOf(city) ?? '';
  city.start();
  await until(city, () => leader() !== '');
  await city.run(city.now() + 5_000);
  const led = leader();
  // One of the three voters is down for a while, so a fourth node is promoted to voter.
  const dead = votersAt(city, led).find((id) => id !== led) ?? '';
  city.kill(dead, { silent: true });
  await until(city, () => votersAt(city, led).length === 4);
  await city.run(city.now() + 1_000);
  const four = votersAt(city, led);
  const out = four.findLast((id) => id !== led) ?? '';
  // The failed voter restarts, so there is one voter too many. The leader's voter change is
  // replicated only to the voter that it removes.
  const others = four.filter((id) => id !== led && id !== out);
  for (const id of others) city.cut(led, id);
  city.restart(dead);
  await until(city, () => votersAt(city, out).length === 3);
  city.kill(led);
  city.restart(led, { wipe: true });
  for (const id of others) city.mend(led, id);
  await until(city, () => leader() === out);
  await city.run(city.now() + 30_000);
  expect(city.violations).toEqual([]);
  expect(findConvergenceProblem(city)).toBe(undefined);
});
