/**
 * Tests that a program's data stays with its user. Another state directory stands for another user,
 * who differs only in the secret there.
 */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdirSync, mkdtempSync, statSync, symlinkSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { WebSocket } from 'ws';
import { assign, createActor, createMachine } from 'xstate';
import { commit, type JoinClusterOptions, joinCluster, replicate } from '../../library/cluster.ts';
import { connectLocal } from '../../platform/local-socket.ts';
import { locateRuntimeFolder } from '../../platform/private-folder.ts';
import { discoveryDefault } from '../../protocol/cluster/timing.ts';
import { openLevelStore } from '../../runtime/district/store/district-store.ts';
import { ServerCheck } from '../../runtime/http/local-user.ts';
import { loadUserSecret } from '../../runtime/keys/user-secret.ts';
import { Multicast } from '../../transport/sockets/multicast.ts';
import { InspectorServer } from '../../visualizer/inspector/server.ts';
import { CLIENT_PATH, GREETING } from '../../xstate-tools/inspector-client/messages.ts';
import { discoveryPort, firstNodePort } from '../ports.ts';
import { removeFolder } from '../remove-folder.ts';
import { ROOT } from '../source-text.ts';

const WAIT = { timeout: 60_000 };
const discovery = { port: discoveryPort(0), tcpPort: firstNodePort };

afterEach(() => void vi.unstubAllEnvs());

const createFolder = () => {
  const folder = mkdtempSync(join(tmpdir(), 'gw-'));
  onTestFinished(() => removeFolder(folder));
  return folder;
};
const changeUser = () => vi.stubEnv('XDG_STATE_HOME', createFolder());
const modeOf = (path: string) => statSync(path).mode & 0o7777;

describe("the user's secret", () => {
  test('is the same for processes that first start at once', async () => {
    changeUser();
    const code = `
      import { loadUserSecret } from './runtime/keys/user-secret.ts';
      while (Date.now() < ${Date.now() + 3_000}) await new Promise((done) => setTimeout(done, 1));
      console.log(loadUserSecret().toString('hex'));`;
    const run = () =>
      promisify(execFile)(process.execPath, ['--input-type=module', '-e', code], { cwd: ROOT });
    const printed = (await Promise.all([run(), run(), run(), run()])).map((one) =>
      one.stdout.trim(),
    );
    expect(new Set(printed)).toEqual(new Set([loadUserSecret().toString('hex')]));
  });

  test('is in the temporary directory of a user without a home', { tags: 'posix' }, () => {
    vi.stubEnv('XDG_STATE_HOME', '/dev/null/state').stubEnv('TMPDIR', createFolder());
    expect(loadUserSecret()).toEqual(loadUserSecret());
    expect(modeOf(join(locateRuntimeFolder(), 'user-secret'))).toBe(0o600);
    chmodSync(locateRuntimeFolder(), 0o777);
    expect(loadUserSecret).toThrow(/inaccessible to others.*XDG_STATE_HOME/);
  });
});

describe('members without a key file', () => {
  const start = async (options: Partial<JoinClusterOptions> & { id: string }) => {
    const errors: string[] = [];
    const onError = (message: string) => message.includes('was paused') || errors.push(message);
    const member = await joinCluster({ cluster: 'jobs', discovery, onError, ...options });
    onTestFinished(() => member.stop());
    const listMembers = () =>
      member.currentNode.getSnapshot('replica')?.context.state.members.map(({ node }) => node);
    return { errors, listMembers, rejections: () => member.currentNode.rejections() };
  };

  test.each<[string, { peers?: string[] }]>([
    ['multicast', {}],
    ['seed peers', { peers: ['127.0.0.1'] }],
  ])('admit only their own user, with %s', async (_, network) => {
    const a = await start({ id: 'a', ...network });
    await start({ id: 'b', ...network });
    await expect.poll(() => a.listMembers()?.toSorted(), WAIT).toEqual(['a', 'b']);
    changeUser();
    const z = await start({ id: 'z', ...network });
    await expect.poll(z.listMembers, WAIT).toEqual(['z']);
    await expect.poll(() => a.errors.join(), WAIT).toMatch(/ignored .* 127\.0\.0\.1/);
    expect(a.listMembers()).not.toContain('z');
  });

  test('admit every user with `insecure`', async () => {
    const a = await start({ id: 'a', insecure: true });
    changeUser();
    await start({ id: 'z', insecure: true });
    await expect.poll(() => a.listMembers()?.toSorted(), WAIT).toEqual(['a', 'z']);
  });

  test('share a discovery address with other clusters without a warning', async () => {
    const all = [
      await start({ id: 'a' }),
      await start({ id: 'b', cluster: 'mail' }),
      await start({ id: 'c', cluster: 'open', insecure: true }),
    ];
    changeUser();
    all.push(await start({ id: 'z', cluster: 'foreign' }));
    await expect.poll(() => all.flatMap((one) => one.listMembers()), WAIT).toEqual([...'abcz']);
    expect(all.flatMap(({ errors }) => errors)).toEqual([]);
    expect(all[2]?.rejections()).toEqual([]);
  });
});

test.each([
  ['no', {}, false],
  ['with `insecure`, a', { insecure: true as const }, true],
])('%s datagram carries the data of a replicated actor', async (_, keys, isVisible) => {
  let received = '';
  const listener = await Multicast.open({
    group: { host: discoveryDefault.address, port: discovery.port },
    interface: '127.0.0.1',
    ttl: 0,
    onMessage: (bytes) => {
      received += Buffer.from(bytes);
    },
    onStatusChange: () => {},
  });
  onTestFinished(() => listener.close());
  const machine = createMachine({
    context: { order: '' },
    on: { add: { actions: assign({ order: ({ event }) => event['order'] }) } },
  });
  const folder = createFolder();
  const cluster = `orders-${isVisible}`;
  const actors = ['a', 'b', 'c'].map((id) => {
    const input = { cluster, id, data: join(folder, id), expect: 3, discovery, ...keys };
    return createActor(replicate(machine), { input: { ...input, onError: () => {} } }).start();
  });
  onTestFinished(() => {
    for (const actor of actors) actor.stop();
  });
  for (const actor of actors)
    await commit(actor, { type: 'add', order: 'confidential' }, { timeoutMs: WAIT.timeout });
  expect(received).toContain(cluster);
  expect(received.includes('confidential')).toBe(isVisible);
});

describe('a store', { tags: 'posix' }, () => {
  const open = async (data: string) => {
    const warnings: string[] = [];
    await (await openLevelStore(data, (message) => warnings.push(message))).close();
    return warnings;
  };

  test('is private when it is new, and becomes private when it is opened', async () => {
    const data = join(createFolder(), 'data', 'a');
    await open(data);
    expect(modeOf(data)).toBe(0o700);
    chmodSync(data, 0o755);
    expect(await open(data)).toEqual([]);
    expect(modeOf(data)).toBe(0o700);
  });

  test('leaves a directory open that all users share, and warns', async () => {
    const data = createFolder();
    chmodSync(data, 0o1777);
    expect(await open(data)).toEqual([expect.stringContaining('other users can enter')]);
    expect(modeOf(data)).toBe(0o1777);
  });
});

test.each<[string, (folder: string) => void, string]>([
  ['is private', (folder) => mkdirSync(folder, 0o700), 'connected'],
  [
    'others can write',
    (folder) => {
      mkdirSync(folder);
      chmodSync(folder, 0o777);
    },
    'ECONNREFUSED',
  ],
  ['is a link', (folder) => symlinkSync(createFolder(), folder), 'ECONNREFUSED'],
])(
  'a client checks a default socket whose directory %s',
  { tags: 'posix' },
  async (_, make, end) => {
    const folder = locateRuntimeFolder(createFolder());
    make(folder);
    const path = join(folder, 'x.sock');
    const server = createServer((socket) => socket.end()).listen(path);
    onTestFinished(() => void server.close());
    await once(server, 'listening');
    const outcome = await once(connectLocal({ path }).resume(), 'connect').then(
      () => 'connected',
      ({ code }) => code,
    );
    expect(outcome).toBe(end);
  },
);

test('the inspector proves its user where the owner of a socket is unknown', async () => {
  const frame = new URL('http://127.0.0.1');
  const server = new InspectorServer({ frame, acceptsApplications: true, onEvent: () => {} });
  onTestFinished(() => server.close());
  const check = new ServerCheck(`ws://localhost:${await server.listen(0)}${CLIENT_PATH}`);
  const [greeting] = await once(new WebSocket(check.url, { headers: check.headers }), 'message');
  const proof = String(greeting).slice(GREETING.length);
  expect(check.isTrusted(proof, [])).toBe(true);
  changeUser();
  expect(check.isTrusted(proof, [])).toBe(false);
});
