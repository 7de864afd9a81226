/**
 * Tests stores that are restored from an old backup while another node still has the lost entries.
 * Both the leader and that node report the loss, and the leader keeps committing.
 */
import { expect, test } from 'vitest';
import { logKey } from '../../../machines/cluster/consensus/log.ts';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import { createSimulation, type Simulation } from '../../../simulation/district/simulation.ts';
import { leaderOf, proposePlans } from '../../../simulation/scenarios/workload.ts';

/**
 * Advances virtual time, ignoring the invariant violations that are caused by the lost log entries.
 */
const runDespiteViolations = async (city: Simulation, ms: number): Promise<void> => {
  const untilMs = city.now() + ms;
  do {
    city.violations.splice(0);
    await city.run(untilMs);
  } while (city.violations.length > 0 && city.now() < untilMs - 1);
};

/** Reverts a disk to the state in which its log ended at `index`. */
const restoreBackup = (city: Simulation, id: string, index: number): void => {
  const { disk } = city.node(id);
  const lost = Array.from({ length: disk.lastIndex() - index }, (_, k) => logKey(index + 1 + k));
  disk.lie(['vote', ...lost]);
};

const commitOf = (city: Simulation, id: string) =>
  city.node(id).observed.replica()?.commit as number;

/**
 * Starts a simulation. The returned function `reports` lists the journal lines in which nodes
 * report lost log entries.
 */
const setUp = async (seed: number, nodes: number) => {
  const lines: JournalLine[] = [];
  const city = createSimulation({ seed, district: nodes, journal: (line) => lines.push(line) });
  city.start();
  proposePlans(city, 2_000);
  await city.run(30_000);
  const reports = () =>
    lines.flatMap((line) =>
      line.kind === 'refused' && /old backup/.test(line.reason)
        ? [`${line.node}: ${line.peer} ${line.reason}`]
        : [],
    );
  return { city, reports };
};

const SEEDS = [1, 2, 3];

/**
 * Returns matchers for the errors that the leader and `node` report when the leader lacks log
 * entries that `node` has committed.
 */
const lost = (leader: string, node: string, index: number) =>
  [leader, node]
    .sort()
    .map((one) =>
      expect.stringContaining(
        `${one}: ${leader} the leader lacks entries up to index ${index} that ${node} has committed`,
      ),
    );

/** Asserts that the leader keeps committing entries. */
const expectProgress = async (city: Simulation): Promise<void> => {
  const leader = leaderOf(city) as string;
  const before = commitOf(city, leader);
  await runDespiteViolations(city, 10_000);
  expect(commitOf(city, leader)).toBeGreaterThan(before);
};

test.each(SEEDS)(
  'lost entries are reported when the only voter restarts with an old store: seed %d',
  async (seed) => {
    const { city, reports } = await setUp(seed, 2);
    city.kill('n1');
    await runDespiteViolations(city, 5_000);
    const last = commitOf(city, 'n2');
    restoreBackup(city, 'n1', 4);
    expect(reports()).toEqual([]);
    city.restart('n1');
    await runDespiteViolations(city, 10_000);
    // The learner reports the loss again if the leader rejoins its view before the merge.
    expect([...new Set(reports())].sort()).toEqual(lost('n1', 'n2', last));
    await expectProgress(city);
  },
);

test.each(SEEDS)(
  'lost entries are reported when a majority restarts with old stores: seed %d',
  async (seed) => {
    const { city, reports } = await setUp(seed, 3);
    const [cutOff, ...others] = city.ids as [string, string, string];
    const last = commitOf(city, cutOff);
    city.partition([[cutOff]]);
    for (const id of others) city.kill(id);
    await runDespiteViolations(city, 100);
    for (const id of others) restoreBackup(city, id, 5);
    for (const id of others) city.restart(id);
    await runDespiteViolations(city, 5_000);
    expect(reports()).toEqual([]);
    const leader = leaderOf(city) as string;
    city.heal();
    await runDespiteViolations(city, 5_000);
    expect(reports().sort()).toEqual(lost(leader, cutOff, last));
    await expectProgress(city);
  },
);
