/**
 * Runs the `greenwave` commands of README.md on bundled inputs, and those commands of the pages on
 * preemption and priority that `examples.ci.test.ts` does not run.
 */
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { commands } from '../cli/all-commands.ts';
import { commandsOf, listTableCommands, splitWords } from '../docs/documented-lines.ts';
import { ROOT } from '../source-text.ts';
import { Sandbox } from './processes.ts';

/** `readme.ci.test.ts` runs these on its district. */
const NEED_DISTRICT = ['status', 'preempt'];
const LIMIT_MS = 150_000;
const options = { timeout: 2 * LIMIT_MS + 30_000 };

const nameOf = (line: string): string => splitWords(line)[0] ?? '';

const examples = commands.flatMap(({ documentation }) => documentation.examples);
const isExample = (line: string) => examples.some(({ run }) => run === `greenwave ${line}`);
/** `first-study.ci.test.ts` runs these. */
const tutorial = commandsOf('docs/start/first-study.md');
const readme = [
  ...listTableCommands('README.md').flatMap((line) => line.match(/(?<=^npx greenwave ).*/) ?? []),
  ...commandsOf('README.md'),
];
const lines = [
  ...readme.filter((line) => !NEED_DISTRICT.includes(nameOf(line)) && !tutorial.includes(line)),
  ...['docs/operate/preemption.md', 'docs/operate/priority.md']
    .flatMap(commandsOf)
    .filter((line) => !isExample(line)),
];

test('the documents contain each expected command', () => {
  expect(lines.map(nameOf)).toEqual(expect.arrayContaining(['new', 'simulate', 'retime']));
  const shared = readme.filter((line) => tutorial.includes(line));
  expect(shared.map(nameOf)).toEqual(['scenario', 'drive']);
});

describe('on the bundled files', () => {
  const sandbox = new Sandbox();
  beforeAll(() => {
    for (const folder of ['districts', 'examples'])
      cpSync(join(ROOT, folder), sandbox.path(folder), { recursive: true });
  });
  afterAll(() => sandbox.clear());

  test.for(lines)('greenwave %s succeeds', options, async (line) => {
    const name = nameOf(line);
    const run = sandbox.start(...splitWords(line));
    expect(await run.ended(LIMIT_MS), run.stderr).toBe(0);
    if (name === 'simulate') expect(run.stdout).toContain('no violations');
    if (!line.includes(' -o ')) return;
    // A reader may repeat a command, which then finds its own files.
    const again = sandbox.start(...splitWords(line));
    expect(await again.ended(LIMIT_MS), again.stderr).toBe(0);
  });
});
