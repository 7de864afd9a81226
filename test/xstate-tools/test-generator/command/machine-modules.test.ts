/**
 * Tests that machines are found in user-supplied modules, and that tests are generated for them.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { generatePaths } from '../../../../library/generate.ts';
import { listMachines } from '../../../../xstate-tools/test-generator/command/machine-modules.ts';
import { generateForModules } from '../../../../xstate-tools/test-generator/command/user-modules.ts';
import { retold } from '../../../../xstate-tools/test-generator/table.ts';
import { sourceOf } from '../../../../xstate-tools/test-generator/test-source.ts';
import { ROOT } from '../../../source-text.ts';

const page = readFileSync(join(ROOT, 'docs/reference/xstate.md'), 'utf8');
const BARRIER = join(ROOT, 'examples/barrier.js');

describe('the example of docs/reference/xstate.md', () => {
  test('is fully covered, and yields the tests that the page shows, which pass', async () => {
    const [origin] = listMachines(await import(BARRIER), {
      path: BARRIER,
      output: join(ROOT, 'examples'),
    });
    if (!origin) throw new Error('there is no machine');
    const { name, machine, eventDomain } = origin.subject;
    const { suite, coverage } = generatePaths(name, machine, eventDomain);
    expect(coverage.uncovered).toEqual([]);
    for (const one of suite.situations) {
      expect(retold(machine, suite.words, one)).toBe(one.table);
    }
    const text = sourceOf(suite, origin);
    expect(text).toContain("import { barrierMachine } from './barrier.js';");
    expect(text).toContain("from 'greenwave/generate';");
    const [, shown = 'nothing'] = /```ts\n(given\([\s\S]*?)```/.exec(page) ?? [];
    expect(text.slice(-shown.length)).toBe(shown);
  });
});

test('a missing module is reported by its path', async () => {
  await expect(
    generateForModules(['./nothing.js'], { output: '.', report: () => {} }),
  ).rejects.toThrow(/nothing\.js: no such file/);
});

test('a module without a machine is rejected with advice on what to export', () => {
  expect(() => listMachines({ limit: 3 }, { path: 'limit.js', output: '.' })).toThrow(
    /exports no machine/,
  );
});
