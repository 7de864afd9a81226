/** Checks that the memory of long-running processes does not depend on how much they have done. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { commandTable } from '../../../protocol/district/log/log-commands.ts';
import type { Observer } from '../../../runtime/district/operator/observer.ts';
import { listCommands } from './commands.ts';
import { ServicedDistrict } from './district.ts';

const ROUNDS = 6;
const COMMANDS_PER_ROUND = 2_500;
/**
 * The samples at the end of a round span two compactions of the log. They are close together, so
 * that one follows a compaction, and few commands wait in the buffer of n1's live feed.
 */
const SAMPLES_PER_ROUND = 12;
const COMMANDS_PER_SAMPLE = 45;
/** After this round, the bounded histories are full. */
const BASELINE_ROUND = 4;
/** A replica's heap varies by about 4 MB between compactions. */
const GROWTH_MB_MAX = { n1: 3, n2: 3, x1: 0.5, x2: 0.5, watch: 6 };

/** `watch` retains its journal for longer than this test runs. A line takes about 470 bytes here. */
const MB_PER_JOURNAL_LINE = 500e-6;

let serial = 0;

const giveCommands = async (observer: Observer, total: number): Promise<void> => {
  for (let count = 0; count < total;) {
    const commands = listCommands(serial++);
    const results = await Promise.allSettled(commands.map((one) => observer.commit(one)));
    count += results.filter(({ status }) => status === 'fulfilled').length;
    expect(serial, 'too few commands are committed').toBeLessThan(5_000);
  }
};

/** A shared intersection commits its own commands only if a call or an override lasts for a while. */
const interruptSharedIntersection = async (observer: Observer): Promise<void> => {
  const committed: string[] = [];
  observer.onCommit(({ kind }) => committed.push(kind));
  const call = { id: 'engine', intersection: 'x2', group: 'NS', forS: 1 };
  // The intersection may have no lease yet that a call could end.
  const preempt = () => observer.commit({ kind: 'preempt.call', ...call }).then(() => committed);
  await expect.poll(preempt, { timeout: 120_000, interval: 3_000 }).toContain('right.release');
  await observer.commit({ kind: 'order.give', intersection: 'x2', order: 'flash' });
  await expect.poll(() => committed, { timeout: 120_000 }).toContain('right.rest');
  await observer.commit({ kind: 'order.end', intersection: 'x2' });
};

const maintain = async (district: ServicedDistrict, round: number): Promise<void> => {
  await district.run(`key add town.json --person p${round} --key-file admin.key`);
  await district.run(`key revoke p${round} town.json --key-file admin.key`);
  await district.elect();
  if (round % 2 === 1) return district.merge();
  await district.operate(interruptSharedIntersection);
  await district.changeTiming(2_000 + 100 * round);
  await district.changeIntersection(10 + round);
  await district.replaceBoard();
};

/** Returns the lowest heap of each process, because a log grows until it is compacted. */
const sampleHeapsMB = (district: ServicedDistrict) =>
  district.operate(async (observer) => {
    const lowest: Record<string, number> = {};
    await giveCommands(observer, COMMANDS_PER_ROUND - SAMPLES_PER_ROUND * COMMANDS_PER_SAMPLE);
    for (let sample = 0; sample < SAMPLES_PER_ROUND; sample += 1) {
      await giveCommands(observer, COMMANDS_PER_SAMPLE);
      const measure = async (name: string) => {
        const heapMB = (await district.measureHeapBytes(name)) / 1e6;
        lowest[name] = Math.min(heapMB, lowest[name] ?? heapMB);
      };
      await Promise.all(Object.keys(GROWTH_MB_MAX).map(measure));
    }
    return { ...lowest, lines: await district.countRetainedLines() } as Record<string, number>;
  });

test('after 15,000 commands with elections, merges and key changes, every heap is level', {
  tags: 'posix',
  timeout: 3_600_000,
}, async () => {
  const district = new ServicedDistrict();
  onTestFinished(() => {
    vi.unstubAllEnvs();
    return district.sandbox.clear();
  });
  vi.stubEnv('STATE_DIRECTORY', district.sandbox.path('state-operator'));
  await district.start();
  const heapsMB = [await sampleHeapsMB(district)];
  for (let round = 1; round < ROUNDS; round += 1) {
    await maintain(district, round);
    heapsMB.push(await sampleHeapsMB(district));
  }
  console.table(heapsMB);
  const growthOf = (name: string) =>
    (heapsMB.at(-1)?.[name] ?? Number.NaN) - (heapsMB[BASELINE_ROUND - 1]?.[name] ?? Number.NaN);
  for (const [name, limitMB] of Object.entries(GROWTH_MB_MAX)) {
    const journalMB = name === 'watch' ? MB_PER_JOURNAL_LINE * growthOf('lines') : 0;
    expect.soft(growthOf(name) - journalMB, name).toBeLessThan(limitMB);
  }
  // Only an upgrade begins the registers, and `merge` checks the outcome of its records.
  // A district has no replicated actor, and the files of this one never differ in their plans.
  // The leader adjusts a plan only after ten minutes, and each adjustment replaces the last.
  const seen = new Set(district.listCommittedKinds());
  const unseen = Object.keys(commandTable).filter((kind) => !seen.has(kind));
  const exempt = [
    'registers.begin',
    'merge.record',
    'actor.commit',
    'plans.report',
    'plan.adjust',
    'plan.assess',
  ];
  expect(unseen.filter((kind) => !exempt.includes(kind))).toEqual([]);
});
