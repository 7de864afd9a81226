/** Tests the tarball in a project that has the oldest supported XState, also as a bundle. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { WORKER_TUTORIAL } from '../../tools/docs/worker-tutorial.ts';
import { InspectorServer } from '../../visualizer/inspector/server.ts';
import { removeFolder } from '../remove-folder.ts';
import { ROOT } from '../source-text.ts';
import { FORMATS, InstalledProject, locateTool, nameBundle } from './installed-project.ts';

const OLDEST = join(ROOT, 'node_modules/xstate-oldest');
const node = process.execPath;
let project: InstalledProject;

beforeAll(() => {
  project = new InstalledProject();
  const { dependencies } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
  const links = [...Object.keys(dependencies), '@types/node']
    .filter((name) => name !== 'xstate')
    .map((name) => join(ROOT, 'node_modules', name));
  const options = ['--offline', '--ignore-scripts', '--no-audit', '--no-fund'];
  project.run('npm', 'install', ...options, './greenwave.tgz', `xstate@file:${OLDEST}`, ...links);
  project.compile();
});
afterAll(() => removeFolder(project.folder));

const bundle = (program: string, format: string, ...options: string[]): string => {
  const file = nameBundle(program, format);
  const output = ['--format', format, '--file', file, '--no-codeSplitting'];
  project.run(locateTool('rolldown'), `${program}.js`, '--platform', 'node', ...output, ...options);
  return file;
};

test('nodes with faults write the same journal as on the XState of the build', async () => {
  const simulateWith = async (xstate: string) => {
    vi.resetModules();
    vi.doMock('xstate', () => vi.importActual(xstate));
    const { simulate } = await import('../../simulation/scenarios/run-seed.ts');
    const options = { seed: 1, nodes: 4, durationMs: 40_000, apart: true, reference: true };
    const lines: unknown[] = [];
    await simulate({ ...options, faults: 'heavy', journal: (line) => lines.push(line) });
    return lines;
  };
  const [expected, actual] = [await simulateWith('xstate'), await simulateWith('xstate-oldest')];
  expect(await import('xstate').then((xstate) => 'mapState' in xstate)).toBe(false);
  expect(expected.length).toBeGreaterThan(100);
  expect(actual).toEqual(expected);
});

test('the member runs on the project’s XState', async () => {
  expect(project.run(node, 'sharing.js')).toBe('true\n');
  await project.expectJob(node, 'worker.js');
});

test('the tutorial’s command runs its program without a build', async () => {
  const tutorial = readFileSync(join(ROOT, WORKER_TUTORIAL), 'utf8');
  const [tool, ...args] = /(?<=^npx )\w+ worker.*/m.exec(tutorial)?.[0].split(' ') ?? [];
  await project.expectJob(join(project.folder, `node_modules/.bin/${tool}`), ...args);
});

test('the tutorial’s inspected worker sends its actors, and ends by itself', async () => {
  const names = new Set<unknown>();
  const server = new InspectorServer({
    frame: new URL('http://127.0.0.1'),
    acceptsApplications: true,
    applicationListener: {
      onMessage: (_, message) => names.add('name' in message && message.name),
      onClose: () => {},
    },
    onEvent: () => {},
  });
  onTestFinished(() => server.close());
  await project.expectJob(node, 'inspected.js', 'w1', `ws://127.0.0.1:${await server.listen(0)}`);
  expect(names).toContain('w1');
});

test('a simulation runs on compiled machines', () => {
  project.expectElection(node, 'simulation.js');
});

test.each(FORMATS)('both programs run as a bundle in the format %s', async (format) => {
  await project.expectJob(node, bundle('worker', format, '--external', 'classic-level'));
  project.expectElection(node, bundle('wrapped', format));
});

test('a bundle that contains LevelDB’s module says that it must stay external', () => {
  expect(project.run(node, bundle('worker', 'esm'))).toContain('keep classic-level external');
});

test.each([
  ['dist', /net-snmp .*Mark Abrahams.*typebox .*Haydn Paterson.*xstate .*David Khourshid/s],
  ['dist/page', /Mike Bostock.*github.com\/kieler\/elkjs.*Eclipse Public License.*Jason Miller/s],
])('%s has the licences of the code that is bundled there', (folder, notices) => {
  const file = join(project.folder, 'node_modules/greenwave', folder, 'THIRD-PARTY-LICENSES.txt');
  expect(readFileSync(file, 'utf8')).toMatch(notices);
});
