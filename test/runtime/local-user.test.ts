/** Tests that the local servers show their data only to the user who runs them, and that senders check them. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import {
  CHALLENGE_HEADER,
  checkReader,
  proveUser,
  ServerCheck,
} from '../../runtime/http/local-user.ts';

test('a connection is accepted only from a permitted user', { tags: 'linux' }, async () => {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1');
  const [socket] = await once(server, 'connection');
  onTestFinished(() => {
    client.destroy();
    server.close();
  });
  const uid = process.geteuid?.() ?? 0;
  expect(checkReader({ socket }, undefined)).toBeUndefined();
  expect(checkReader({ socket }, undefined, [uid])).toBeUndefined();
  expect(checkReader({ socket }, undefined, [uid + 1])).toMatch(/another user/);
  const { localAddress, localPort, remoteAddress } = socket;
  const unlisted = { localAddress, localPort, remoteAddress, remotePort: 1 };
  expect(checkReader({ socket: unlisted }, undefined)).toMatch(/another user/);
});

test('a reader whose user is unknown needs the token', () => {
  const socket = { localAddress: '127.0.0.1', localPort: 1, remoteAddress: '', remotePort: 1 };
  expect(checkReader({ socket, url: '/stream?token=secret' }, 'secret')).toBeUndefined();
  for (const url of ['/stream', '/stream?token=', '/stream?token=secreT'])
    expect(checkReader({ socket, url }, 'secret')).toMatch(/another user/);
  expect(checkReader({ socket, url: '/?token=' }, undefined)).toMatch(/another user/);
});

test.each(['127.0.0.1', 'localhost'])(
  'a server at %s is trusted only if a permitted user owns its sockets',
  { tags: 'linux' },
  async (host) => {
    const server = createServer().listen(0, '127.0.0.1');
    await once(server, 'listening');
    const check = new ServerCheck(`ws://${host}:${(server.address() as AddressInfo).port}`);
    const uid = process.geteuid?.() ?? 0;
    const verdicts = [check.isTrusted(''), check.isTrusted('', [uid + 1])];
    await once(server.close(), 'close');
    expect([...verdicts, check.isTrusted('')]).toEqual([true, false, false]);
  },
);

test('a server whose user is unknown needs the proof for its address and this nonce', () => {
  const check = new ServerCheck('ws://127.0.0.1:1');
  const nonce = check.headers[CHALLENGE_HEADER];
  expect(check.isTrusted(proveUser('127.0.0.1:1', nonce) ?? '', [])).toBe(true);
  for (const proof of [proveUser('127.0.0.1:2', nonce), proveUser('127.0.0.1:1', 'old'), '1'])
    expect(check.isTrusted(proof ?? '', [])).toBe(false);
});
