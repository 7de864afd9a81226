/** Installs the tarball from the registry's packages, with npm, pnpm and Yarn, beside several XStates. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { removeFolder } from '../remove-folder.ts';
import { FORMATS, InstalledProject, nameBundle } from './installed-project.ts';

const node = process.execPath;
let tools: string;
let registry: string;

beforeAll(() => {
  tools = mkdtempSync(join(tmpdir(), 'greenwave-tools-'));
  const npm = (...args: string[]) => execFileSync('npm', args, { cwd: tools, encoding: 'utf8' });
  npm('install', '--prefix', '.', '--no-audit', 'pnpm@10', '@yarnpkg/cli-dist@4', 'esbuild@0.28');
  registry = npm('config', 'get', 'registry').trim();
});
afterAll(() => removeFolder(tools));

const tool = (name: string) => join(tools, 'node_modules/.bin', name);

const INSTALLERS = {
  npm: () => ['npm', 'install', '--ignore-scripts', '--no-audit', '--prefer-offline'] as const,
  pnpm: () =>
    [tool('pnpm'), 'install', '--ignore-scripts', '--store-dir', join(tools, 'store')] as const,
  yarn: () => [tool('yarn'), 'install'] as const,
};

const install = (manager: keyof typeof INSTALLERS, xstate?: string, linker = 'node-modules') => {
  const project = new InstalledProject({
    YARN_ENABLE_TELEMETRY: '0',
    YARN_ENABLE_SCRIPTS: '0',
    YARN_ENABLE_IMMUTABLE_INSTALLS: '0',
    YARN_GLOBAL_FOLDER: join(tools, 'yarn'),
    YARN_NODE_LINKER: linker,
    YARN_NPM_REGISTRY_SERVER: registry,
  });
  onTestFinished(() => removeFolder(project.folder));
  const dependencies = { greenwave: 'file:./greenwave.tgz', '@types/node': '20', xstate };
  project.write('package.json', JSON.stringify({ type: 'module', dependencies }));
  if (manager === 'yarn') project.write('yarn.lock', '');
  const [program, ...args] = INSTALLERS[manager]();
  project.run(program, ...args);
  return project;
};

describe.each(['npm', 'pnpm', 'yarn'] as const)('with %s', (manager) => {
  test('the programs compile and run on the project’s XState 5.19.0', async () => {
    const project = install(manager, '5.19.0');
    project.compile();
    expect(project.run(node, 'sharing.js')).toBe('true\n');
    await project.expectJob(node, 'worker.js');
    project.expectElection(node, 'simulation.js');
  });

  test.each(['4.38.3', undefined])(
    'a member, a simulation and a command run beside XState %s',
    async (xstate) => {
      const project = install(manager, xstate);
      project.compile('--noCheck');
      await project.expectJob(node, 'joining.js');
      project.expectElection(node, 'simulation.js');
      const simulate = ['simulate', '--nodes', '3', '--minutes', '0.2'];
      expect(project.run('node_modules/.bin/greenwave', ...simulate)).not.toContain('interpreter');
    },
  );
});

test('a store opens three times under Plug’n’Play', async () => {
  const project = install('yarn', '5.19.0', 'pnp');
  project.compile('--noCheck', '--types', '');
  const loader = ['--require', './.pnp.cjs', '--no-warnings', '--loader', './.pnp.loader.mjs'];
  for (let start = 0; start < 3; start += 1) await project.expectJob(node, ...loader, 'worker.js');
  project.expectElection(node, ...loader, 'simulation.js');
});

test('both programs run in bundles of esbuild', async () => {
  const project = install('npm', '5.19.0');
  const bundle = (program: string, format: string, ...options: string[]) => {
    const file = nameBundle(program, format);
    const output = ['--platform=node', `--format=${format}`, `--outfile=${file}`];
    project.run(tool('esbuild'), `${program}.ts`, '--bundle', ...output, ...options);
    return file;
  };
  for (const format of FORMATS) {
    await project.expectJob(node, bundle('worker', format, '--external:classic-level'));
    project.expectElection(node, bundle('wrapped', format));
    expect(project.run(node, bundle('worker', format))).toContain('keep classic-level external');
  }
});
