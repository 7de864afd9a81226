/**
 * Tests the package's systemd units. A node and a lamp driver must run under their units' system
 * call filters, and write only to the paths that the units allow.
 *
 * systemd does not need to be running. `systemd-analyze` lists the calls in a group such as
 * `@system-service`, and the filter is applied with libseccomp, which systemd also uses.
 */

import { execFileSync } from 'node:child_process';
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { startAgent } from '../../gateways/ntcip/virtual-controller/agent.ts';
import { VirtualController } from '../../gateways/ntcip/virtual-controller/controller.ts';
import { defaultDatabase } from '../../gateways/ntcip/virtual-controller/database.ts';
import type { Lamp } from '../../protocol/cabinet/lamp.ts';
import type { DistrictFile } from '../../protocol/district/district.ts';
import { describeController } from '../../tools/ntcip/virtual-cabinet.ts';
import { acceptTimes } from '../cabinet/accepted-times.ts';
import { quickCrossing } from '../cabinet/quick-district.ts';
import { blocksOf } from '../docs/blocks.ts';
import { isReleased } from '../gateways/ntcip/cabinet-setup.ts';
import { isSkipped, python } from '../network/prerequisites.ts';
import { BUNDLED_PROGRAM } from '../program.ts';
import { ROOT } from '../source-text.ts';
import { httpRequest } from './metrics/http-client.ts';
import { discoveryPort, type Process, Sandbox } from './processes.ts';

const filter = fileURLToPath(new URL('./system-call-filter.py', import.meta.url));

/** Parses the settings of a systemd unit file, assuming that each key occurs only once. */
const unit = (name: string): ReadonlyMap<string, string> => {
  const text = readFileSync(join(ROOT, `systemd/greenwave-${name}@.service`), 'utf8');
  return new Map(
    [...text.matchAll(/^(\w+)=(.*)$/gm)].map(([, key = '', value = '']) => [key, value]),
  );
};
const lamps = unit('lamps');
const node = unit('node');
const metrics = unit('metrics');
const rsmp = unit('rsmp');
const splitSetting = (settings: ReadonlyMap<string, string>, key: string): string[] =>
  (settings.get(key) ?? '').split(' ').filter(Boolean);

const outputOf = (command: string, ...args: string[]): string | undefined => {
  try {
    return execFileSync(command, args, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'] });
  } catch {
    return undefined;
  }
};

/** All system call groups that this host's systemd defines, with their members. */
const groups = new Map(
  (outputOf('systemd-analyze', 'syscall-filter') ?? '')
    .split(/^(?=@)/m)
    .map((text) => text.split('\n').map((line) => line.trim()))
    .map(([name = '', ...members]) => [name, members.filter((one) => /^@?\w/.test(one))]),
);
const callsIn = (name: string): string[] =>
  (groups.get(name) ?? [name]).flatMap((one) => (one === name ? [one] : callsIn(one)));

const missing = [
  ...(groups.has('@system-service') ? [] : ['systemd-analyze (apt-get install systemd)']),
  ...(outputOf(python, '-c', 'import ctypes; ctypes.CDLL("libseccomp.so.2")') === undefined
    ? ['python3 and libseccomp (apt-get install python3 libseccomp2)']
    : []),
];

describe.each([
  ['lamps', lamps],
  ['node', node],
])('the %s unit', (_, settings) => {
  test('allows writing to every file and directory on its command line', () => {
    expect(settings.get('ProtectSystem')).toBe('strict');
    const state = `/var/lib/${settings.get('StateDirectory')}/`;
    const args = splitSetting(settings, 'ExecStart');
    const written = ['--driver', '--latch', '--data', '--crashes'].flatMap((option) =>
      args.includes(option) ? [args[args.indexOf(option) + 1] ?? ''] : [],
    );
    expect(written.length).toBeGreaterThan(1);
    expect(args).toContain('--crashes');
    for (const path of written) expect(path.replace(/^files:/, '')).toMatch(RegExp(`^${state}`));
    expect(settings.get('Environment')).toBe(`TMPDIR=/run/${settings.get('RuntimeDirectory')}`);
  });

  test('has no setting that would terminate a healthy Node.js process', () => {
    for (const key of ['WatchdogSec', 'MemoryDenyWriteExecute']) {
      expect(settings.has(key), key).toBe(false);
    }
    expect(settings.get('Type')).toBe('exec');
  });
});

describe.skipIf(isSkipped('processes under the filters of the systemd units', missing))(
  'under the system call filters of their units',
  () => {
    let sandbox: Sandbox;
    beforeEach(() => {
      sandbox = new Sandbox();
    });
    afterEach(() => sandbox.clear());

    /** Runs the `ExecStart` command of a systemd unit, substituting this test's directories. */
    const launch = (
      settings: ReadonlyMap<string, string>,
      values: Record<string, string>,
      ...more: readonly string[]
    ) => {
      const allowed = splitSetting(settings, 'SystemCallFilter');
      // If the systemd unit has no system call filter, allow every system call.
      const calls = (allowed.length > 0 ? allowed : [...groups.keys()]).flatMap(callsIn);
      const families = splitSetting(settings, 'RestrictAddressFamilies').join();
      const [, ...args] = splitSetting(settings, 'ExecStart').map((token) =>
        Object.entries(values).reduce((text, [from, to]) => text.replace(from, to), token),
      );
      const via = [python, filter, families, [...new Set(calls)].join()];
      return sandbox.launch([...args, ...more], { via, env: { TMPDIR: sandbox.folder } });
    };

    const prepare = async () => {
      const district: DistrictFile = {
        name: 'units',
        intersections: [acceptTimes(quickCrossing())],
        discovery: { port: discoveryPort(14) },
      };
      const file = sandbox.file('town.json', district);
      const add = 'key add town.json --offline --key-file admin.key';
      for (const words of [
        'key init town.json',
        `${add} --all-boards`,
        `${add} --person ann --commands clear`,
      ])
        expect(await sandbox.start(...words.split(' ')).ended()).toBe(0);
      renameSync(sandbox.path(`${district.intersections[0]?.node}.key`), sandbox.path('town.key'));
      return {
        '/etc/greenwave/town.json': file,
        '/etc/greenwave': sandbox.folder,
        '/var/lib/greenwave': sandbox.folder,
        '%i': 'crossing',
        '${NODE}': district.intersections[0]?.node ?? '',
        '${INTERFACE}': '127.0.0.1',
      };
    };

    const waitForLamp = (driver: Process, lamp: string) =>
      driver.until(lamp, () =>
        driver.lines.some(
          (line) => line.kind === 'lamps' && Object.values(line.lamps).includes(lamp as Lamp),
        ),
      );

    test('a node and its lamp driver show a green, report their metrics, and shut down', async () => {
      const values = await prepare();
      const driver = launch(lamps, values);
      const controller = launch(node, values);
      await controller.fact('wire.opened');
      await waitForLamp(driver, 'green');
      const exporter = launch(metrics, values, '--port', '0');
      const url = await exporter.until(
        'the metrics URL',
        () => /^http:\S+/.exec(exporter.stdout)?.[0],
      );
      expect(await httpRequest(new URL('/readyz', url))).toEqual({ status: 200, body: 'ok\n' });
      controller.signal('SIGTERM');
      expect(await controller.ended()).toBe(0);
      driver.signal('SIGTERM');
      expect(await driver.ended()).toBe(0);
    });

    test('the RSMP gateway sends its Version message to the supervisor', async () => {
      const values = await prepare();
      const driver = launch(lamps, values);
      const controller = launch(node, values);
      await controller.fact('wire.opened');
      let received = '';
      const room = createServer((socket) => {
        socket.on('error', () => {});
        socket.on('data', (bytes) => {
          received += bytes.toString();
        });
      });
      await new Promise<void>((listening) => room.listen(0, '127.0.0.1', listening));
      const { port } = room.address() as AddressInfo;
      const supervisor = `--supervisor=127.0.0.1:${port}`;
      const key = ['--key-file', sandbox.path('town.key')];
      const gateway = launch(rsmp, { ...values, $RSMP: supervisor }, ...key);
      await vi.waitFor(() => expect(received).toContain('"type":"Version"'), 20_000);
      for (const one of [gateway, controller, driver]) {
        one.signal('SIGTERM');
        expect(await one.ended()).toBe(0);
      }
      room.close();
    });

    test('the NTCIP client steers a controller, and releases it', async ({ onTestFinished }) => {
      const values = await prepare();
      const controller = new VirtualController(defaultDatabase());
      const agent = await startAgent(controller, { port: 0 });
      onTestFinished(() => agent.close());
      const { file } = await describeController(controller);
      sandbox.file('town.json', { ...file, discovery: { port: discoveryPort(14) } });
      const client = launch(unit('ntcip'), {
        ...values,
        '%i': 'x1',
        '${CONTROLLER}': `127.0.0.1:${agent.port}`,
        $NTCIP_OPTIONS: '--steer',
      });
      await vi.waitUntil(() => !isReleased(controller), 30_000);
      await client.until('the rate', () => client.stderr.includes('polls a second'));
      client.signal('SIGTERM');
      expect([await client.ended(), isReleased(controller)]).toEqual([0, true]);
    });

    test('the inputs report a contact that cannot be read', async () => {
      const values = await prepare();
      const channels = [{ kind: 'preempt', group: 'north', file: 'missing' }];
      sandbox.file('crossing.wiring.json', { channels });
      const inputs = launch(unit('inputs'), values);
      await inputs.until('the failure', () => inputs.stdout.includes('cannot be read'));
      inputs.signal('SIGTERM');
      expect(await inputs.ended()).toBe(0);
    });

    test('the documented command clears a latch', async () => {
      const driver = launch(lamps, await prepare());
      await waitForLamp(driver, 'flashingAmber');
      writeFileSync(sandbox.path('bulbs/crossing/north/green/value'), '1\n', { flag: 'r+' });
      await driver.until('a latch', () =>
        driver.lines.some((line) => line.kind === 'error' && line.message.startsWith('latched')),
      );
      writeFileSync(sandbox.path('bulbs/crossing/north/green/value'), '0\n', { flag: 'r+' });
      const [printed = ''] = blocksOf('docs/operate/installation.md', 'sh').filter((block) =>
        block.includes('greenwave clear'),
      );
      const command = printed
        .replace('sudo -u greenwave', 'env')
        .replace('/run/greenwave', sandbox.folder)
        .replace(
          ' greenwave clear x1 /etc/greenwave',
          ` "$0" "$1" clear crossing ${sandbox.folder}`,
        );
      // Retry, because the lamp driver refuses to clear a fault until one flash cycle has passed
      // since the repair.
      await vi.waitFor(() => {
        const args = ['-c', command, process.execPath, BUNDLED_PROGRAM];
        const output = execFileSync('sh', args, { cwd: sandbox.folder, encoding: 'utf8' });
        expect(output).toContain('Cleared: the intersection shows steady red');
      }, 20_000);
    });
  },
);
