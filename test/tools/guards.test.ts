/** Tests the comparison of two revisions in `npm run bench`, without starting any process. */
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { checkGuard, formatGuards, GUARDS } from '../../tools/bench/guards.ts';
import { baselineRevision } from '../../tools/bench/revision.ts';
import { sampleAlternately } from '../../tools/bench/suite/run.ts';
import { removeFolder } from '../remove-folder.ts';

describe('a performance guard', () => {
  test.each([
    ['failover', 2000, 2001],
    ['idleCpu', 1500, 1501],
    ['memory', 1300, 1301],
    ['up', 1500, 1501],
    ['memoryCommits', 1500, 1501],
    ['diskCommits', 1500, 1501],
  ] as const)('%s passes at %d and fails at %d against a baseline of 1000', (name, good, bad) => {
    const check = (median: number) =>
      checkGuard(GUARDS[name], { current: [0, median, 1e6], baseline: [1000] }).hasPassed;
    expect([check(good), check(bad)]).toEqual([true, false]);
  });

  test.each(Object.values(GUARDS))('$label fails without samples', (guard) => {
    expect(checkGuard(guard, { current: [], baseline: [1] }).hasPassed).toBe(false);
  });

  test('is printed with its ratio, limit and result', () => {
    const text = formatGuards([
      checkGuard(GUARDS.failover, { current: [60], baseline: [40] }),
      checkGuard(GUARDS.up, { current: [4800], baseline: [3000] }),
    ]);
    expect(text).toMatch(/failover time +│ 1\.50 × +│ at most 2 × +│ pass/);
    expect(text).toMatch(/leader +│ 1\.60 × +│ at most 1\.5 × +│ FAIL/);
  });
});

describe('a baseline directory', () => {
  const createCheckout = (files: readonly string[]): string => {
    const directory = mkdtempSync(join(tmpdir(), 'greenwave-checkout-'));
    onTestFinished(() => removeFolder(directory));
    for (const file of files) {
      mkdirSync(dirname(join(directory, file)), { recursive: true });
      writeFileSync(join(directory, file), '');
    }
    return directory;
  };

  test('supplies its own library and benchmark node', () => {
    const directory = createCheckout(['dist/index.js']);
    expect(baselineRevision(directory)).toMatchObject({
      library: join(directory, 'dist/index.js'),
      benchNode: join(directory, 'tools/bench/bench-node.ts'),
      actorMember: join(directory, 'tools/bench/actor-member.ts'),
    });
  });

  test('is rejected if it has not been built', () => {
    expect(() => baselineRevision(createCheckout(['index.ts']))).toThrow('not a built checkout');
  });
});

test('systems are sampled alternately', async () => {
  let sequence = 0;
  const samples = await sampleAlternately([{ name: 'a' }, { name: 'b' }], 2, async () => {
    sequence += 1;
    return sequence;
  });
  expect(Object.fromEntries(samples)).toEqual({ a: [1, 3], b: [2, 4] });
});
