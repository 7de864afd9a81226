/** Tests that a node remembers the hosts of its peers across restarts. */
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { openKnownPeers } from '../../../runtime/store/known-peers.ts';
import { SEEDS_MAX } from '../../../transport/seed-peers/seed-peers.ts';
import { removeFolder } from '../../remove-folder.ts';

const createFolder = () => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-peers-'));
  onTestFinished(() => removeFolder(folder));
  return folder;
};
const open = (folder: string) => openKnownPeers(folder, ['127.0.0.1'], expect.unreachable);

const restartAfter = async (joins: readonly (readonly [string, string])[]) => {
  const folder = createFolder();
  const peers = await open(folder);
  const fields = { port: 6000, peerIncarnation: 1, store: 's', at: 0 };
  for (const [peer, host] of joins)
    peers.record({ type: 'membership.joined', peer, host, ...fields });
  await peers.flush();
  return (await open(folder)).seeds();
};

test('the latest host of each peer is a seed after a restart', async () => {
  const seeds = await restartAfter([
    ['n2', '127.0.0.2'],
    ['n3', '127.0.0.3'],
    ['n2', '127.0.0.4'],
  ]);
  expect(seeds).toEqual(['127.0.0.1', '127.0.0.4', '127.0.0.3']);
});

test('a large district stays within the limit of seeds, and keeps the configured one', async () => {
  const seeds = await restartAfter(
    Array.from({ length: 200 }, (_, k) => [`n${k}`, `127.0.1.${k}`]),
  );
  expect([seeds.length, seeds[0]]).toEqual([SEEDS_MAX, '127.0.0.1']);
});

test('damaged lines are ignored', async () => {
  const folder = createFolder();
  writeFileSync(join(folder, 'PEERS'), '\0\0\n0.0.0.0 n4\nname n5\n127.0.0.2 n2\r\n127.0.');
  expect((await open(folder)).seeds()).toEqual(['127.0.0.1', '127.0.0.2']);
});
