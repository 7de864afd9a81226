/** Tests that every command which writes a protected output applies the same rule. */
import { appendFileSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { hasSumo } from '../../formats/sumo/io/executables.ts';
import { resolvePackagePath } from '../../runtime/files/installation.ts';
import { Sandbox } from '../e2e/processes.ts';

const LIMIT_MS = 60_000;

let sandbox: Sandbox;
beforeEach(() => {
  sandbox = new Sandbox();
});
afterEach(() => sandbox.clear());

const run = async (line: string) => {
  const paths: Record<string, string> = {
    UTDF: resolvePackagePath('examples/two-signals/UTDF.csv'),
    CITY: resolvePackagePath('districts/arterial.json'),
    OUT: sandbox.path('out'),
  };
  const started = sandbox.start(...line.split(' ').map((word) => paths[word] ?? word));
  return { code: await started.ended(LIMIT_MS), stderr: started.stderr };
};

type Case = readonly [line: string, edited: string, other: string | undefined];

test.each<Case>([
  ['new crossing --country GB -o OUT', 'out', undefined],
  ['import UTDF -o OUT', 'out', undefined],
  ['split CITY --max-intersections 4 -o OUT', 'out/arterial-2.json', 'out/arterial-1.json'],
  ['retime UTDF --signals 1 -o OUT', 'out/district.json', 'out/UTDF.csv'],
  ['retime UTDF --signals 1 -o OUT', 'out/UTDF.csv', 'out/report.html'],
  ['retime UTDF --signals 1 -o OUT', 'out/controller-sheet.csv', 'out/district.json'],
  ['export CITY --geojson --origin 50,8 -o OUT', 'out', undefined],
  ['schema -o OUT', 'out/district.json', undefined],
  ...(hasSumo('netconvert', process.env)
    ? [['scenario UTDF -o OUT', 'out/corridor.net.xml', 'out/corridor.rou.xml'] as const]
    : []),
  [
    'city-config CITY --hub 127.0.0.1 --listen 127.0.0.1 -o OUT',
    'out/districts/arterial/city.env',
    'out/centre/nats-server.conf',
  ],
])(
  'greenwave %s can be repeated, but replaces an edited %s only with --force',
  async (line, edited, other) => {
    const file = sandbox.path(edited);
    expect(await run(line)).toMatchObject({ code: 0 });
    expect(await run(line)).toMatchObject({ code: 0 });
    const written = readFileSync(file, 'utf8');
    appendFileSync(file, '// reviewed\n');
    if (other) rmSync(sandbox.path(other));
    const { code, stderr } = await run(line);
    expect(code).toBe(2);
    expect(stderr).toContain(`${file} exists`);
    expect(stderr).toContain('add --force');
    expect(readFileSync(file, 'utf8')).toBe(`${written}// reviewed\n`);
    if (other) expect(existsSync(sandbox.path(other))).toBe(false);
    expect(await run(`${line} --force`)).toMatchObject({ code: 0 });
    expect(readFileSync(file, 'utf8')).toBe(written);
  },
  4 * LIMIT_MS,
);

test('--force does not replace a key', async () => {
  expect(await run('key OUT')).toMatchObject({ code: 0 });
  const key = sandbox.path('out');
  const written = readFileSync(key, 'utf8');
  expect(await run('new crossing --country GB -o OUT --force')).toMatchObject({
    code: 2,
    stderr: expect.stringContaining(`${key} is a key`),
  });
  expect(readFileSync(key, 'utf8')).toBe(written);
});

test('an empty file, as mktemp creates it, needs no --force', async () => {
  writeFileSync(sandbox.path('out'), '');
  expect(await run('import UTDF -o OUT')).toMatchObject({ code: 0 });
});
