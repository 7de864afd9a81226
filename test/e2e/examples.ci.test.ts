/**
 * Checks that every example in a command's help, and therefore in docs/reference/commands.md, works as
 * documented. The examples run in a copy of the package whose district has its own ports, which
 * isolates it from other districts.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Example } from '../../cli/options/documented-command.ts';
import { commands } from '../cli/all-commands.ts';
import { isInstalled, makeSmallTown, warnIfSumoMissing } from '../simulation/traffic/small-town.ts';
import { sized } from '../size.ts';
import { ROOT } from '../source-text.ts';
import { discoveryPort, Sandbox } from './processes.ts';

/** Timeout for every wait. It is generous because test hosts are often busy. */
const WAIT_MS = 120_000;
/**
 * Commands that need special setup: `conform` must start before the node, and `acknowledge` needs
 * an active alarm. They are covered by `conform.ci.test.ts` and `metrics/metrics.ci.test.ts`.
 */
const TESTED_ELSEWHERE = ['conform', 'acknowledge'];
/**
 * Prerequisites that other tests provide: a NATS server, a virtual NTCIP controller, and files in
 * place of bulbs.
 */
const NEEDS_TESTED_ELSEWHERE = [
  'nats-server',
  'a controller',
  'wired bulbs',
  'wired bulbs and a closed road',
];
/** The commands whose examples share one running district, in the order in which they run. */
const ONLINE = [
  'status',
  'watch',
  'metrics',
  'rsmp',
  'spat',
  'city',
  'centre',
  'rsmp-supervisor',
  'event-log',
  // It precedes the overrides and the preemption, which it would name as obstacles.
  'call',
  'plan',
  'timetable',
  'order',
  'change',
  'retire',
  'contract',
  'preempt',
  'priority',
  'flash',
  'clear',
  'acknowledge',
  'history',
];

warnIfSumoMissing('the command examples that need SUMO');

const sandbox = new Sandbox();
const running = new Set<ChildProcess>();

/** Runs a command line in a shell, and collects its output in `out`. */
const runInShell = (line: string) => {
  const [path, tmp] = [`${sandbox.path('bin')}:${process.env['PATH']}`, sandbox.path('tmp')];
  const env = { ...process.env, PATH: path, TMPDIR: tmp, XDG_STATE_HOME: tmp, NO_COLOR: '1' };
  const child = spawn('sh', ['-c', line], { cwd: sandbox.folder, env });
  const shell = { child, out: '', ended: once(child, 'close') as Promise<[number | null]> };
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (data) => {
      shell.out += String(data);
    });
  }
  running.add(child);
  child.on('close', () => running.delete(child));
  return shell;
};

/**
 * Converts an example's documented output to a pattern. Numbers match any value, and `…` matches
 * any text.
 */
const outputPattern = (text: string): RegExp =>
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
      .replace('follower', '(follower|leader +)'),
  );

const until = async (is: () => boolean, what: string) => {
  for (const start = performance.now(); !is();) {
    if (performance.now() - start > WAIT_MS) throw new Error(`timed out waiting for ${what}`);
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
};

/** Reduces sizes that only make an example take longer. */
const shorten = (line: string): string =>
  line.replace('up --for 60 ', 'up --for 20 ').replace(/--seeds 1\.\.5\b/, '--seeds 1..2');

const checkExample = async ({ run, prints, isEndless }: Example) => {
  const shell = runInShell(isEndless ? `exec ${run}` : shorten(run));
  const expected = outputPattern(prints ?? '');
  if (isEndless) {
    const isDone = () =>
      (shell.out !== '' && expected.test(shell.out)) || !running.has(shell.child);
    await until(isDone, `${run}:\n${shell.out}`);
    shell.child.kill('SIGINT');
  }
  const [code] = await shell.ended;
  expect(shell.out).toMatch(expected);
  // A command that is interrupted during startup may exit with code 1, because it has checked
  // nothing yet. It may also be terminated by the signal, in which case the exit code is null.
  expect(isEndless ? [0, 1, null] : [0]).toContain(code);
};

const examples = commands
  .toSorted((a, b) => ONLINE.indexOf(a.name()) - ONLINE.indexOf(b.name()))
  .flatMap((command) => {
    const name = command.name();
    return command.documentation.examples.map((example) => {
      const needsDistrict = ONLINE.includes(name) || example.run.includes('greenwave status');
      return { name, needsDistrict, ...example };
    });
  });
const selfContained = examples.filter(
  ({ name, needs }) => needs === undefined && !TESTED_ELSEWHERE.includes(name),
);
// Each example with SUMO is a study. The small size runs only the first of each command, and leaves
// the long search of `retime` to test/programs/retime.ci.test.ts.
const withSumo = examples
  .filter(({ needs }) => needs === 'SUMO')
  .filter(({ name }, k, all) => sized(name !== all[k - 1]?.name && name !== 'retime', true));
const others = examples.filter(
  ({ needs }) => needs && needs !== 'SUMO' && !NEEDS_TESTED_ELSEWHERE.includes(needs),
);

beforeAll(() => {
  const samples = ['corridor', 'event-log', 'inputs', 'two-signals'].map(
    (one) => `examples/${one}`,
  );
  for (const part of ['dist', 'package.json', ...samples]) {
    cpSync(join(ROOT, part), sandbox.path(part), { recursive: true });
  }
  symlinkSync(join(ROOT, 'node_modules'), sandbox.path('node_modules'));
  for (const folder of ['bin', 'tmp', 'districts']) mkdirSync(sandbox.path(folder));
  const district = JSON.parse(readFileSync(join(ROOT, 'districts/arterial.json'), 'utf8'));
  const discovery = { ...district.discovery, port: discoveryPort(13) };
  sandbox.file('districts/arterial.json', { ...district, discovery });
  const program = `#!/bin/sh\nexec '${process.execPath}' '${sandbox.path('dist/bin/greenwave.js')}' "$@"\n`;
  writeFileSync(sandbox.path('bin/greenwave'), program, { mode: 0o755 });
});
afterAll(async () => {
  for (const child of running) child.kill('SIGTERM');
  await Promise.all([...running].map((child) => once(child, 'close')));
  await sandbox.clear();
}, 60_000);

test('each command has an example', () => {
  expect(commands.filter(({ documentation }) => documentation.examples.length === 0)).toEqual([]);
});

describe('on a running district', () => {
  let up: ReturnType<typeof runInShell>;
  beforeAll(async () => {
    up = runInShell('exec greenwave up --data store --no-traffic --json');
    const isPlanned = () => /"kind":"plan.adopt"[^\n]*"id":"a6"/.test(up.out);
    await until(isPlanned, 'a plan for all intersections');
  }, WAIT_MS);
  afterAll(async () => {
    up.child.kill('SIGINT');
    await up.ended;
  }, WAIT_MS);

  test.each(selfContained.filter(({ needsDistrict }) => needsDistrict))(
    '$run',
    checkExample,
    2 * WAIT_MS,
  );
});

describe('without a running district', () => {
  test.each(selfContained.filter(({ needsDistrict }) => !needsDistrict))(
    '$run',
    checkExample,
    2 * WAIT_MS,
  );
});

describe.skipIf(!isInstalled)('with a SUMO scenario', () => {
  const { folder, config } = isInstalled ? makeSmallTown() : { folder: '', config: '' };
  /** Copies the scenario to a directory and sets its end time to `endS` seconds. */
  const copyScenario = (directory: string, endS: number) => {
    cpSync(folder, sandbox.path(directory), { recursive: true });
    const text = readFileSync(config, 'utf8');
    const ended = text.replace('</configuration>', `<end value="${endS}"/></configuration>`);
    writeFileSync(sandbox.path(join(directory, 'town.sumocfg')), ended);
  };
  beforeAll(() => {
    copyScenario('.', 660);
    copyScenario('scenarios', 30);
  });

  test.each(withSumo)('$run', checkExample, 2 * WAIT_MS);
});

describe('with a user-defined machine', () => {
  beforeAll(() => {
    sandbox.file('package.json', { name: 'lamps', type: 'module' });
    const machine = `import { setup } from 'xstate';
export const lampMachine = setup({}).createMachine({
  id: 'lamp',
  initial: 'off',
  states: { off: { on: { switch: 'on' } }, on: { on: { switch: 'off' } } },
});
`;
    writeFileSync(sandbox.path('machine.js'), machine);
  });

  test('only the generate example needs a user-defined machine', () => {
    expect(others.map(({ name }) => name)).toEqual(['generate']);
  });
  test.each(others)('$run', checkExample, 2 * WAIT_MS);
});
