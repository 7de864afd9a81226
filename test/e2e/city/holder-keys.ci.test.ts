/** Runs two gateways of a district with holders' keys, and revokes a person and a gateway. */
import { setTimeout as wait } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { createKeyFile, replaceKeyFiles } from '../../../runtime/keys/key-file.ts';
import { SampleKeys } from '../../../tools/sample-keys.ts';
import { crossroads } from '../crossroads.ts';
import { type RunningDistrict, startDistrict } from '../district.ts';
import { discoveryPort, type Process, Sandbox } from '../processes.ts';
import { hasNats, NatsServer } from './nats.ts';

const sandbox = new Sandbox();
const keys = new SampleKeys('holders');
const isAvailable = hasNats("tests of gateways with holders' keys");
let run: RunningDistrict;
let server: NatsServer;
let gateway: Process;

const keyOption = (name: string) => ['--key-file', sandbox.path(`${name}.key`)];
const createKey = (...args: Parameters<SampleKeys['file']>) =>
  createKeyFile(sandbox.path(`${args[0]}.key`), keys.file(...args));

/** Starts a command with a state folder of its own, as if each holder had its own host. */
const launch = (name: string, ...args: readonly string[]) =>
  sandbox.launch([...args, run.file, '--nats', server.url, ...keyOption(name)], {
    env: { XDG_STATE_HOME: sandbox.path(`state-${name}`) },
  });

const runAs = async (name: string, ...args: readonly string[]) => {
  const process = launch(name, ...args);
  return { code: await process.ended(90_000), stderr: process.stderr };
};
const refused = (reason: string) => ({ code: 2, stderr: expect.stringContaining(reason) });

const startGateway = async (name: string) => {
  createKey(name, { role: 'gateway', commands: ['order'] });
  const process = launch(name, 'city');
  await process.until('commands', () => process.stdout.includes('accepting commands'));
  return process;
};

/** Adds a revocation to the key file of a node, from which it spreads. */
const revoke = async (name: string) => {
  const node = run.nodes.get('n1')!;
  const countReloads = () => `${node.stdout}${node.stderr}`.split('reloaded the keys').length;
  const before = countReloads();
  const content = keys.file('n1');
  const records = [...content.records, keys.revocation(name)];
  replaceKeyFiles([{ file: sandbox.path('n1.key'), content: { ...content, records } }]);
  await node.until('a reload', () => countReloads() > before);
  await wait(5_000);
};

beforeAll(async () => {
  if (!isAvailable) return;
  server = await NatsServer.open(sandbox);
  createKey('n1');
  createKey('ann', { role: 'person', commands: ['order'] });
  createKey('bob', { role: 'person' });
  createKey('eve', { role: 'person', commands: ['order'], expiresMs: Date.UTC(2020, 0, 1) });
  run = await startDistrict(sandbox, crossroads(1, discoveryPort(24), keys.district), keyOption);
  gateway = await startGateway('first');
});
afterAll(async () => {
  await server?.kill();
  await sandbox.clear();
});

describe.skipIf(!isAvailable)('through a gateway', () => {
  test('a key that the district has never seen gives the commands that it permits', async () => {
    expect(await runAs('ann', 'order', 'x1', 'flash')).toEqual({ code: 0, stderr: '' });
    expect(gateway.stdout).toMatch(/command from the control centre: .*ann/);
    expect(await runAs('bob', 'status')).toMatchObject({ stderr: '' });
    expect(await runAs('eve', 'order', 'x1', 'normal')).toEqual(refused('eve expired'));
  });

  test("a gateway with a board's key warns, and does not displace the other", async () => {
    const other = launch('n1', 'city');
    await other.until('a warning', () => other.stdout.includes('not the key of a gateway'));
    expect(await runAs('bob', 'order')).toEqual({ code: 0, stderr: '' });
    other.signal('SIGKILL');
  });

  test('a revoked person is refused within 5 s', async () => {
    await revoke('ann');
    expect(await runAs('ann', 'order', 'x1', 'normal')).toEqual(refused('ann is revoked'));
  });

  test('a client learns from one gateway that another is revoked, and refuses that one', async () => {
    gateway.signal('SIGSTOP');
    const second = await startGateway('second');
    await revoke('first');
    expect(await runAs('bob', 'order')).toEqual({ code: 0, stderr: '' });
    second.signal('SIGKILL');
    gateway.signal('SIGCONT');
    expect(await runAs('bob', 'order')).toEqual(
      refused('the response failed authentication: the key of first is revoked'),
    );
  });
});
