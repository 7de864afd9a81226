/** Tests the lamp driver as a process: output, signal handling and shutdown. */

import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { connectLamps } from '../../cabinet/client.ts';
import type { Lamp } from '../../protocol/cabinet/lamp.ts';
import {
  createSafetyChecker,
  type LampObservation,
} from '../../protocol/cabinet/lamp-safety-checker.ts';
import { PROGRAM } from '../program.ts';
import { waitFor } from '../wait-for.ts';
import { waitForExit } from '../wait-for-exit.ts';
import {
  quickCrossing,
  quickDistrictFile,
  START_UP_MS,
  temporaryFolder,
} from './quick-district.ts';

interface Line extends LampObservation {
  readonly node: string;
  readonly kind: string;
}

/** Returns the lamp state of north in a journal line. */
const northOf = (line: Line | undefined): Lamp | undefined => {
  const { north } = line?.lamps ?? {};
  return north;
};

const start = (args: readonly string[], environment: NodeJS.ProcessEnv = {}) => {
  const child: ChildProcess = spawn(
    process.execPath,
    [PROGRAM, 'lamps', ...args, '--timing-warnings', 'none'],
    {
      env: { ...process.env, XDG_STATE_HOME: temporaryFolder(), ...environment },
    },
  );
  let out = '';
  let stderr = '';
  child.stdout?.on('data', (bytes) => {
    out += bytes;
  });
  child.stderr?.on('data', (bytes) => {
    stderr += bytes;
  });
  onTestFinished(() => {
    child.kill('SIGKILL');
  });
  const lines = () => {
    const whole = out.split('\n').slice(0, -1);
    return whole.map((line) => JSON.parse(line) as Line);
  };
  return {
    child,
    lines,
    stderr: () => stderr,
    shows: (lamp: string) => waitFor(() => expect(northOf(lines().at(-1))).toBe(lamp)),
    exit: waitForExit(child),
  };
};

/** Connects as a node and requests one long green for north. */
const requestGreen = (path: string) => {
  const now = () => performance.now();
  const client = connectLamps({
    address: { path },
    node: 'n1',
    intersection: 'crossing',
    incarnation: 1,
    now,
    handlers: {
      onClockSync: () => {},
      onRegistered: () => {
        const rest = [{ lamp: 'red' as const, untilMs: now() + 40_000 }];
        const north = [
          { lamp: 'green' as const, untilMs: now() + 30_000 },
          { lamp: 'amber' as const, untilMs: now() + 31_000 },
          ...rest,
        ];
        const timelines = { north, south: rest, left: rest, east: rest };
        client.send({ counter: 1, notAfterMs: now() + 1_000, timelines });
      },
      onReply: () => {},
      onLampChange: () => {},
      onInput: () => {},
      onRejected: () => {},
      onConnectionLost: () => {},
    },
  });
  onTestFinished(() => client.close());
  return client;
};

test('SIGTERM during a green shows amber, then red, before the process exits', {
  tags: 'posix',
}, async () => {
  const home = temporaryFolder();
  const socket = join(home, 's');
  const args = [quickDistrictFile(home), 'crossing', '--socket', socket, '--json'];
  const { child, lines, shows, exit, stderr } = start(args);
  requestGreen(socket);
  await shows('green');
  child.kill('SIGTERM');
  expect(await exit).toBe(0);
  expect(stderr()).toBe('');
  const seen = lines();
  // On a slow host, the driver may start flashing before the node connects.
  expect(seen.map(northOf).slice(-4)).toEqual(['red', 'green', 'amber', 'red']);
  expect(seen[0]).toEqual({
    t: expect.any(Number),
    nowMs: expect.any(Number),
    node: 'n1',
    kind: 'lamps',
    intersection: 'crossing',
    lamps: { north: 'red', south: 'red', left: 'red', east: 'red' },
  });
  const checker = createSafetyChecker([quickCrossing()]);
  for (const line of seen) checker.see(line);
  expect(checker.verdict().unsafe).toEqual([]);
  expect(existsSync(socket)).toBe(false);
});

test('no number of signals cuts the exit sequence short', { tags: 'posix' }, async () => {
  const home = temporaryFolder();
  const socket = join(home, 's');
  const { child, lines, shows, exit } = start([
    quickDistrictFile(home),
    'crossing',
    '--socket',
    socket,
    '--json',
  ]);
  requestGreen(socket);
  await shows('green');
  const signals = ['SIGQUIT', 'SIGINT', 'SIGTERM', 'SIGHUP', 'SIGTSTP', 'SIGUSR2'] as const;
  // Node.js restores the default actions while it exits, so stop once the lamps are red.
  const storm = setInterval(() => {
    if (northOf(lines().at(-1)) !== 'red') for (const name of signals) child.kill(name);
  }, 50);
  await exit;
  clearInterval(storm);
  await shows('red');
  expect(lines().map(northOf).slice(-3)).toEqual(['green', 'amber', 'red']);
});

test('the driver keeps running when the reader of its output closes the pipe', {
  tags: 'posix',
}, async () => {
  const home = temporaryFolder();
  const socket = join(home, 's');
  const { child, shows, exit } = start([
    quickDistrictFile(home),
    'crossing',
    '--socket',
    socket,
    '--json',
  ]);
  await shows('red');
  child.stdout?.destroy();
  const client = requestGreen(socket);
  await waitFor(() => expect(client.clockOffset()).toBeDefined());
  await new Promise((resolve) => setTimeout(resolve, 2 * START_UP_MS));
  expect(child.exitCode).toBeNull();
  child.kill('SIGTERM');
  expect(await exit).toBe(0);
});

test('a driver on its default sockets exits after `--linger` if no node connects', async () => {
  const home = temporaryFolder();
  const args = [quickDistrictFile(home), '--linger', '0.3', '--json'];
  const { lines, exit } = start(args, { TMPDIR: home });
  expect(await exit).toBe(0);
  expect(new Set(lines().map(({ node, intersection }) => `${node} ${intersection}`))).toEqual(
    new Set(['n1 crossing', 'second second']),
  );
  expect(northOf(lines().at(-1))).toBe('flashingRed');
});

test('a second driver for the same intersection reports the first one and exits', async () => {
  const home = temporaryFolder();
  const args = [quickDistrictFile(home), 'crossing', '--json'];
  const first = start(args, { TMPDIR: home });
  await first.shows('flashingAmber');
  const second = start(args, { TMPDIR: home });
  expect(await second.exit).toBe(2);
  expect(second.stderr()).toContain('another lamp driver serves crossing');
  first.child.kill('SIGKILL');
  await first.exit;
  const third = start(args, { TMPDIR: home });
  await third.shows('flashingAmber');
});

test('a second driver for the same bulbs reports the first one and exits, even with a different TMPDIR and path', {
  tags: 'linux',
}, async () => {
  const [home, elsewhere] = [temporaryFolder(), temporaryFolder()];
  const file = quickDistrictFile(home);
  const drive = (bulbs: string, folder: string) =>
    start([file, 'crossing', '--json', '--driver', `files:${bulbs}`], { TMPDIR: folder });
  const first = drive(join(home, 'bulbs'), home);
  await first.shows('flashingAmber');
  symlinkSync(join(home, 'bulbs'), join(elsewhere, 'wires'));
  const second = drive(join(elsewhere, 'wires'), elsewhere);
  expect(await second.exit).toBe(2);
  expect(second.stderr()).toContain(
    `another lamp driver serves crossing (process ${first.child.pid}, ${elsewhere}/wires/crossing/north/red/value)`,
  );
  first.child.kill('SIGKILL');
  await first.exit;
  await drive(join(elsewhere, 'wires'), elsewhere).shows('flashingAmber');
});

test('a driver that starts while the previous one is ending a green waits until the lamps are red', {
  tags: 'posix',
}, async () => {
  const home = temporaryFolder();
  const socket = join(home, 's');
  const args = [quickDistrictFile(home), 'crossing', '--socket', socket, '--json'];
  const first = start(args);
  requestGreen(socket);
  await first.shows('green');
  first.child.kill('SIGTERM');
  await first.shows('amber');
  const second = start(args);
  await second.shows('red');
  expect(await first.exit).toBe(0);
  const seen = [...first.lines(), ...second.lines().filter(({ kind }) => kind === 'lamps')];
  const checker = createSafetyChecker([quickCrossing()]);
  for (const line of seen) checker.see(line);
  expect(checker.verdict().unsafe).toEqual([]);
});

test('a driver starts latched if a latch file exists', async () => {
  const home = temporaryFolder();
  mkdirSync(join(home, 'latches'));
  writeFileSync(join(home, 'latches', 'crossing.latch'), 'north with east\n');
  const { lines, shows } = start([
    quickDistrictFile(home),
    'crossing',
    '--socket',
    join(home, 's'),
    '--json',
    '--latch',
    join(home, 'latches'),
  ]);
  await shows('flashingRed');
  expect(lines()[0]).toMatchObject({
    kind: 'error',
    message: expect.stringContaining('still latched to flashing: north with east'),
  });
});

test.each([
  ['an unknown intersection', ['nowhere'], 'has no intersection nowhere'],
  [
    'one socket for two intersections',
    ['--socket', '/tmp/x'],
    '--socket requires exactly one intersection',
  ],
])('%s is a usage error', async (_, args, message) => {
  const { exit, stderr } = start([quickDistrictFile(temporaryFolder()), ...args]);
  expect(await exit).toBe(2);
  expect(stderr()).toContain(message);
});
