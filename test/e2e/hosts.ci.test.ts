/** Tests what real hosts do to the commands: hang-ups, long socket paths and stores in memory. */
import { existsSync, mkdirSync, mkdtempSync } from 'node:fs';
import { afterEach, beforeEach, expect, onTestFinished, test } from 'vitest';
import { isSkipped, missingForRecorder, python } from '../network/prerequisites.ts';
import { removeFolder } from '../remove-folder.ts';
import { crossroads } from './crossroads.ts';
import { discoveryPort, Sandbox } from './processes.ts';

let sandbox: Sandbox;
let file: string;
beforeEach(() => {
  sandbox = new Sandbox();
  file = sandbox.file('town.json', crossroads(1, discoveryPort(22), 'hosts'));
});
afterEach(() => sandbox.clear());

test('a node and a lamp driver without a terminal keep running after SIGHUP', async () => {
  const driver = sandbox.start('lamps', file, 'x1', '--json');
  const node = sandbox.start('node', file, 'n1', '--lamps', 'own', '--json');
  await node.fact('lamps.ready');
  // A second stop signal would end a process at once, so two hang-ups must not count as such.
  for (const process of [node, driver]) process.signal('SIGHUP');
  await node.fact('enrolment.enrolled');
  for (const process of [node, driver]) process.signal('SIGHUP');
  await node.fact('phases.changed', () => true, node.lines.length);
  expect([node.code, driver.code]).toEqual([undefined, undefined]);
});

/** Runs a command with its standard error on a pseudo-terminal. */
const WITH_TERMINAL = `import os, sys
master, slave = os.openpty()
os.set_inheritable(master, True)
os.dup2(slave, 2)
os.execv(sys.argv[1], sys.argv[1:])`;

test.skipIf(isSkipped('a node on a terminal', missingForRecorder))(
  'a node that prints to a terminal stops gracefully on SIGHUP',
  async () => {
    const via = [python, '-c', WITH_TERMINAL];
    const node = sandbox.launch(['node', file, 'n1', '--no-data', '--lamps', 'own', '--json'], {
      via,
    });
    await node.fact('wire.opened');
    node.signal('SIGHUP');
    expect(await node.ended()).toBe(0);
  },
);

test.each([
  ['lamps', 'FILE', 'x1', '--socket'],
  ['node', 'FILE', 'n1', '--lamps'],
  ['clear', 'x1', 'FILE', '--socket'],
])('%s refuses a socket path that has too many bytes', async (...args) => {
  const command = sandbox.start(...args.map((arg) => arg.replace('FILE', file)), 'ö'.repeat(54));
  expect(await command.ended()).toBe(2);
  await command.until('the error', () => command.stderr.includes('too long (108 bytes'));
});

test.runIf(process.platform === 'linux')(
  'a lamp driver replaces the stale socket of a killed driver at the longest path',
  async () => {
    mkdirSync(sandbox.path('run'));
    const start = async () => {
      const driver = sandbox.start(
        'lamps',
        file,
        'x1',
        '--socket',
        'run/'.padEnd(107, 's'),
        '--timing-warnings',
        'none',
      );
      await driver.until('the driver', () => driver.stdout.includes('controlling the lamps'));
      return driver;
    };
    const first = await start();
    first.signal('SIGKILL');
    await first.ended();
    expect((await start()).stderr).toBe('');
  },
);

test.runIf(existsSync('/dev/shm'))('a node warns that its store is in memory', async () => {
  const data = mkdtempSync('/dev/shm/greenwave-test-');
  onTestFinished(() => removeFolder(data));
  const node = sandbox.start('node', file, 'n1', '--lamps', 'own', '--data', data, '--quiet');
  await node.until('the warning', () => node.stdout.includes(`the store ${data} is in memory`));
});
