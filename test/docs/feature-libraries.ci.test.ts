/**
 * Checks that the examples in docs/reference/feature-libraries.md type-check and print the
 * documented output. They run in a directory inside the package, so that `greenwave/…` resolves to
 * the build through `exports`.
 */
import { execFile } from 'node:child_process';
import { cpSync, mkdtempSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { hasSumo } from '../../formats/sumo/io/executables.ts';
import { makeSquare } from '../formats/sumo/square-network.ts';
import { removeFolder } from '../remove-folder.ts';
import { isInstalled, warnIfSumoMissing } from '../simulation/traffic/small-town.ts';
import { ROOT } from '../source-text.ts';
import { blocksOf } from './blocks.ts';

const PAGE = 'docs/reference/feature-libraries.md';
const run = promisify(execFile);
const outputs = blocksOf(PAGE, 'text');
const examples = blocksOf(PAGE, 'ts').map((code, k) => ({
  code,
  name: `example-${k + 1}`,
  output: outputs[k],
  needsSumo: code.includes('driveScenario'),
}));

warnIfSumoMissing(`running the driveScenario example of ${PAGE} (it is still type-checked)`);
const scenario = isInstalled && hasSumo('netgenerate', process.env) ? makeSquare() : undefined;

let directory: string;
let typeErrors: string;

beforeAll(async () => {
  directory = mkdtempSync(join(ROOT, 'dist', 'doc-examples-'));
  const inputs = {
    'two-lights.net.xml': 'test/formats/sumo/two-lights.net.xml',
    'main-street.csv': 'test/formats/synchro/main-street.csv',
    'event-log': 'examples/event-log',
    'tsconfig.json': 'examples/project/tsconfig.json',
  };
  for (const [name, source] of Object.entries(inputs)) {
    cpSync(join(ROOT, source), join(directory, name), { recursive: true });
  }
  if (scenario) cpSync(dirname(scenario), directory, { recursive: true });
  for (const { name, code } of examples) writeFileSync(join(directory, `${name}.ts`), code);
  const options = ['-p', directory, '--rootDir', directory, '--skipLibCheck', 'false'];
  typeErrors = await run(process.execPath, [
    join(ROOT, 'node_modules/typescript/bin/tsc'),
    ...options,
  ]).then(
    () => '',
    (error: Error & { stdout: string }) => error.message + error.stdout,
  );
});
afterAll(() => removeFolder(directory));

test('every example has a documented output, and type-checks against the built declarations', () => {
  expect(examples.length).toBeGreaterThan(5);
  expect(outputs).toHaveLength(examples.length);
  expect(typeErrors).toBe('');
});

test.for(examples)('$name prints its documented output', async (example, { skip }) => {
  skip(example.needsSumo && !scenario, 'SUMO is not installed');
  const { stdout } = await run(process.execPath, [`dist/${example.name}.js`], { cwd: directory });
  expect(stdout).toBe(example.output);
});

test.each([
  ['sumo', 'OperatorError driveScenario importSumo'],
  ['synchro', 'OperatorError importSynchro'],
  ['event-log', 'OperatorError computeMeasures readEventLogs'],
])('greenwave/%s exports exactly %s', async (entry, names) => {
  const code = `console.log(...Object.keys(await import('greenwave/${entry}')))`;
  const output = await run(process.execPath, ['--input-type=module', '-e', code], { cwd: ROOT });
  expect(output).toEqual({ stdout: `${names}\n`, stderr: '' });
});
