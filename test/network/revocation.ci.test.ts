/**
 * Revokes keys in a district of five hosts, of which one is off. Every host has its own key file and
 * state directory, and every step is a command that an operator would type.
 */
import { mkdirSync, rmSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { type Process, Sandbox } from '../e2e/processes.ts';
import { ownIntersections } from './districts.ts';
import { Network } from './network.ts';
import { isSkipped, missingForHosts } from './prerequisites.ts';
import { SEED } from './rounds.ts';

const HOSTS = [1, 2, 3, 4, 5];
const OFFICE = 'office';
const THIEF = 'thief';
const WAIT_MS = 90_000;
const SPREAD_MS_MAX = 5_000;
const POLLING = { timeout: WAIT_MS, interval: 100 };

describe.skipIf(isSkipped('revocation', missingForHosts))('five hosts with their own keys', () => {
  const sandbox = new Sandbox();
  const nodes = new Map<number, Process>();
  const drivers = new Map<number, Process>();
  let network: Network;

  const launch = (host: string, words: string): Process => {
    const home = sandbox.path(host);
    mkdirSync(home, { recursive: true });
    return sandbox.launch(words.replace('HERE', network.addressOf(host)).split(' '), {
      via: network.enter(host, { monotonicAheadS: 0 }),
      env: { XDG_STATE_HOME: home, TMPDIR: home },
    });
  };
  const run = async (host: string, words: string) => {
    const command = launch(host, words);
    const code = await command.ended(WAIT_MS);
    return { code, text: command.stdout + command.stderr, json: () => JSON.parse(command.stdout) };
  };
  const administer = (words: string, key = 'admin') =>
    run(OFFICE, `${words} town.json --interface HERE --key-file ${key}.key --json`);

  const startDriver = (k: number) =>
    drivers.set(k, launch(`n${k}`, `lamps town.json x${k} --key-file n${k}.key --json`));
  const startNode = (k: number) => {
    const files = `--key-file n${k}.key --data n${k}/store --lamps own`;
    nodes.set(k, launch(`n${k}`, `node town.json n${k} --interface HERE ${files} --json`));
  };
  const boot = async (hosts: readonly number[]) => {
    for (const k of hosts) startDriver(k);
    for (const k of hosts) startNode(k);
    await Promise.all(
      hosts.map((k) => {
        const node = nodes.get(k);
        return node?.until('the enrolment', () => node.findFact('enrolment.enrolled'), WAIT_MS);
      }),
    );
  };
  const cutPower = async (hosts: readonly number[]) => {
    const running = hosts.flatMap((k) => [nodes.get(k) ?? [], drivers.get(k) ?? []].flat());
    for (const one of running) one.signal('SIGKILL');
    await Promise.all(running.map((one) => one.ended()));
  };

  /** Asks a lamp driver to clear its latch. The key's owner has never heard of a revocation. */
  const clear = async (k: number, key: string) => {
    const command = sandbox.launch(['clear', `x${k}`, 'town.json', '--key-file', `${key}.key`], {
      env: { XDG_STATE_HOME: sandbox.path('uninformed'), TMPDIR: sandbox.path(`n${k}`) },
    });
    return `${await command.ended(WAIT_MS)} ${command.stdout}${command.stderr}`;
  };
  const expectAlarm = (k: number, name: string) => {
    const hasAlarm = () =>
      nodes.get(k)?.findFact('wire.revokedKeyUsed', (one) => one.name === name);
    return expect.poll(hasAlarm, POLLING).toBeDefined();
  };
  const cabinets = (...hosts: number[]) =>
    hosts.flatMap((k) => ['node', 'driver'].map((kind) => ({ kind, name: `n${k}` })));
  const listKeys = async () => (await administer('key list --wait 3')).json();
  /** Checks who has stored the latest record, and that all nodes applied it within the limit. */
  const expectConfirmed = async (running: number[], off: number[]) => {
    await expect
      .poll(listKeys, POLLING)
      .toMatchObject({ confirmed: cabinets(...running), unconfirmed: cabinets(...off) });
    const times = running.map((k) => {
      const changes = (nodes.get(k)?.lines ?? []).flatMap((line) =>
        line.kind === 'fact' && line.event.type === 'wire.keysChanged'
          ? { atMs: line.t, digest: line.event.status.digest }
          : [],
      );
      return changes.find(({ digest }) => digest === changes.at(-1)?.digest)?.atMs ?? Number.NaN;
    });
    expect(Math.max(...times) - Math.min(...times)).toBeLessThan(SPREAD_MS_MAX);
  };

  beforeAll(async () => {
    const hosts = [...HOSTS.map((k) => `n${k}`), OFFICE, THIEF];
    network = await Network.open(hosts, sandbox.folder, SEED);
    sandbox.file('town.json', ownIntersections.district);
    for (const words of [
      'key init town.json',
      'key add town.json --all-boards --offline --key-file admin.key',
      'key add town.json --administrator laptop --offline --key-file root.key',
    ])
      expect(await run(OFFICE, words)).toMatchObject({ code: 0 });
    await boot(HOSTS);
    await vi.waitFor(async () => {
      expect((await administer('status --for 2')).json().groups[0].voters).toHaveLength(5);
    }, POLLING);
    await cutPower([5]);
  });
  afterAll(async () => {
    for (const one of sandbox.processes) one.signal('SIGKILL');
    await sandbox.clear();
    await network?.close();
  });

  test('a lost laptop is refused by every running node and driver, on an open connection too', async () => {
    expect((await administer('order x1 flash', 'laptop')).code).toBe(0);
    expect(await clear(2, 'laptop')).toMatch(/^0 /);
    const watcher = launch(THIEF, 'watch town.json --interface HERE --key-file laptop.key --json');
    await watcher.until('the first lines', () => watcher.lines.length > 0);

    expect(await administer('key revoke laptop')).toMatchObject({
      code: 2,
      text: expect.stringMatching(/not revoked yet.*flash.*--keep-all/s),
    });
    const { code, json } = await administer('key revoke laptop --keep-all --wait 2');
    expect({ code, ...json() }).toMatchObject({
      code: 1,
      keptCommands: [{ text: expect.stringContaining('flash') }],
    });
    await expectConfirmed([1, 2, 3, 4], [5]);
    for (const k of [1, 2, 3, 4]) {
      await expectAlarm(k, 'laptop');
      expect(await clear(k, 'laptop')).toMatch(/^[12] .*the key of laptop is revoked/s);
    }
    watcher.signal('SIGKILL');
  });

  test("a contractor's key expires without a command", async () => {
    await administer('key add --person week --commands clear --expires 7d --offline');
    expect(await clear(1, 'week')).toMatch(/^0 /);
    const permissions = '--commands clear,order --expires 1s --offline';
    const { json } = await administer(`key add --person crew ${permissions}`);
    await expect.poll(Date.now, POLLING).toBeGreaterThan(json().keys[0].expiresMs);
    expect(await clear(1, 'crew')).toMatch(/^[12] .*the key of crew expired/s);
    expect(await administer('order x2 dark', 'crew')).toMatchObject({
      code: 2,
      text: expect.stringContaining('the key of crew expired'),
    });
  });

  test('a missing board is locked out, even while it runs', async () => {
    expect((await administer('key revoke n4 --wait 2')).json().unconfirmed).toEqual(
      expect.arrayContaining(cabinets(5)),
    );
    await expectConfirmed([1, 2, 3], [5]);
    for (const k of [1, 2, 3]) await expectAlarm(k, 'n4');
    await cutPower([4]);
  });

  test('revocations outlast a power cut, and reach the cabinet that was off', async () => {
    await cutPower([1, 2, 3]);
    startDriver(1);
    await expect.poll(() => clear(1, 'laptop'), POLLING).toMatch(/the key of laptop is revoked/);
    await cutPower([1]);
    await boot([1, 2, 3, 5]);
    await expect
      .poll(listKeys, POLLING)
      .toMatchObject({ confirmed: cabinets(1, 2, 3, 5), unconfirmed: [] });
    expect(await clear(5, 'laptop')).toMatch(/the key of laptop is revoked/);
    expect(
      await run(THIEF, 'key list town.json --interface HERE --key-file laptop.key --wait 2'),
    ).toMatchObject({
      code: 1,
    });
    for (const k of [1, 2, 3, 5]) await expectAlarm(k, 'laptop');
  });

  test('a retired board that returns with an empty disk raises an alarm, and does not join', async () => {
    const { code, json } = await administer('retire x3');
    expect({ code, ...json().keys }).toMatchObject({
      code: 0,
      revoked: [expect.stringMatching(/^n3@/)],
    });
    await expectConfirmed([1, 2, 5], []);
    await cutPower([3]);
    rmSync(sandbox.path('n3'), { recursive: true });
    const since = nodes.get(1)?.lines.length;
    startDriver(3);
    startNode(3);
    const findReturn = () =>
      nodes.get(1)?.findFact('wire.revokedKeyUsed', ({ name }) => name === 'n3', since);
    await expect.poll(findReturn, POLLING).toBeDefined();
    const status = (await administer('status --for 2')).json();
    expect(status.groups).toMatchObject([{ view: ['n1', 'n2', 'n5'] }]);
    expect(JSON.stringify(status)).toContain('revokedKey');
  });
});
