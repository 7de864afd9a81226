/**
 * Checks that the generated tests are up to date and cover the whole statechart of every machine.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { generatePaths } from '../../../../library/generate.ts';
import { builtInMachineSource } from '../../../../xstate-tools/test-generator/command/machine-modules.ts';
import { allMachines } from '../../../../xstate-tools/test-generator/event-domains/all-machines.ts';
import { sourceOf } from '../../../../xstate-tools/test-generator/test-source.ts';
import { ROOT } from '../../../source-text.ts';

const FOLDER = 'test/generated';
const read = (path: string) => readFileSync(join(ROOT, path), 'utf8');

describe.each(allMachines)('the machine $name', (subject) => {
  let generated: ReturnType<typeof generatePaths>;
  beforeAll(() => {
    generated = generatePaths(subject.name, subject.machine, subject.eventDomain);
  });

  test('has generated tests that are up to date (npm run generate)', () => {
    const text = sourceOf(generated.suite, builtInMachineSource(subject, FOLDER));
    expect(read(`${FOLDER}/${subject.name}.test.ts`) === text).toBe(true);
  });

  test('has every state, transition and guard outcome covered or explained as unreachable', () => {
    const { coverage } = generated;
    expect(coverage.uncovered.filter(({ reason }) => reason === undefined)).toEqual([]);
    expect(coverage.needless).toEqual([]);
  });

  test('has the same coverage in the data file of the web UI (npm run generate)', () => {
    const published = JSON.parse(read('visualizer/views/statecharts/coverage.json')) as {
      machine: string;
    }[];
    const { machine, uncovered } = generated.coverage;
    expect(published.find((one) => one.machine === machine)).toEqual({
      machine,
      uncovered,
      counts: generated.suite.counts,
    });
  });
});

test('the example table in test/README.md is taken from a generated test', () => {
  const [, shown = 'nothing'] = /```ts\n(given[\s\S]*?)```/.exec(read('test/README.md')) ?? [];
  expect(read(`${FOLDER}/lease.test.ts`)).toContain(shown);
});

test('every generated test belongs to a machine', () => {
  const files = readdirSync(join(ROOT, FOLDER)).filter((name) => name.endsWith('.test.ts'));
  expect(files.sort()).toEqual(allMachines.map(({ name }) => `${name}.test.ts`).sort());
});
