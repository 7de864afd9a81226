/** Tests `greenwave up --city` with real processes and NATS servers. */
import { existsSync, mkdirSync } from 'node:fs';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { requireNatsServer } from '../../../cli/up/city/city-processes.ts';
import { crossroads } from '../crossroads.ts';
import { discoveryPort, processesWith, Sandbox } from '../processes.ts';
import { hasNats } from './nats.ts';

const WAIT_MS = 60_000;

let sandbox: Sandbox;
beforeEach(() => {
  sandbox = new Sandbox();
});
afterEach(() => sandbox.clear());

test('without nats-server, the error says how to install it', () => {
  expect(() => requireNatsServer({ PATH: sandbox.folder })).toThrow(
    /needs nats-server 2\.9 or later, which was not found\. .*apt-get install nats-server/,
  );
});

test.skipIf(!hasNats('greenwave up --city')).each([
  ['SIGINT', 0],
  ['SIGKILL', null],
] as const)(
  'every district reports to the control centre, and %s leaves no process or file behind',
  async (signal, exitCode) => {
    const file = sandbox.file('town.json', crossroads(2, discoveryPort(0), 'town'));
    mkdirSync(sandbox.path('tmp'));
    const up = sandbox.launch(['up', file, '--city', '--json', '--page-port', '0'], {
      env: { TMPDIR: sandbox.path('tmp') },
    });
    for (const name of ['town-1', 'town-2']) {
      const hasPlan = new RegExp(`"name":"${name}".*"text":"plan `);
      await up.until(`the plan of ${name}`, () => hasPlan.test(up.stdout), WAIT_MS);
    }
    const [, url = ''] = /"kind":"page","text":"(.+?)"/.exec(up.stdout) ?? [];
    expect((await fetch(url)).status).toBe(200);
    const [, command = ''] = /^Try: greenwave (.+)$/m.exec(up.stderr) ?? [];
    const status = sandbox.start(...command.split(' '));
    expect(await status.ended(WAIT_MS)).toBe(0);
    const [, folder = 'no folder'] = /files: (.+)$/m.exec(up.stderr) ?? [];
    expect(processesWith(folder).length).toBeGreaterThan(10);

    up.signal(signal);
    expect(await up.ended(WAIT_MS)).toBe(exitCode);
    expect(up.stderr).not.toMatch(/exited with|terminated by/);
    await expect.poll(() => processesWith(folder), { timeout: WAIT_MS }).toEqual([]);
    expect(existsSync(folder)).toBe(false);
  },
  4 * WAIT_MS,
);
