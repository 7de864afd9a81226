/**
 * The package as users get it: packed, installed in a project without a network, compiled against
 * its types, and run with custom lamps.
 */
import { type ChildProcess, execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import type { Lamp } from '../../protocol/cabinet/lamp.ts';
import type { DistrictFile } from '../../protocol/district/district.ts';
import { blocksOf } from '../docs/blocks.ts';
import { libraryExamples } from '../docs/library-examples.ts';
import { discoveryPort } from './processes.ts';

const ROOT = new URL('../..', import.meta.url).pathname;
/**
 * Limit on the size of the tarball. It is meant to catch files that are packed by accident. Raise it
 * if it gets in the way.
 */
const PACKED_BYTES_MAX = 7_500_000;

interface Packed {
  readonly filename: string;
  readonly size: number;
  readonly files: readonly { readonly path: string }[];
}

let project: string;
let packed: Packed;

const manifest = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
const run = (command: string, args: readonly string[], cwd = project): string =>
  execFileSync(command, args, { cwd, encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'] });

beforeAll(() => {
  project = mkdtempSync(join(tmpdir(), 'greenwave-package-'));
  const pack = ['pack', '--ignore-scripts', '--json', '--pack-destination', project];
  // npm 11 lists packed files by name, earlier versions in an array.
  [packed] = Object.values(JSON.parse(run('npm', pack, ROOT)) as Record<string, Packed>) as [
    Packed,
  ];
  cpSync(join(ROOT, 'examples/project'), project, { recursive: true });
  const mine = (name: string) => join(ROOT, 'node_modules', name);
  const wanted = [...Object.keys(manifest.dependencies), 'typescript', '@types/node'].map(mine);
  const install = ['install', '--offline', '--ignore-scripts', '--no-audit', '--no-fund'];
  run('npm', [...install, `./${packed.filename}`, ...wanted]);
  const [readme = ''] = blocksOf('README.md', 'ts');
  for (const { name, source } of [{ name: 'readme', source: readme }, ...libraryExamples]) {
    writeFileSync(join(project, `${name}.ts`), source);
  }
}, 60_000);
afterAll(() => rmSync(project, { recursive: true, force: true }));

test('the package contains what runs: no tests, no benchmarks, and no source maps without their sources', () => {
  const paths = packed.files.map(({ path }) => path);
  const unwanted =
    /^(test|tools|node_modules)\/|^\.|^dist\/(cli|code-cache|test|tools|visualizer)\/|\.map$/;
  expect(paths.filter((path) => unwanted.test(path))).toEqual([]);
  const sources = paths.filter((path) => /(?<!\.d)\.tsx?$/.test(path));
  expect(sources.filter((path) => !path.startsWith('examples/'))).toEqual([]);
  for (const path of [
    'README.md',
    'LICENSE',
    'CHANGELOG.md',
    'CONTRIBUTING.md',
    'districts/arterial.json',
    'dist/index.js',
    'dist/index.d.ts',
    'dist/bin/greenwave.js',
    'dist/bin/io-program.js',
    'dist/runtime/io/io-program.js',
    'dist/page/index.html',
    'dist/page/centre.html',
    'protocol/schema/district.json',
    'docs/metrics/alerts.yml',
    'docs/metrics/dashboard.json',
    'docs/operations.md',
    'examples/project/node.ts',
    'systemd/greenwave-lamps@.service',
    'systemd/greenwave-metrics@.service',
    'systemd/greenwave-node@.service',
    'systemd/greenwave-rsmp@.service',
    'container/Dockerfile',
    'container/compose.yaml',
  ]) {
    expect(paths).toContain(path);
  }
  expect(packed.size).toBeLessThan(PACKED_BYTES_MAX);
});

test('every file that `exports` names is in the package', () => {
  const paths = packed.files.map(({ path }) => `./${path}`);
  const targets = Object.values<string | Record<string, string>>(manifest.exports)
    .flatMap((target) => (typeof target === 'string' ? [target] : Object.values(target)))
    .filter((target) => !target.includes('*'));
  expect(targets).toContain('./dist/index.d.ts');
  expect(targets.filter((target) => !paths.includes(target))).toEqual([]);
});

test('a program type-checks with plain tsc, without a `types` option', () => {
  writeFileSync(
    join(project, 'main.mts'),
    "import { lan } from 'greenwave';\nconsole.log(lan());\n",
  );
  const options = ['--ignoreConfig', '--strict', '--module', 'nodenext', '--noEmit'];
  const { stdout, status } = spawnSync('node_modules/.bin/tsc', [...options, 'main.mts'], {
    cwd: project,
    encoding: 'utf8',
  });
  expect({ stdout, status }).toEqual({ stdout: '', status: 0 });
});

test('the example compiles against the types of the package, and its simulated city is safe', () => {
  run('npm', ['run', 'build']);
  expect(run('node', ['dist/city.js'])).toMatch(
    /^ten minutes, \d{2,} changes of lamps, 0 unsafe\n$/,
  );
});

test('the commands and the exported files are there', () => {
  expect(run('node_modules/.bin/greenwave', ['--help'])).toContain('Usage: greenwave');
  const look = `
    const files = ['districts/arterial.json', 'schema/district.json', 'package.json'];
    for (const file of files) console.log(import.meta.resolve('greenwave/' + file));
    await import('greenwave/dist/runtime/store/level-store.js').catch(({ code }) => console.log(code));`;
  const said = run('node', ['--input-type=module', '--eval', look]).trim().split('\n');
  expect(said).toHaveLength(4);
  expect(said[1]).toMatch(/protocol\/schema\/district\.json$/);
  expect(said[3]).toBe('ERR_PACKAGE_PATH_NOT_EXPORTED');
});

/** Runs a program of the example or of a page, in a folder whose district meets no other. */
const start = (program: string, home: string) => {
  const child: ChildProcess = spawn(process.execPath, [join(project, 'dist', `${program}.js`)], {
    cwd: home,
    env: { ...process.env, XDG_STATE_HOME: join(home, 'state') },
  });
  let said = '';
  child.stdout?.on('data', (bytes) => {
    said += bytes;
  });
  child.stderr?.on('data', (bytes) => {
    said += bytes;
  });
  onTestFinished(() => void child.kill('SIGKILL'));
  const ended = once(child, 'close').then(([code]) => code as number | null);
  return {
    ended,
    said: () => said,
    says: (text: string) => vi.waitFor(() => expect(said).toContain(text), 30_000),
    stop: () => {
      child.kill('SIGTERM');
      return ended;
    },
  };
};

const example: DistrictFile = JSON.parse(
  readFileSync(join(ROOT, 'examples/project/district.json'), 'utf8'),
);

/** A folder with the district of the example, at its own port. */
const home = (name: string, place: number): string => {
  const folder = join(project, name);
  mkdirSync(folder);
  const district = { ...example, discovery: { port: discoveryPort(place) } };
  writeFileSync(join(folder, 'district.json'), JSON.stringify(district));
  return folder;
};

/** The lines that the example's driver printed. */
const lampsIn = (said: string): Record<string, Lamp>[] =>
  [...said.matchAll(/^x1: (.* (?:red|green|amber|flashing).*)$/gm)].map(([, heads = '']) =>
    Object.fromEntries(heads.split(', ').map((head) => head.split(' ') as [string, Lamp])),
  );

test('the node of the example project runs its stages on the custom lamp driver', async () => {
  const folder = home('embedded', 15);
  const lamps = start('lamps', folder);
  await lamps.says('x1: every bulb follows');
  const node = start('node', folder);
  await node.says('n1 leads');
  await node.says('stage ew');
  await lamps.says('EW green');
  expect(await node.stop()).toBe(0);
  expect(await lamps.stop()).toBe(0);
  expect(node.said()).not.toContain('refused');
  const shown = lampsIn(lamps.said());
  expect(shown.at(-1)).toEqual({ NS: 'red', EW: 'red', walk: 'red' });
  const lit = shown.filter(
    ({ NS, EW, walk }) => EW === 'green' && (NS !== 'red' || walk !== 'red'),
  );
  expect(lit).toEqual([]);
});

test("the README's example prints one leader and two followers", async () => {
  const readme = start('readme', project);
  expect(await readme.ended, readme.said()).toBe(0);
  expect(
    readme
      .said()
      .match(/leader|follower/g)
      ?.sort(),
  ).toEqual(['follower', 'follower', 'leader']);
});

/** The programs of the example project that must run beside an example of docs/library.md. */
const PREREQUISITES: Readonly<Record<string, readonly string[]>> = {
  'Run a node': ['lamps'],
  'Query all nodes': ['lamps', 'node'],
};

test.each(libraryExamples.map((example, index) => ({ ...example, index })))(
  'the example $title of docs/library.md prints the documented output',
  async ({ title, name, output, index }) => {
    const folder = home(name, index);
    const prerequisites = (PREREQUISITES[title] ?? []).map((program) => start(program, folder));
    const example = start(name, folder);
    expect(await example.ended, example.said()).toBe(0);
    expect(example.said()).toBe(output);
    for (const program of prerequisites.toReversed()) await program.stop();
  },
);
