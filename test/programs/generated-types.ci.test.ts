/** Compiles generated tests in a new TypeScript project, against the built package. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { Sandbox } from '../e2e/processes.ts';
import { ROOT } from '../source-text.ts';
import { locateTool } from './installed-project.ts';

/** The values have no literal, and the declared type of the events hides them. */
const MODULE = `import { createMachine, type EventObject } from 'xstate';
export const upload = createMachine({
  initial: 'idle',
  states: { idle: { on: { pick: 'sending' } }, sending: { on: { stop: 'idle' } } },
});
const examples = [
  { type: 'pick', files: [new File(['a'], 'a.txt', { lastModified: 0 })] },
  { type: 'stop', reason: undefined, onStopped: () => {} },
];
const events: EventObject[] = examples;
export const alphabets = { upload: { events } };`;

test('a generated test compiles with the settings of tsc --init', { tags: 'posix' }, async () => {
  const sandbox = new Sandbox();
  onTestFinished(() => sandbox.clear());
  mkdirSync(sandbox.path('node_modules'));
  symlinkSync(ROOT, sandbox.path('node_modules/greenwave'));
  for (const path of ['node_modules/xstate', 'node_modules/vitest'])
    symlinkSync(join(ROOT, path), sandbox.path(path));
  sandbox.file('package.json', { type: 'module' });
  sandbox.file('upload.ts', MODULE);
  const runCompiler = (option: string) =>
    spawnSync(locateTool('tsc'), [option], { cwd: sandbox.folder, encoding: 'utf8' });
  runCompiler('--init');
  const generate = sandbox.start('generate', 'upload.ts', '-o', '.');
  expect(await generate.ended(300_000), generate.stderr).toBe(0);
  expect(readFileSync(sandbox.path('upload.test.ts'), 'utf8')).toContain("['files'][0]");
  expect(runCompiler('--noEmit')).toMatchObject({ stdout: '', status: 0 });
});
