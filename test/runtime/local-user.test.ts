/** Tests that the local servers show their data only to the user who runs them. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { checkLocalUser } from '../../runtime/http/local-user.ts';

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
  expect(checkLocalUser(socket)).toBeUndefined();
  expect(checkLocalUser(socket, [uid])).toBeUndefined();
  expect(checkLocalUser(socket, [uid + 1])).toMatch(/another user/);
  const { localAddress, localPort, remoteAddress } = socket;
  const unlisted = { localAddress, localPort, remoteAddress, remotePort: 1 };
  expect(checkLocalUser(unlisted)).toMatch(/another user/);
});
