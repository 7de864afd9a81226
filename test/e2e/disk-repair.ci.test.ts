/**
 * A node whose disk is freed stores the order that it follows, and votes again, without a restart of
 * its process. The disk is a tmpfs, so these tests need permission to mount file systems.
 */
import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { firstNodePort } from '../ports.ts';
import { crossroads } from './crossroads.ts';
import { discoveryPort, type Process, Sandbox } from './processes.ts';

const DISK_BYTES = 512 * 1024;

let sandbox: Sandbox;
let disk: string;
beforeEach(({ skip }) => {
  sandbox = new Sandbox();
  disk = sandbox.path('disk');
  mkdirSync(disk);
  const { status } = spawnSync('mount', ['-t', 'tmpfs', '-o', `size=${DISK_BYTES}`, 'none', disk]);
  skip(status !== 0, 'no permission to mount a file system');
});
afterEach(async () => {
  spawnSync('umount', ['-l', disk]);
  await sandbox.clear();
});

const fill = () =>
  expect(() => writeFileSync(join(disk, 'filler'), Buffer.alloc(DISK_BYTES + 1))).toThrow(/ENOSPC/);
const free = () => rmSync(join(disk, 'filler'));

/** Starts a node with its own lamp driver. The store of n1 is on the small disk. */
const start = (id: string) => {
  const data = id === 'n1' ? join(disk, id) : sandbox.path(id);
  return sandbox.start(
    'node',
    'town.json',
    id,
    '--json',
    '--data',
    data,
    '--port',
    `${firstNodePort}`,
  );
};
const cutPower = async (...nodes: Process[]) => {
  for (const node of nodes) node.signal('SIGKILL');
  for (const node of nodes) await node.ended();
};
const greenwave = async (...args: string[]) => {
  const command = sandbox.start(...args, 'town.json');
  return { code: await command.ended(150_000), text: command.stdout };
};

const listDisplays = ({ lines }: Process, from = 0) =>
  lines.slice(from).flatMap((line) => (line.kind === 'lamps' ? Object.values(line.lamps) : []));
const hasFailedStore = ({ lines }: Process) =>
  lines.some((line) => line.kind === 'alarm' && line.alarm === 'storeFailed');
const awaitRestart = (node: Process, from: number) =>
  node.fact('membership.settled', undefined, from);
/** Waits until the node may command its lamps. */
const awaitRelease = (node: Process, from: number) =>
  node.until('the end of the start-up', () =>
    node.lines
      .slice(from)
      .some(
        (line) =>
          line.kind === 'state' &&
          line.machine === 'startup' &&
          JSON.stringify(line.value).includes('released'),
      ),
  );

const expectDarkAfterPowerCut = async () => {
  const alone = start('n1');
  // The lamp driver outlives its node, so dark lamps alone would prove nothing.
  await alone.fact('orders.changed', ({ orders }) => orders.some(({ order }) => order === 'dark'));
  await awaitRelease(alone, 0);
  await alone.until('dark lamps', () => listDisplays(alone).includes('dark'));
  expect(listDisplays(alone)).not.toContain('green');
};

test.each(['at the start', 'later'])(
  'a dark order is pending on a disk that is full %s, and is stored once the disk is freed',
  async (time) => {
    const district = crossroads(3, discoveryPort(time === 'later' ? 3 : 0));
    sandbox.file('town.json', { ...district, fallbackCycle: true });
    const peers = ['n2', 'n3'].map(start);
    let node = start('n1');
    await node.fact('replica.configured', ({ voters }) => voters.length === 3);
    await node.until('a green', () => listDisplays(node).includes('green'));
    if (time === 'at the start') await cutPower(node);
    fill();
    if (time === 'at the start') node = start('n1');
    // The last page of LevelDB's log still has room for a few entries.
    for (let count = 0; count < 20 && !hasFailedStore(node); count += 1)
      await greenwave('order', 'x2', count % 2 === 0 ? 'fixed' : 'normal');

    expect(await greenwave('order', 'x1', 'dark')).toEqual({
      code: 1,
      text: expect.stringMatching(/Pending: the lamps show it now.*store of n1.*power cut/),
    });
    // Only the node's memory has the order now.
    await cutPower(...peers);
    const from = node.lines.length;
    free();
    await awaitRestart(node, from);
    await awaitRelease(node, from);
    expect(listDisplays(node, from)).not.toContain('green');
    await cutPower(node);
    await expectDarkAfterPowerCut();

    // With one peer, only the vote of n1 makes a majority.
    start('n2');
    expect(await greenwave('order', 'x1', 'flash')).toMatchObject({ code: 0 });
  },
);

test('a new crossing on a full disk keeps its cluster and its order once the disk is freed', async () => {
  sandbox.file('town.json', crossroads(1, discoveryPort(1)));
  fill();
  const node = start('n1');
  await node.until('a green', () => listDisplays(node).includes('green'));
  expect(await greenwave('order', 'x1', 'dark')).toMatchObject({ code: 1 });
  const from = node.lines.length;
  free();
  await awaitRestart(node, from);
  await cutPower(node);
  await expectDarkAfterPowerCut();
  expect(await greenwave('order', 'x1', 'normal')).toMatchObject({ code: 0 });
});

test('a crossing whose store is damaged on a full disk replaces it, and waits instead of showing green', async () => {
  sandbox.file('town.json', crossroads(1, discoveryPort(4)));
  const first = start('n1');
  await first.until('a green', () => listDisplays(first).includes('green'));
  expect(await greenwave('order', 'x1', 'dark')).toMatchObject({ code: 0 });
  await cutPower(first);
  fill();
  const node = start('n1');
  await node.fact('orders.changed');
  writeFileSync(join(disk, 'n1', 'CONFIRMED'), '');
  free();
  await node.until('the wait', () =>
    node.lines.some((line) => line.kind === 'startup' && line.status === 'damagedStore'),
  );
  expect(listDisplays(node)).not.toContain('green');
});

test('the checks of a nearly full disk leave its files as they are', async () => {
  sandbox.file('town.json', crossroads(1, discoveryPort(2)));
  const first = start('n1');
  await first.fact('replica.configured');
  await cutPower(first);
  // The alarm history is no part of the store, and records this failure too.
  const listFiles = () =>
    readdirSync(join(disk, 'n1')).filter((name) => !name.startsWith('ALARMS'));
  const before = listFiles();
  writeFileSync(join(disk, 'spare'), Buffer.alloc(8 * 1024));
  fill();
  rmSync(join(disk, 'spare'));
  const node = start('n1');
  await node.until('the alarm', () => hasFailedStore(node));
  await sleep(5_000);
  expect(listFiles()).toEqual(before);
});
