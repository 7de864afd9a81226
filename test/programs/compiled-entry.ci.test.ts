/**
 * Tests the built entry point `greenwave/compiled` in a user's project, both on Node.js and in a
 * browser bundle.
 */
import { spawnSync } from 'node:child_process';
import { cpSync, globSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runInNewContext } from 'node:vm';
import { build } from 'vite';
import { describe, expect, onTestFinished, test } from 'vitest';
import { blocksOf } from '../docs/blocks.ts';
import { removeFolder } from '../remove-folder.ts';
import { ROOT } from '../source-text.ts';

interface Output {
  readonly logs: readonly string[];
  readonly warnings: readonly string[];
}

/** Creates a project with the built package, two copies of XState and `main.mjs`. */
const createProject = (program: string, xstateVersion?: string): string => {
  const project = mkdtempSync(join(tmpdir(), 'greenwave-compiled-'));
  onTestFinished(() => removeFolder(project));
  const install = (from: string, to: string) =>
    cpSync(join(ROOT, from), join(project, 'node_modules', to), {
      recursive: true,
      dereference: true,
    });
  install('package.json', 'greenwave/package.json');
  for (const path of globSync(['dist/*.js', 'dist/browser'], { cwd: ROOT }))
    install(path, `greenwave/${path}`);
  install('node_modules/xstate', 'xstate');
  install('node_modules/xstate', 'other-xstate');
  if (xstateVersion !== undefined) {
    const path = join(project, 'node_modules/xstate/package.json');
    const manifest = JSON.parse(readFileSync(path, 'utf8'));
    writeFileSync(path, JSON.stringify({ ...manifest, version: xstateVersion }));
  }
  writeFileSync(join(project, 'main.mjs'), program);
  return project;
};

const runOnNode = (project: string): Output => {
  const { stdout, stderr } = spawnSync(process.execPath, ['main.mjs'], {
    cwd: project,
    encoding: 'utf8',
  });
  const lines = (text: string) => text.split('\n').filter(Boolean);
  return { logs: lines(stdout), warnings: lines(stderr) };
};

/** Bundles the program for a browser, and runs it without Node's globals and without `eval`. */
const runBundled = async (project: string): Promise<Output> => {
  const logs: string[] = [];
  const warnings: string[] = [];
  await build({
    root: project,
    configFile: false,
    logLevel: 'silent',
    build: {
      lib: { entry: 'main.mjs', formats: ['iife'], name: 'main', fileName: () => 'bundle.js' },
      rolldownOptions: { onwarn: ({ message }) => warnings.push(message) },
    },
  });
  const console = {
    log: (text: string) => logs.push(text),
    warn: (text: string) => warnings.push(text),
  };
  runInNewContext(
    readFileSync(join(project, 'dist/bundle.js'), 'utf8'),
    { console },
    { contextCodeGeneration: { strings: false } },
  );
  return { logs, warnings };
};

/**
 * Returns the source of a program that compiles two machines and prints whether each was changed.
 */
const compileTwice = (xstate: string): string => `
  import { compiled } from 'greenwave/compiled';
  import { createMachine } from '${xstate}';
  for (const id of ['first', 'second']) {
    const machine = createMachine({ id });
    const { transition } = machine;
    console.log(compiled(machine).transition === transition ? 'unchanged' : 'compiled');
  }`;

describe.each([
  ['on Node.js', runOnNode],
  ['in a browser bundle', runBundled],
])('%s', (_, run) => {
  test('the example in the documentation runs', async () => {
    const [example = ''] = blocksOf('docs/reference/xstate.md', 'ts').filter((block) =>
      block.includes('greenwave/compiled'),
    );
    expect(await run(createProject(example))).toEqual({ logs: ['on'], warnings: [] });
  });

  test('machines of the tested XState version are compiled', async () => {
    expect(await run(createProject(compileTwice('xstate')))).toEqual({
      logs: ['compiled', 'compiled'],
      warnings: [],
    });
  });

  test('machines of another copy of XState are unchanged, with one warning', async () => {
    expect(await run(createProject(compileTwice('other-xstate')))).toEqual({
      logs: ['unchanged', 'unchanged'],
      warnings: [expect.stringContaining('machine first was created by another copy of XState')],
    });
  });

  test('machines of an untested XState version are unchanged, with one warning', async () => {
    expect(await run(createProject(compileTwice('xstate'), '5.34.0'))).toEqual({
      logs: ['unchanged', 'unchanged'],
      warnings: [expect.stringMatching(/require .*XState 5\.33/)],
    });
  });
});
