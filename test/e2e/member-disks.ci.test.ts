/** Tests members of an application's cluster whose `data` directory is unusable. */

import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { type Fact, joinCluster } from '../../library/cluster.ts';
import { firstNodePort } from '../ports.ts';
import { removeFolder } from '../remove-folder.ts';
import { discoveryPort } from './processes.ts';

const WAIT = { timeout: 30_000 };

const createFolder = () => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-member-'));
  onTestFinished(() => removeFolder(folder));
  return folder;
};

const start = async (cluster: string, id: string, data: string) => {
  const events: Fact[] = [];
  const errors: string[] = [];
  const member = await joinCluster({
    cluster,
    id,
    data,
    discovery: { port: discoveryPort(0), tcpPort: firstNodePort },
    onEvent: (event) => events.push(event),
    onError: (message) => errors.push(message),
  });
  onTestFinished(() => member.stop());
  const state = () => member.currentNode.getSnapshot('replica')?.context.state;
  const listVoters = () => state()?.voters.map(({ node }) => node);
  const listLeaders = () =>
    events.flatMap((event) => (event.type === 'election.elected' ? [event.leader] : []));
  return { member, errors, state, listVoters, listLeaders };
};

test('a member whose directory is unusable founds no cluster, and votes only after the repair', async () => {
  const folder = createFolder();
  // Permissions would not stop root.
  const obstacle = join(folder, 'volume');
  writeFileSync(obstacle, '');
  // With the lowest id and the earliest start, it would otherwise be the founder.
  const broken = await start('unusable', 'a', join(obstacle, 'data'));
  expect(broken.errors).toEqual([expect.stringContaining('cannot be used as a store')]);
  const first = await start('unusable', 'b', join(folder, 'b'));
  await expect.poll(broken.listLeaders, WAIT).toEqual(['b']);
  await start('unusable', 'c', join(folder, 'c'));
  await expect.poll(() => first.state()?.members.map(({ node }) => node), WAIT).toEqual(['b', 'c']);
  rmSync(obstacle);
  await expect.poll(() => first.listVoters()?.toSorted(), WAIT).toEqual(['a', 'b', 'c']);
});

test('a disk that has turned read-only can be unmounted, and is used again once it is back', {
  tags: 'linux',
}, async ({ skip }) => {
  const folder = createFolder();
  const [image, disk] = [join(folder, 'image'), join(folder, 'disk')];
  const succeeds = (program: string, ...args: string[]) => spawnSync(program, args).status === 0;
  const mount = () => succeeds('mount', '-o', 'loop', image, disk);
  mkdirSync(disk);
  skip(!succeeds('mkfs.ext4', '-q', image, '8M') || !mount(), 'cannot mount an ext4 image');
  onTestFinished(() => void succeeds('umount', '-l', disk));
  const { member, errors, listVoters, listLeaders } = await start('ext4', 'a', join(disk, 'a'));
  await expect.poll(() => member.currentNode.read(), WAIT).toHaveProperty('state');
  // ext4 does the same after an error.
  expect(succeeds('mount', '-o', 'remount,abort', disk)).toBe(true);
  void member.currentNode.propose({ kind: 'merge.record' });
  await expect.poll(() => errors.join(), WAIT).toContain('cannot be written');
  await expect.poll(() => succeeds('umount', disk), { ...WAIT, interval: 500 }).toBe(true);
  const failed = member.currentNode;
  const electionCount = listLeaders().length;
  expect(mount()).toBe(true);
  await expect.poll(() => member.currentNode !== failed, WAIT).toBe(true);
  await expect.poll(() => listLeaders().length, WAIT).toBeGreaterThan(electionCount);
  expect(listVoters()).toEqual(['a']);
});
