/** Tests when a replica replaces its log by a snapshot (Ongaro's dissertation, section 5.1.2). */
import { expect, test } from 'vitest';
import { planCompaction } from '../../../../machines/cluster/consensus/compaction.ts';
import { only } from '../../machine-runner.ts';
import { runStep } from '../../table.ts';
import { elected, entry, formed, prepare, replica } from './replica-fixtures.ts';

test.each([
  { entryChars: 100, stateChars: 100, due: 256, retained: 128 },
  { entryChars: 100_000, stateChars: 100_000, due: 10, retained: 4 },
  { entryChars: 100, stateChars: 5_000_000, due: 2_000, retained: 1_000 },
  { entryChars: 50_000, stateChars: 5_000_000, due: 400, retained: 199 },
  { entryChars: 200_000, stateChars: 2_000_000, due: 40, retained: 19 },
])(
  'entries of $entryChars characters and a state of $stateChars get a snapshot after $due commits',
  ({ entryChars, stateChars, due, retained }) => {
    const entries = Array(2_000).fill(entry(1, 'x'.repeat(entryChars)));
    const log = { offset: 0, offsetTerm: 0, entries };
    const base = { index: 10, state: 'x'.repeat(stateChars) };
    expect(planCompaction(log, base, 10 + due - 1)).toBeUndefined();
    expect(planCompaction(log, base, 10 + due)).toBe(10 + due - retained);
  },
);

test('a follower whose disk is always behind the commit index still compacts its log', () => {
  const runner = replica({ steps: [formed, elected('a', 1)] });
  const emitted = runStep(runner, prepare('a', 1, [0, 0], Array(256).fill(entry(1)), 256));
  expect(only(emitted, 'storage.write').map(({ puts }) => puts[0]?.key)).toEqual([
    'log/000000000001',
    'base',
  ]);
});
