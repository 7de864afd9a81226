/**
 * The package as users get it: packed, installed in a project without a network, compiled against
 * its types, and run with custom lamps.
 */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import type { Lamp } from '../../protocol/cabinet/lamp.ts';
import type { DistrictFile } from '../../protocol/district/district.ts';
import { blocksOf } from '../docs/blocks.ts';
import { discoveryPort } from './processes.ts';

const ROOT = new URL('../..', import.meta.url).pathname;
/**
 * The size of the tarball. Most of it lays out statecharts in the page, and a quarter is pictures.
 */
const PACKED_BYTES_MAX = 2_500_000;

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
  const [city = '', parts = '', machines = ''] = blocksOf('docs/library.md', 'ts');
  const [readme = ''] = blocksOf('README.md', 'ts');
  for (const [name, text] of Object.entries({ readme, city, parts, machines })) {
    writeFileSync(join(project, `page-${name}.ts`), text);
  }
}, 60_000);
afterAll(() => rmSync(project, { recursive: true, force: true }));

test('the package contains what runs: no tests, no benchmarks, and no source maps without their sources', () => {
  const paths = packed.files.map(({ path }) => path);
  const strange = /^(test|bench|node_modules|\.)|^dist\/(bench|test)\/|\.map$|(?<!\.d)\.ts$/;
  const examples = /^docs\/example\//;
  expect(paths.filter((path) => strange.test(path) && !examples.test(path))).toEqual([]);
  for (const path of [
    'README.md',
    'LICENSE',
    'CHANGELOG.md',
    'CONTRIBUTING.md',
    'districts/arterial.json',
    'dist/index.js',
    'dist/index.d.ts',
    'dist/bin/greenwave.js',
    'protocol/schema/district.json',
    'docs/operations.md',
    'examples/project/node.ts',
    'systemd/greenwave-lamps@.service',
    'systemd/greenwave-node@.service',
    'container/Dockerfile',
    'container/compose.yaml',
  ]) {
    expect(paths).toContain(path);
  }
  expect(packed.size).toBeLessThan(PACKED_BYTES_MAX);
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
    await import('greenwave/dist/bin/level-store.js').catch(({ code }) => console.log(code));`;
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
  const ended = once(child, 'exit').then(([code]) => code as number | null);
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

/** The example's node and its lamps, each a program. */
const playExample = async () => {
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
};

/**
 * The programs in the README and docs/library.md: a vote, a city with a node, and a list of
 * machines.
 */
const playPages = async () => {
  const folder = home('pages', 14);
  const readme = start('page-readme', folder);
  expect(await readme.ended, readme.said()).toBe(0);
  expect(readme.said()).toMatch(/^\{ follower: 'voting' \}\n[\s\S]*storage.write/);
  const city = start('page-city', folder);
  expect(await city.ended, city.said()).toBe(0);
  expect(city.said()).toBe('0 rules broken in a minute\n');
  const machines = start('page-machines', folder);
  expect(await machines.ended, machines.said()).toBe(0);
  expect(machines.said()).toMatch(/'election'[\s\S]*'election.claim'/);
};

/** A node made of its parts, with lamps without a driver. */
const playParts = async () => {
  const parts = start('page-parts', home('parts', 13));
  await parts.says('n1 leads');
  await parts.says('NS green\n');
  expect(await parts.ended, parts.said()).toBe(0);
  expect(parts.said()).toMatch(/NS green\n(.*\n)*NS amber\n(.*\n)*NS red\n/);
};

test("nodes in users' programs run their stages on custom lamps, as the pages show", async () => {
  await Promise.all([playExample(), playPages(), playParts()]);
});
