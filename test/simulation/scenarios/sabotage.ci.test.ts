/**
 * Deliberate faults that the simulation must detect. The machines are modified as in
 * `model-checker/sabotage.ci.test.ts`, but run in complete nodes on a virtual clock.
 * These faults need more time or more terms than a model covers.
 */
import { expect, test } from 'vitest';
import type * as Cities from '../../../simulation/district/simulation.ts';
import type * as Simulate from '../../../simulation/scenarios/run-seed.ts';
import type { SimulateOptions } from '../../../simulation/scenarios/simulate-options.ts';
import type * as Loads from '../../../simulation/scenarios/workload.ts';
import { listSeeds, sized } from '../../size.ts';
import { type Copy, copyOf, original } from '../model-checker/sabotaged-copy.ts';

/**
 * Returns the number of leaders that three nodes have elected after one follower was isolated for a
 * while and then rejoined.
 */
const leadersAfterReturn = async ({ load }: Copy): Promise<number> => {
  const { createSimulation } = (await load('simulation/district/simulation.ts')) as typeof Cities;
  const { leaderOf } = (await load('simulation/scenarios/workload.ts')) as typeof Loads;
  const city = createSimulation({ seed: 7, district: 3 });
  city.start();
  await city.run(10_500);
  const follower = city.ids.find((id) => id !== leaderOf(city)) as string;
  city.partition([[follower]]);
  await city.run(18_000);
  city.heal();
  await city.run(25_000);
  expect(city.violations).toEqual([]);
  return [...city.invariants.groups.values()].reduce((sum, { leaders }) => sum + leaders.size, 0);
};

test('without a pre-vote, an isolated node that rejoins deposes the leader', async () => {
  const noPreVote = {
    file: 'machines/cluster/consensus/election.ts',
    replace: "target: '#election.prospective',",
    by: "target: '#election.candidate',",
  };
  expect(await leadersAfterReturn(original)).toBe(1);
  expect(await leadersAfterReturn(copyOf(noPreVote))).toBeGreaterThan(1);
});

/**
 * Tries seeds until one run violates an invariant, and returns the invariants violated in that run.
 */
const violatedBySeeds = async (
  { load }: Copy,
  options: Partial<SimulateOptions> = {},
  seeds = [1, 2, 3],
): Promise<string[]> => {
  const { simulate } = (await load('simulation/scenarios/run-seed.ts')) as typeof Simulate;
  for (const seed of seeds) {
    const run = { seed, nodes: 5, durationMs: 60_000, faults: 'heavy' as const, ...options };
    const { violations } = await simulate(run);
    if (violations.length > 0) return violations.map(({ invariant }) => invariant);
  }
  return [];
};

test('seeded runs detect an acknowledgement that is sent before the entry is persisted', async () => {
  const tooEarly = {
    file: 'machines/cluster/consensus/replica-follower.ts',
    replace: 'index: Math.min(durable, matched) }',
    by: 'index: matched + 0 * durable }',
  };
  expect(await violatedBySeeds(original, {}, listSeeds(1, sized(1, 3)))).toEqual([]);
  expect(await violatedBySeeds(copyOf(tooEarly))).toEqual(['acknowledged is durable']);
});

test('a voter in a busy loop of election timers is detected quickly', async () => {
  const noStore = {
    file: 'machines/cluster/consensus/quorum.ts',
    replace: 'if (position < 0 || !isVoter(self)) return candidates.length + 1;',
    by: 'if (position < 0) return candidates.length + 1;',
  };
  const lose = async ({ load }: Copy) => {
    const { createSimulation } = (await load('simulation/district/simulation.ts')) as typeof Cities;
    const { leaderOf } = (await load('simulation/scenarios/workload.ts')) as typeof Loads;
    const city = createSimulation({ seed: 8, district: 3 });
    city.start();
    await city.run(10_000);
    const [lost = '', gone = ''] = city.ids.filter((id) => id !== leaderOf(city));
    // The node that lost its disk cannot become a voter with its new store, so the leader loses its
    // majority and steps down. The node still tries to start an election, because its id is in the
    // voter list.
    city.kill(gone);
    city.kill(lost);
    city.restart(lost, { wipe: true });
    await city.run(30_000);
    return city;
  };
  expect((await lose(original)).violations).toEqual([]);
  const { violations, counts } = await lose(copyOf(noStore));
  expect(violations[0]?.invariant).toBe('nodes come to rest');
  expect(counts.events).toBeLessThan(20_000);
});

test.each([
  [
    'refused is final',
    'a command that timed out is reported as refused',
    {
      file: 'actors/district/node/command-submitter.ts',
      replace: 'open.size > 0',
      by: 'open.size < 0',
    },
  ],
  [
    'orders last',
    'a duration is derived from the time of day',
    {
      file: 'machines/district/orders/countdowns.ts',
      replace: 'forMs ?? untilMs - now.wallMs',
      by: 'untilMs - now.wallMs',
    },
  ],
])('the simulation violates "%s" if %s', async (invariant, _, sabotage) => {
  const options = { orders: true, durationMs: 600_000 };
  expect(await violatedBySeeds(copyOf(sabotage), options)).toContain(invariant);
});
