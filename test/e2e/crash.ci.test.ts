/**
 * After an uncaught error, a process leaves its lamps in a safe state, writes a crash report and
 * exits with code 4. `greenwave up` restarts a node that crashed, but not a node that was killed.
 */

import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { createSafetyChecker } from '../../protocol/cabinet/lamp-safety-checker.ts';
import { acceptAllTimes } from '../cabinet/accepted-times.ts';
import { crossroads } from './crossroads.ts';
import { discoveryPort, type Process, Sandbox } from './processes.ts';

let sandbox: Sandbox;
beforeEach(() => {
  sandbox = new Sandbox();
});
afterEach(() => sandbox.clear());

interface FailureOptions {
  readonly how: 'throw' | 'reject';
  /** Delay between the process printing the text `at` and the failure. */
  readonly afterMs: number;
  readonly at: string;
  /** A command-line argument that identifies the process that should fail. */
  readonly in: string;
}

/** Returns the URL of a preload module that injects the given failure. */
const failureModuleUrl = ({ how, afterMs, at, in: argument }: FailureOptions): string =>
  `${new URL(`./uncaught-error.mjs?how=${how}&afterMs=${afterMs}&at=${at}&in=${argument}`, import.meta.url)}`;

const reports = () => {
  const folder = sandbox.path('crashes');
  return readdirSync(folder).map((name) => {
    const path = join(folder, name);
    const text = readFileSync(path, 'utf8');
    return { path, text, mode: statSync(path).mode & 0o777, ...JSON.parse(text) };
  });
};

const lampLines = ({ lines }: Process) =>
  lines.flatMap((line) => (line.kind === 'lamps' ? [line] : []));
const isGreen = (run: Process) =>
  Object.values(lampLines(run).at(-1)?.lamps ?? {}).includes('green');

/** Sets up a single intersection with its own key and its own data directories. */
const setUpIntersection = async (portIndex: number) => {
  const district = crossroads(1, discoveryPort(portIndex), `crash-${portIndex}`);
  const file = sandbox.file('district.json', acceptAllTimes(district));
  const [key, crashes] = [sandbox.path('town.key'), ['--crashes', sandbox.path('crashes')]];
  expect(await sandbox.start('key', key).ended()).toBe(0);
  const node = (failure?: FailureOptions) =>
    sandbox.launch(
      ['node', file, 'n1', '--json', '--key-file', key, '--data', sandbox.path('n1'), ...crashes],
      failure && { flags: ['--import', failureModuleUrl(failure)] },
    );
  const bulbs = ['--driver', `files:${sandbox.path('bulbs')}`, '--latch', sandbox.path('latches')];
  const lamps = (failure?: FailureOptions) =>
    sandbox.launch(
      ['lamps', file, '--json', ...bulbs, ...crashes],
      failure && { flags: ['--import', failureModuleUrl(failure)] },
    );
  return { district, file, key, node, lamps };
};

test('a node that crashes leaves its lamps in a safe state, writes a crash report, and exits with code 4', async () => {
  const { district, key, node, lamps } = await setUpIntersection(6);
  const driver = lamps();
  await driver.until('lamps', () => lampLines(driver).length > 0);
  const failed = node({ how: 'throw', afterMs: 5_000, at: 'phases.changed', in: 'n1' });
  await driver.until('green', () => isGreen(driver));
  expect(await failed.ended()).toBe(4);
  const [report] = reports();
  expect(report).toMatchObject({ name: 'n1', how: 'uncaughtException', mode: 0o600 });
  expect(report.error.message).toBe('thrown for a test');
  expect(report.error.stack).toContain('uncaught-error.mjs');
  expect(report.lines.length).toBeGreaterThan(20);
  expect(failed.stdout).toContain(
    `n1 crashed: thrown for a test; the crash report is in ${report.path}`,
  );
  const secrets = readFileSync(key, 'utf8').match(/[A-Za-z0-9_+/-]{40,}/g) ?? [];
  expect(secrets.length).toBeGreaterThan(0);
  for (const secret of secrets) expect(report.text).not.toContain(secret);
  // Once the commanded greens expire, no node controls the lamps, so they start flashing.
  const isFlashing = () => lampLines(driver).at(-1)?.lamps['NS']?.startsWith('flashing');
  await driver.until('flashing', isFlashing);
  const checker = createSafetyChecker(district.intersections);
  for (const line of lampLines(driver)) checker.see(line);
  expect(checker.verdict().unsafe).toEqual([]);
  const restarted = node({ how: 'reject', afterMs: 500, at: 'kind', in: 'n1' });
  expect(await restarted.ended()).toBe(4);
  expect(
    reports()
      .map(({ how }) => how)
      .sort(),
  ).toEqual(['uncaughtException', 'unhandledRejection']);
});

const litBulbsOf = (group: string) =>
  ['red', 'amber', 'green'].filter((bulb) => {
    const path = join(sandbox.path('bulbs'), 'x1', group, bulb, 'value');
    return readFileSync(path, 'utf8').trim() === '1';
  });

test('a lamp driver that crashes leaves its lamps red, and stays latched until an operator clears it', async () => {
  const { file, node, lamps } = await setUpIntersection(7);
  const driver = lamps({ how: 'throw', afterMs: 500, at: ':%22green', in: 'lamps' });
  await driver.until('lamps', () => lampLines(driver).length > 0);
  node();
  await driver.until('green', () => isGreen(driver));
  expect(await driver.ended()).toBe(4);
  for (const group of ['NS', 'EW']) expect(litBulbsOf(group)).toEqual(['red']);
  const [report] = reports();
  expect(report).toMatchObject({ name: 'lamps', how: 'uncaughtException' });
  expect(driver.stderr).toContain(`the crash report is in ${report.path}`);
  const next = lamps();
  const hasLogged = (text: string) =>
    next.lines.some((line) => line.kind === 'error' && line.message.includes(text));
  await next.until('still latched', () => hasLogged('the process crashed: thrown for a test'));
  expect(await sandbox.start('clear', 'x1', file, '--latch', sandbox.path('latches')).ended()).toBe(
    0,
  );
  await next.until('green', () => isGreen(next), 60_000);
});

test('a failed assertion of Raft ends the node with code 1 and a crash report', async () => {
  const district = crossroads(1, discoveryPort(9), 'crash-assertion');
  const file = sandbox.file('district.json', district);
  const flags = ['--import', `${new URL('./failed-assertion.mjs', import.meta.url)}`];
  const node = sandbox.launch(['node', file, 'n1', '--crashes', sandbox.path('crashes')], {
    flags,
  });
  expect(await node.ended()).toBe(1);
  const [report] = reports();
  expect(report).toMatchObject({ name: 'n1', how: 'failSafe' });
  expect(report.error.message).toContain('AssertionError: the commit index 99 passes');
  expect(node.stderr).toContain(`the crash report is in ${report.path}`);
});

test('greenwave up restarts a crashed node with exponential backoff, but never restarts a killed node', async () => {
  const file = sandbox.file('district.json', crossroads(2, discoveryPort(8), 'crash-up'));
  const failure: FailureOptions = { how: 'throw', afterMs: 1_000, at: 'kind', in: 'n2' };
  const up = sandbox.launch(['up', file, '--json', '--crashes', sandbox.path('crashes')], {
    env: { NODE_OPTIONS: `--import=${failureModuleUrl(failure)}` },
  });
  const processLines = (node: string) =>
    up.lines.flatMap((line) => (line.kind === 'process' && line.node === node ? [line] : []));
  const ends = () =>
    processLines('n2').flatMap(({ standing, how = '' }) => (standing === 'ended' ? [how] : []));
  await up.until('a third crash', () => ends().length >= 3, 60_000);
  const waits = ends().map((how) => {
    const [, s] = /^exited with code 4; restarting in ([\d.]+) s$/.exec(how) ?? [];
    return Number(s);
  });
  for (const [k, s] of waits.slice(0, 3).entries()) {
    expect(s).toBeGreaterThanOrEqual(0.2 * 2 ** k);
    expect(s).toBeLessThanOrEqual(0.5 * 2 ** k + 0.05);
  }
  expect(reports().length).toBeGreaterThanOrEqual(3);
  const [started] = processLines('n1');
  process.kill(started?.pid ?? 0, 'SIGKILL');
  await up.until(
    'n1 to exit',
    () => processLines('n1').at(-1)?.how === 'was terminated by SIGKILL',
  );
  await up.until('a fourth crash', () => ends().length >= 4);
  expect(processLines('n1').filter(({ standing }) => standing === 'started')).toHaveLength(1);
  up.signal('SIGTERM');
  expect(await up.ended()).toBe(0);
  expect(up.lines.at(-1)).toMatchObject({ kind: 'summary', unsafe: 0 });
});

test.each(['throw', 'reject'] as const)(
  'a command without crash reports prints an uncaught error (%s)',
  async (how) => {
    const failure = { how, afterMs: 0, at: 'listening', in: 'virtual-controller' };
    const controller = sandbox.launch(['virtual-controller', '--port', `${discoveryPort(9)}`], {
      flags: ['--import', failureModuleUrl(failure)],
    });
    expect(await controller.ended()).toBe(1);
    expect(controller.stderr).toContain('thrown for a test');
  },
);
