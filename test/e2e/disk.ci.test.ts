/**
 * A node whose disk is full, at startup or later, reports the error and stops voting, but continues
 * to control its lamps. A journal on a full disk resumes once space is available. The disk is a
 * tmpfs, so these tests need permission to mount file systems.
 */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { crossroads } from './crossroads.ts';
import { discoveryPort, type Process, Sandbox } from './processes.ts';

const KILOBYTES = 256;

const mountAt = (path: string) =>
  execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${KILOBYTES}k`, 'none', path], {
    stdio: 'ignore',
  });
const unmount = (path: string) => execFileSync('umount', ['-l', path], { stdio: 'ignore' });

let sandbox: Sandbox;
let disk: string;
let isMounted = false;
beforeEach(() => {
  sandbox = new Sandbox();
  disk = sandbox.path('disk');
  mkdirSync(disk);
  try {
    mountAt(disk);
    isMounted = true;
  } catch {
    isMounted = false;
  }
});
afterEach(async () => {
  if (isMounted) unmount(disk);
  await sandbox.clear();
});

/** Fills the file system. */
const fill = () => {
  try {
    writeFileSync(join(disk, 'filler'), Buffer.alloc(KILOBYTES * 1024));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') throw error;
  }
};

const start = (port: number): Process => {
  const file = sandbox.file('crossroads.json', crossroads(1, port));
  return sandbox.start('node', file, 'n1', '--json', '--data', join(disk, 'n1'));
};

const waitForError = (node: Process, text: RegExp) =>
  node.until(`an error matching ${text}`, () =>
    node.lines.find((line) => line.kind === 'error' && text.test(line.message)),
  );

const greenAfter = (node: Process, from: number) =>
  node.until('a green lamp', () =>
    node.lines
      .slice(from)
      .some((line) => line.kind === 'lamps' && Object.values(line.lamps).includes('green')),
  );

test('a node reports a disk that is full at startup, and still controls its lamps', async (test) => {
  if (!isMounted) test.skip('no permission to mount a file system');
  fill();
  const node = start(discoveryPort(14));
  await waitForError(node, /cannot be used as a store: the disk is full.*runs its lamps/);
  await greenAfter(node, 0);
  expect(node.code).toBeUndefined();
});

test('when the disk fills up, the node reports it once, stops voting, and continues to control its lamps', async (test) => {
  if (!isMounted) test.skip('no permission to mount a file system');
  const node = start(discoveryPort(15));
  await node.fact('replica.committed', ({ command }) => command.kind === 'plan.adopt');
  await greenAfter(node, 0);
  fill();
  const from = node.lines.length;
  // Add nodes to trigger commits. Every commit is persisted, so a write soon fails on the full
  // disk.
  const more = sandbox.file('more.json', crossroads(5, discoveryPort(15)));
  for (const id of ['n2', 'n3', 'n4', 'n5']) sandbox.start('node', more, id, '--json');
  await waitForError(
    node,
    /the store cannot be written, so this node has stopped voting: the disk is full/,
  );
  await greenAfter(node, from);
  const diskErrors = node.lines.filter(
    (line) => line.kind === 'error' && /stopped voting: the disk is full/.test(line.message),
  );
  expect(diskErrors).toHaveLength(1);
  expect(node.code).toBeUndefined();
});

test('a journal on a full disk resumes with complete lines once space is available', async (test) => {
  if (!isMounted) test.skip('no permission to mount a file system');
  const file = sandbox.file('crossroads.json', crossroads(1, discoveryPort(0)));
  const [journal, socket] = [join(disk, 'lamps.jsonl'), sandbox.path('s')];
  const driver = sandbox.launch(['lamps', file, 'x1', '--socket', socket, '--json'], {
    via: ['sh', '-c', `exec "$@" >> ${journal}`, 'sh'],
  });
  let sentCount = 0;
  /** Sends an invalid message, for which the driver writes one journal line. */
  const sendInvalidMessage = () =>
    vi.waitFor(
      () =>
        new Promise<void>((resolve, reject) => {
          const client = connect({ path: socket });
          client.on('error', reject);
          client.once('data', () => {
            sentCount += 1;
            client.end(resolve);
          });
          client.write('hello\n');
        }),
      20_000,
    );
  await sendInvalidMessage();
  fill();
  const sizes = new Set<number>();
  // Keep writing until the last allocated page of the journal file is also full.
  while (!sizes.has(statSync(journal).size) || sentCount < 60) {
    sizes.add(statSync(journal).size);
    await sendInvalidMessage();
  }
  rmSync(join(disk, 'filler'));
  await sendInvalidMessage();
  await vi.waitFor(() => {
    const lines = readFileSync(journal, 'utf8').trimEnd().split('\n');
    const kinds = lines.map((line) => JSON.parse(line).kind);
    expect(kinds.filter((kind) => kind === 'refused')).toHaveLength(sentCount);
  }, 20_000);
  expect(driver.code).toBeUndefined();
});
