/** Tests the keys and the network warnings of an application's members, over real sockets. */

import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { keyCommand } from '../../cli/commands/key.ts';
import { type JoinClusterOptions, joinCluster } from '../../library/cluster.ts';
import { createKeys } from '../../runtime/district/keys/administration/shared-key-creation.ts';
import { rotateKeys } from '../../runtime/district/keys/administration/shared-key-rotation.ts';
import { firstNodePort } from '../ports.ts';
import { removeFolder } from '../remove-folder.ts';
import { discoveryPort } from './processes.ts';

const WAIT = { timeout: 30_000 };

const createFolder = () => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-member-'));
  onTestFinished(() => removeFolder(folder));
  return folder;
};

const createKeyFile = () => {
  const file = join(createFolder(), 'jobs.key');
  createKeys(file, false);
  return file;
};

const start = async (options: Partial<JoinClusterOptions> & { id: string }) => {
  const errors: string[] = [];
  const member = await joinCluster({
    cluster: 'jobs',
    discovery: { port: discoveryPort(0), tcpPort: firstNodePort },
    onError: (message) => errors.push(message),
    ...options,
  });
  onTestFinished(() => member.stop());
  const countVoters = () => member.currentNode.getSnapshot('replica')?.context.state.voters.length;
  return { member, errors, countVoters };
};

test('a member that starts after a key rotation joins those that ran through it', async () => {
  const keyFile = createKeyFile();
  const first = await start({ id: 'a', keyFile });
  for (const step of [1, 2, 3]) {
    rotateKeys([keyFile]);
    await expect.poll(() => first.errors, WAIT).toHaveLength(step);
  }
  expect(first.errors).toEqual(Array(3).fill(expect.stringContaining('reloaded the keys')));
  await Promise.all(['b', 'c'].map((id) => start({ id, keyFile })));
  await expect.poll(first.countVoters, WAIT).toBe(3);
});

test.each<[string, { peers?: string[] }, RegExp]>([
  ['multicast', {}, /ignored a message from 127\.0\.0\.1: .*key/],
  ['seed peers', { peers: ['127.0.0.1'] }, /ignored the peer 127\.0\.0\.1: .*key/],
])('members with different keys are warned, with %s', async (_, network, warning) => {
  const all = [
    await start({ id: 'a', keyFile: createKeyFile(), ...network }),
    await start({ id: 'b', keyFile: createKeyFile(), ...network }),
  ];
  await expect.poll(() => all.flatMap(({ errors }) => errors).join('\n'), WAIT).toMatch(warning);
});

test('a member without a key and one with a key are each warned once', async () => {
  const all = [await start({ id: 'a' }), await start({ id: 'b', keyFile: createKeyFile() })];
  const countRejections = () =>
    Math.min(...all.map(({ member }) => member.currentNode.rejections()[0]?.count ?? 0));
  await expect.poll(countRejections, WAIT).toBeGreaterThan(5);
  expect(all.map(({ errors }) => errors.length)).toEqual([1, 1]);
});

test('the message about a missing key names a command whose key a member accepts', async () => {
  // The key is checked before any socket is opened.
  const refusal = await start({ id: 'a', interface: '192.0.2.1' }).catch(String);
  const [file = '', ...flags] =
    /`greenwave key (\w+\.key[^`]*)`/.exec(`${refusal}`)?.[1]?.split(' ') ?? [];
  const keyFile = join(createFolder(), file);
  await keyCommand.parseAsync([keyFile, ...flags], { from: 'user' });
  const { countVoters, errors } = await start({ id: 'a', keyFile });
  await expect.poll(countVoters, WAIT).toBe(1);
  expect(errors).toEqual([]);
});

test('a member that cannot start releases its directory', async () => {
  const data = createFolder();
  await expect(start({ id: '', data })).rejects.toMatchObject({ name: 'ConfigError' });
  await expect.poll((await start({ id: 'a', data })).countVoters, WAIT).toBe(1);
});
