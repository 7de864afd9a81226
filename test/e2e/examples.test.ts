/**
 * Every example in the help of a command, and so in docs/commands.md, works as printed. The
 * examples run in a copy of the program whose district has its own ports, so that it meets no other
 * district.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Example } from '../../cli/options/documented-command.ts';
import { commandGroups } from '../cli/all-commands.ts';
import { isInstalled, makeSmallTown, tellSumoLeftOut } from '../simulation/traffic/small-town.ts';
import { ROOT } from '../source-text.ts';
import { Bench, discoveryPort } from './processes.ts';

/** The limit of every wait. It is generous because test machines are busy. */
const WAIT_MS = 120_000;
/**
 * These need a node that is started after them, or one that has failed. `conform.test.ts` and
 * `metrics/metrics.test.ts` run them.
 */
const ELSEWHERE = ['conform', 'acknowledge'];
/** Operators' commands that need no running district. */
const OFFLINE = ['key', 'recover'];

tellSumoLeftOut('that the examples with SUMO work as printed');

const bench = new Bench();
const running = new Set<ChildProcess>();

/** Types a line into a shell. `out` collects the output. */
const type = (line: string) => {
  const [path, tmp] = [`${bench.path('bin')}:${process.env['PATH']}`, bench.path('tmp')];
  const env = { ...process.env, PATH: path, TMPDIR: tmp, XDG_STATE_HOME: tmp, NO_COLOR: '1' };
  const child = spawn('sh', ['-c', line], { cwd: bench.folder, env });
  const typed = { child, out: '', ended: once(child, 'close') as Promise<[number | null]> };
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (data) => {
      typed.out += String(data);
    });
  }
  running.add(child);
  child.on('close', () => running.delete(child));
  return typed;
};

/**
 * The output that an example shows. Numbers differ from run to run, and `…` stands for any text.
 */
const printed = (text: string): RegExp =>
  new RegExp(
    text
      .replace(/[.*+?^${}()|[\]\\]/g, '\\$&')
      .replaceAll('…', '[\\s\\S]*')
      .replace(/\b[0-9a-f]{8}\b|\d+(\\\.\d+)?( m?s\b)?/g, (_, _fraction, unit) =>
        unit === undefined ? '[\\da-f.]+' : '[\\d.]+ m?s',
      )
      // The width of a table's column depends on its numbers.
      .replace(/ {2,}/g, ' +')
      .replace(/─+/g, '─+')
      .replace('backup', '(backup|leader)'),
  );

const until = async (is: () => boolean, what: string) => {
  for (const start = performance.now(); !is(); ) {
    if (performance.now() - start > WAIT_MS) throw new Error(`waited in vain for ${what}`);
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
};

const works = async ({ run, prints, isEndless }: Example) => {
  const typed = type(isEndless ? `exec ${run}` : run);
  const wanted = printed(prints ?? '');
  if (isEndless) {
    const isThere = () => (typed.out !== '' && wanted.test(typed.out)) || !running.has(typed.child);
    await until(isThere, `${run}:\n${typed.out}`);
    typed.child.kill('SIGINT');
  }
  const [code] = await typed.ended;
  expect(typed.out).toMatch(wanted);
  // A command that is stopped while it starts may have checked nothing yet (1), or end by the
  // signal (null).
  expect(isEndless ? [0, 1, null] : [0]).toContain(code);
};

const examples = Object.entries(commandGroups).flatMap(([group, commands]) =>
  commands.flatMap((command) => {
    const name = command.name();
    const isOnline = group.startsWith('Operate') && !OFFLINE.includes(name);
    return command.documentation.examples.map((example) => {
      const needsDistrict = isOnline || example.run.includes('greenwave status');
      return { name, needsDistrict, ...example };
    });
  }),
);
const ours = examples.filter(({ name, needs }) => needs === undefined && !ELSEWHERE.includes(name));
const withSumo = examples.filter(({ needs }) => needs === 'SUMO');
const others = examples.filter(({ needs }) => needs !== undefined && needs !== 'SUMO');

beforeAll(() => {
  const isNeeded = (file: string) => !file.endsWith('.map');
  const networks = ['two-lights.net.xml', 'export/main-street.net.xml'];
  const samples = [
    ...networks.map((file) => `test/integrations/sumo/${file}`),
    'test/integrations/synchro/main-street.csv',
    'examples/event-log',
  ];
  for (const part of ['dist', 'package.json', ...samples]) {
    cpSync(join(ROOT, part), bench.path(part), { recursive: true, filter: isNeeded });
  }
  symlinkSync(join(ROOT, 'node_modules'), bench.path('node_modules'));
  for (const folder of ['bin', 'tmp', 'districts']) mkdirSync(bench.path(folder));
  const district = JSON.parse(readFileSync(join(ROOT, 'districts/arterial.json'), 'utf8'));
  const discovery = { ...district.discovery, port: discoveryPort(13) };
  bench.file('districts/arterial.json', { ...district, discovery });
  const program = `#!/bin/sh\nexec '${process.execPath}' '${bench.path('dist/bin/greenwave.js')}' "$@"\n`;
  writeFileSync(bench.path('bin/greenwave'), program, { mode: 0o755 });
});
afterAll(async () => {
  for (const child of running) child.kill('SIGTERM');
  await Promise.all([...running].map((child) => once(child, 'close')));
  await bench.clear();
}, 60_000);

test('each command has an example', () => {
  const names = Object.values(commandGroups).flat();
  expect(names.filter(({ documentation }) => documentation.examples.length === 0)).toEqual([]);
});

describe('on a running district', () => {
  let up: ReturnType<typeof type>;
  beforeAll(async () => {
    up = type('exec greenwave up --data store --no-traffic --json');
    const isPlanned = () => /"kind":"plan.adopt"[^\n]*"id":"a6"/.test(up.out);
    await until(isPlanned, 'a plan for all');
  }, WAIT_MS);
  afterAll(async () => {
    up.child.kill('SIGINT');
    await up.ended;
  }, WAIT_MS);

  test.each(ours.filter(({ needsDistrict }) => needsDistrict))('$run', works, 2 * WAIT_MS);
});

describe('without one', () => {
  test.each(ours.filter(({ needsDistrict }) => !needsDistrict))('$run', works, 2 * WAIT_MS);
});

describe.skipIf(!isInstalled)('with a scenario of SUMO', () => {
  const { folder, config } = isInstalled ? makeSmallTown() : { folder: '', config: '' };
  /** The scenario, ended after some seconds. */
  const put = (place: string, endS: number) => {
    cpSync(folder, bench.path(place), { recursive: true });
    const text = readFileSync(config, 'utf8');
    const ended = text.replace('</configuration>', `<end value="${endS}"/></configuration>`);
    writeFileSync(bench.path(join(place, 'town.sumocfg')), ended);
  };
  beforeAll(() => {
    put('.', 660);
    put('scenarios', 30);
  });

  test.each(withSumo)('$run', works, 2 * WAIT_MS);
});

describe('with a machine of the user', () => {
  beforeAll(() => {
    bench.file('package.json', { name: 'lamps', type: 'module' });
    const machine = `import { setup } from 'xstate';
export const lampMachine = setup({}).createMachine({
  id: 'lamp',
  initial: 'off',
  states: { off: { on: { switch: 'on' } }, on: { on: { switch: 'off' } } },
});
`;
    writeFileSync(bench.path('machine.js'), machine);
  });

  test('there is one such example', () => {
    expect(others.map(({ name }) => name)).toEqual(['generate']);
  });
  test.each(others)('$run', works, 2 * WAIT_MS);
});
