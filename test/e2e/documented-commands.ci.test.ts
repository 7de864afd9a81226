/**
 * Runs the `greenwave` commands of README.md on bundled inputs, and those commands of
 * docs/operate/traffic-control.md that `examples.sweep.test.ts` does not run.
 */
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { auditRetiming } from '../../tools/synchro/retiming-audit.ts';
import { commands } from '../cli/all-commands.ts';
import { blocksOf } from '../docs/blocks.ts';
import { isInstalled } from '../simulation/traffic/small-town.ts';
import { ROOT } from '../source-text.ts';
import { Sandbox } from './processes.ts';

/** `readme.ci.test.ts` runs these on its district. */
const NEED_DISTRICT = ['status', 'preempt'];
const NEED_SUMO = ['scenario', 'drive', 'bench-traffic'];
/** The printed command simulates ten hours in all. */
const SHORT_DRIVE = ['--until', '200', '--seeds', '1..2'];
const LIMIT_MS = 150_000;
const options = { timeout: LIMIT_MS + 30_000 };

/** Returns the commands in a document, without the program name and comments. */
const commandsOf = (page: string): string[] =>
  blocksOf(page, '\\w*').flatMap((block) =>
    [...block.matchAll(/^(?:npx )?greenwave (.*?)(?: *#.*)?$/gm)].map(([, line = '']) => line),
  );
const splitWords = (line: string): string[] =>
  [...line.matchAll(/"([^"]*)"|\S+/g)].map(([word, quoted]) => quoted ?? word);
const nameOf = (line: string): string => splitWords(line)[0] ?? '';

const examples = commands.flatMap(({ documentation }) => documentation.examples);
const isExample = (line: string) => examples.some(({ run }) => run === `greenwave ${line}`);
const lines = [
  ...commandsOf('README.md').filter((line) => !NEED_DISTRICT.includes(nameOf(line))),
  ...commandsOf('docs/operate/traffic-control.md').filter((line) => !isExample(line)),
];

test('the documents contain each expected command', () => {
  const expected = ['retime', 'scenario', 'drive', 'new', 'simulate'];
  expect(lines.map(nameOf)).toEqual(expect.arrayContaining(expected));
});

describe('on the bundled files', () => {
  const sandbox = new Sandbox();
  beforeAll(() => {
    for (const folder of ['districts', 'examples'])
      cpSync(join(ROOT, folder), sandbox.path(folder), { recursive: true });
  });
  afterAll(() => sandbox.clear());
  const read = (file: string) => readFileSync(sandbox.path(file), 'utf8');

  test.for(lines)('greenwave %s succeeds', options, async (line, { skip }) => {
    const name = nameOf(line);
    skip(NEED_SUMO.includes(name) && !isInstalled, 'SUMO is not installed');
    const run = sandbox.start(...splitWords(line), ...(name === 'drive' ? SHORT_DRIVE : []));
    expect(await run.ended(LIMIT_MS), run.stderr).toBe(0);
    if (name === 'simulate') expect(run.stdout).toContain('no violations');
  });

  test('the retimed corridor passes the audit', () => {
    const audit = auditRetiming(read('examples/corridor/UTDF.csv'), read('retimed/UTDF.csv'));
    expect(audit).toMatchObject({ retimed: 4, problems: [] });
  });

  test.runIf(isInstalled)('the report names the streets of the corridor', () => {
    expect(read('control.html')).toContain('Alder Avenue');
  });
});
