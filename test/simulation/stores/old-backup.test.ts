/**
 * Stores are put back from an old backup, and a node still has what is lost with them. Both sides say
 * so, and the city goes on.
 *
 * @module-tag long
 */
import { expect, test } from 'vitest';
import { logKey } from '../../../machines/consensus/log.ts';
import type { JournalLine } from '../../../protocol/journal/journal.ts';
import { type City, createCity } from '../../../simulation/district/city.ts';
import { leaderOf, proposePlans } from '../../../simulation/scenarios/workload.ts';

/** Lets time pass although the invariants notice the loss. */
const runOn = async (city: City, ms: number): Promise<void> => {
  const untilMs = city.now() + ms;
  do {
    city.violations.splice(0);
    await city.run(untilMs);
  } while (city.violations.length > 0 && city.now() < untilMs - 1);
};

/** Puts a disk back to where its log ended with `index`. */
const putBack = (city: City, id: string, index: number): void => {
  const { disk } = city.place(id);
  const lost = Array.from({ length: disk.lastIndex() - index }, (_, k) => logKey(index + 1 + k));
  disk.lie(['vote', ...lost]);
};

const commitOf = (city: City, id: string) => city.place(id).observed.replica()?.commit as number;

/** A city whose journal shows what its nodes report of lost entries. */
const begin = async (seed: number, nodes: number) => {
  const lines: JournalLine[] = [];
  const city = createCity({ seed, district: nodes, journal: (line) => lines.push(line) });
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

/** What both nodes say when a leader lacks what `node` has committed. */
const lost = (leader: string, node: string, index: number) =>
  [leader, node]
    .sort()
    .map((one) =>
      expect.stringContaining(
        `${one}: ${leader} it leads without entries up to ${index}, which ${node} knows`,
      ),
    );

/** The leader commits more and more. */
const expectProgress = async (city: City): Promise<void> => {
  const leader = leaderOf(city) as string;
  const before = commitOf(city, leader);
  await runOn(city, 10_000);
  expect(commitOf(city, leader)).toBeGreaterThan(before);
};

test.each(SEEDS)('the only voter returns with an old store: seed %d', async (seed) => {
  const { city, reports } = await begin(seed, 2);
  city.kill('n1');
  await runOn(city, 5_000);
  const last = commitOf(city, 'n2');
  putBack(city, 'n1', 4);
  expect(reports()).toEqual([]);
  city.restart('n1');
  await runOn(city, 10_000);
  expect(reports().sort()).toEqual(lost('n1', 'n2', last));
  await expectProgress(city);
});

test.each(SEEDS)('a majority returns with old stores: seed %d', async (seed) => {
  const { city, reports } = await begin(seed, 3);
  const [cutOff, ...others] = city.ids as [string, string, string];
  const last = commitOf(city, cutOff);
  city.partition([[cutOff]]);
  for (const id of others) city.kill(id);
  await runOn(city, 100);
  for (const id of others) putBack(city, id, 5);
  for (const id of others) city.restart(id);
  await runOn(city, 5_000);
  expect(reports()).toEqual([]);
  const leader = leaderOf(city) as string;
  city.heal();
  await runOn(city, 5_000);
  expect(reports().sort()).toEqual(lost(leader, cutOff, last));
  await expectProgress(city);
});
