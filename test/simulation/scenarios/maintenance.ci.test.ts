/**
 * Runs seeds with maintenance faults, and shows that each invariant of maintenance detects a fault
 * in a copy of the real machines.
 */
import { expect, test } from 'vitest';
import { createDistrict } from '../../../simulation/district/generated-district.ts';
import type * as Simulations from '../../../simulation/district/simulation.ts';
import { installBoard, submitAsOperator } from '../../../simulation/scenarios/maintenance.ts';
import { generateFaults, simulate } from '../../../simulation/scenarios/run-seed.ts';
import { type Copy, copyOf, original } from '../model-checker/sabotaged-copy.ts';
import { stateOf } from './merges.ts';

const runs = [3, 4, 5].map(
  (nodes) =>
    ({ seed: nodes, nodes, durationMs: 180_000, faults: 'light', maintenance: true }) as const,
);

test.each(runs)('maintenance of $nodes nodes violates no invariant', async (options) => {
  expect((await simulate(options)).violations).toEqual([]);
});

test.each([
  ['a retired voter keeps its vote while another has lost its store unnoticed', 410_057, 4],
  ['a new board keeps waiting for a district whose only reachable node is wiped', 420_163, 5],
  ['the log of another new board does not approve a contradicted file', 423_000, 5],
])('%s', async (_, seed, nodes) => {
  const options = { seed, nodes, durationMs: 60_000, faults: 'heavy' } as const;
  expect((await simulate({ ...options, maintenance: true })).violations).toEqual([]);
});

test('a board is not emptied again while the lost store of its predecessor still has a vote', async () => {
  const options = { seed: 900_008, nodes: 3, durationMs: 210_000, faults: 'heavy' } as const;
  expect((await simulate({ ...options, maintenance: true })).violations).toEqual([]);
});

test('these runs have every kind of maintenance', () => {
  expect(runs.flatMap(generateFaults).map(({ kind }) => kind)).toEqual(
    expect.arrayContaining(['leave', 'replace', 'change', 'retire', 'block', 'latency']),
  );
});

/**
 * Stops a node, and replaces it by a board with a wrong file that cannot fetch the log at first.
 * Then another such board boots apart, gets a dark order, moves to the district
 * and is cut off again at once. Finally the order ends. Returns the first invariant that is violated.
 */
const maintain = async ({ load }: Copy) => {
  const { createSimulation } = (await load(
    'simulation/district/simulation.ts',
  )) as typeof Simulations;
  const city = createSimulation({ seed: 47, district: createDistrict(3) });
  const wait = (ms: number) => city.run(city.now() + ms);
  city.start();
  await wait(10_000);
  submitAsOperator(city, 'n2', { kind: 'order.give', intersection: 'x2', order: 'fixed' });
  await wait(1_000);
  city.stop('n3');
  await wait(6_000);
  for (const peer of ['n1', 'n2']) city.block(peer, 'n3', 'tcp');
  installBoard(city, { node: 'n3', file: 'wrong', isApart: false });
  await wait(15_000);
  city.heal();
  await wait(12_000);
  const connect = installBoard(city, { node: 'n1', file: 'wrong', isApart: true });
  await wait(10_000);
  submitAsOperator(city, 'n1', { kind: 'order.give', intersection: 'x1', order: 'dark' });
  await wait(1_000);
  connect();
  for (let k = 0; k < 2_000 && city.counts.yields === 0; k += 1) await wait(10);
  city.partition([['n1']]);
  city.invariants.maintenance.checkFinalState(stateOf(city, 'n2'));
  await wait(45_000);
  city.heal();
  submitAsOperator(city, 'n2', { kind: 'order.end', intersection: 'x1' });
  await wait(20_000);
  return city.violations[0]?.invariant;
};

test('the unchanged machines pass the scenario of the planted faults', async () => {
  expect(await maintain(original)).toBeUndefined();
});

test.each([
  {
    fault: 'a state transfer omits the orders',
    invariant: 'commands survive',
    file: 'machines/district/merge/transfer/part-entry.ts',
    replace: 'added.filter(isTrusted)',
    by: 'added.filter(isFile)',
  },
  {
    fault: 'a node forgets its orders when it moves',
    invariant: 'orders survive merges',
    file: 'machines/district/merge/merge-setup.ts',
    replace: '{ ...own, index, term }',
    by: '{ ...own, orders: [], index, term }',
  },
  {
    fault: 'a node always runs its file',
    invariant: 'boards are checked',
    file: 'machines/district/description/description-choice.ts',
    replace: '? file : agreed',
    by: '? file : file',
  },
  {
    fault: 'a connected board does not wait for the log',
    invariant: 'boards are checked',
    file: 'machines/district/description/startup-setup.ts',
    replace: "context.storeStatus !== 'verified' && hasContact(context)",
    by: 'false',
  },
  {
    fault: 'an admission drops the other members',
    invariant: 'the roster is kept',
    file: 'machines/cluster/commands/roster.ts',
    replace: 'node !== member.node)',
    by: 'node !== member.node && !state.merges)',
  },
])('$invariant is violated if $fault', async ({ invariant, ...sabotage }) => {
  const copy = copyOf(sabotage);
  expect(await maintain(copy)).toBe(invariant);
});
