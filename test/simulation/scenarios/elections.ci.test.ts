/** Tests difficult elections: split votes, and nodes that can only send or only receive. */
import { expect, test } from 'vitest';
import type { Context as Election } from '../../../machines/cluster/consensus/election.ts';
import { lan } from '../../../protocol/cluster/timing.ts';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import { createSimulation, type Simulation } from '../../../simulation/district/simulation.ts';
import {
  findConvergenceProblem,
  highestCommitIndex,
  progressOf,
} from '../../../simulation/scenarios/convergence.ts';
import { leaderOf, proposePlans } from '../../../simulation/scenarios/workload.ts';
import { GoldenJournal } from './golden-journal.ts';

const SETTLED_MS = 10_500;
const { electionTimeoutMs, placeSpacingMs } = lan();

const electionOf = (city: Simulation, id: string) =>
  city.node(id).getSnapshot('election')?.context as Election;

/**
 * Starts five nodes and runs them until they have converged. `journal` is called synchronously, so
 * it can inject faults in reaction to a line.
 */
const startConverged = async (seed: number, journal: (line: JournalLine) => void) => {
  const city = createSimulation({ seed, district: 5, journal });
  city.start();
  proposePlans(city, 1_000);
  await city.run(SETTLED_MS);
  expect(findConvergenceProblem(city)).toBeUndefined();
  const leader = leaderOf(city) as string;
  // The followers, in the order in which they start an election after losing the leader.
  const [first, second, ...rest] = city.ids.filter((id) => id !== leader);
  return { city, leader, first: first as string, second: second as string, rest };
};

const isState = (line: JournalLine, node: string, value: unknown) =>
  line.kind === 'state' &&
  line.node === node &&
  line.machine === 'election' &&
  JSON.stringify(line.value) === JSON.stringify(value);

test('after two candidates split the vote, staggered timeouts elect a leader in a later term', async () => {
  const golden = new GoldenJournal(SETTLED_MS, { hasPolls: true });
  const votes: string[] = [];
  let act = (_: JournalLine) => {};
  const { city, leader, first, second, rest } = await startConverged(41, (line) => {
    golden.add(line);
    act(line);
  });
  const [third, fourth] = rest as [string, string];
  act = (line) => {
    // The first candidate is stalled until the second also requests votes. Each candidate can reach
    // only one of the other nodes.
    if (isState(line, first, { candidate: 'writing' }) && votes.length === 0) {
      votes.push(first);
      city.stall(first, placeSpacingMs + 20);
      city.cut(first, fourth);
    }
    if (isState(line, second, { candidate: 'writing' }) && votes.length === 1) {
      votes.push(second);
      city.cut(second, third);
    }
  };
  const before = electionOf(city, first).term;
  city.cut(first, second);
  city.cut(second, first);
  city.kill(leader);
  await city.run(SETTLED_MS + 2 * placeSpacingMs + 50);
  expect(votes).toEqual([first, second]);
  const votesFor = (candidate: string) =>
    city.running().filter((id) => {
      const { term, votedFor } = electionOf(city, id);
      return term === before + 1 && votedFor === candidate;
    });
  expect(votesFor(first)).toEqual([first, third]);
  expect(votesFor(second)).toEqual([second, fourth]);
  expect(leaderOf(city)).toBeUndefined();
  city.heal();
  const since = progressOf(city);
  await city.run(SETTLED_MS + electionTimeoutMs);
  const next = leaderOf(city) as string;
  expect(next).toBeDefined();
  expect(electionOf(city, next).term).toBeGreaterThan(before + 1);
  city.restart(leader);
  await city.run(SETTLED_MS + 20_000);
  expect(findConvergenceProblem(city, since)).toBeUndefined();
  expect(city.violations).toEqual([]);
  golden.expectGolden('split-vote', 'Two candidates of one term get two votes each');
});

test('a first candidate that can send but not receive does not delay the election', async () => {
  const { city, leader, first } = await startConverged(42, () => {});
  const { term } = electionOf(city, first);
  for (const id of city.ids) if (id !== first) city.cut(id, first);
  city.kill(leader);
  await city.run(SETTLED_MS + electionTimeoutMs);
  const next = leaderOf(city);
  expect(next).toBeDefined();
  expect([leader, first]).not.toContain(next);
  // The first candidate's repeated pre-vote requests have no effect, and the term does not
  // increase.
  await city.run(SETTLED_MS + 15_000);
  expect(leaderOf(city)).toBe(next);
  for (const id of city.running()) {
    expect(electionOf(city, id).term).toBeLessThanOrEqual(term + 1);
  }
  const since = progressOf(city);
  city.heal();
  city.restart(leader);
  await city.run(SETTLED_MS + 35_000);
  expect(findConvergenceProblem(city, since)).toBeUndefined();
  expect(leaderOf(city)).toBe(next);
  expect(city.violations).toEqual([]);
});

test('a first candidate that can receive but not send does not delay the election', async () => {
  const { city, leader, first } = await startConverged(43, () => {});
  for (const id of city.ids) if (id !== first) city.cut(first, id);
  city.kill(leader);
  await city.run(SETTLED_MS + electionTimeoutMs);
  expect([undefined, leader, first]).not.toContain(leaderOf(city));
  expect(city.violations).toEqual([]);
});

test('a leader that is stopped under load transfers leadership in one vote and loses no entry', async () => {
  const { city, leader } = await startConverged(44, () => {});
  proposePlans(city, 30);
  await city.run(SETTLED_MS + 1_000);
  const before = highestCommitIndex(city);
  city.stop(leader);
  await city.run(SETTLED_MS + 1_000 + 200);
  const next = leaderOf(city) as string;
  expect(next).not.toBe(leader);
  expect(next).toBeDefined();
  expect(highestCommitIndex(city)).toBeGreaterThan(before);
  expect(city.violations).toEqual([]);
});
