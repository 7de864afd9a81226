/**
 * Checks that every example in a command's help, and therefore in docs/commands.md, works as
 * documented. The examples run in a copy of the package whose district has its own ports, which
 * isolates it from other districts.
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

/** Timeout for every wait. It is generous because test hosts are often busy. */
const WAIT_MS = 120_000;
/**
 * Commands that need a node to start after them or to have failed. They are covered by
 * `conform.test.ts` and `metrics/metrics.test.ts`.
 */
const ELSEWHERE = ['conform', 'acknowledge'];
/** Operator commands that do not need a running district. */
const OFFLINE = ['key', 'recover'];

tellSumoLeftOut('the command examples that need SUMO');

const bench = new Bench();
const running = new Set<ChildProcess>();

/** Runs a command line in a shell, and collects its output in `out`. */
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
 * Converts an example's documented output to a pattern. Numbers match any value, and `…` matches
 * any text.
 */
const printed = (text: string): RegExp =>
  new RegExp(
    text
      .replace(/[.*+?^${}()|[\]\\]/g, '\\$&')
      .replaceAll('…', '[\\s\\S]*')
      .replace(/\b[0-9a-f]{8}\b|\d+(\\\.\d+)?( m?s\b)?/g, (_, _fraction, unit) =>
        unit === undefined ? '[\\da-f.]+' : '[\\d.]+ m?s',
      )
      // Column widths depend on the numbers in the table.
      .replace(/ {2,}/g, ' +')
      .replace(/─+/g, '─+')
      .replace('backup', '(backup|leader)'),
  );

const until = async (is: () => boolean, what: string) => {
  for (const start = performance.now(); !is(); ) {
    if (performance.now() - start > WAIT_MS) throw new Error(`timed out waiting for ${what}`);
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
  // A command that is interrupted during startup may exit with 1, because it has checked nothing
  // yet, or be terminated by the signal (null).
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
    await until(isPlanned, 'a plan for all intersections');
  }, WAIT_MS);
  afterAll(async () => {
    up.child.kill('SIGINT');
    await up.ended;
  }, WAIT_MS);

  test.each(ours.filter(({ needsDistrict }) => needsDistrict))('$run', works, 2 * WAIT_MS);
});

describe('without a running district', () => {
  test.each(ours.filter(({ needsDistrict }) => !needsDistrict))('$run', works, 2 * WAIT_MS);
});

describe.skipIf(!isInstalled)('with a SUMO scenario', () => {
  const { folder, config } = isInstalled ? makeSmallTown() : { folder: '', config: '' };
  /** Copies the scenario to a directory and sets its end time to `endS` seconds. */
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

describe('with a user-defined machine', () => {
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

  test('only the generate example needs a user-defined machine', () => {
    expect(others.map(({ name }) => name)).toEqual(['generate']);
  });
  test.each(others)('$run', works, 2 * WAIT_MS);
});
