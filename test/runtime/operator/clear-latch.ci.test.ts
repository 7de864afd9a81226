/**
 * Tests how `greenwave clear` handles misbehaving lamp drivers, and where the files that record
 * latched faults are stored.
 */
import { createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { toEndpoint } from '../../../platform/local-socket.ts';
import { discoveryDefault } from '../../../protocol/cluster/timing.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { readDistrict } from '../../../runtime/district/files/district-file.ts';
import { latchFolder } from '../../../runtime/district/io/disk-latch.ts';
import { clearLatch } from '../../../runtime/district/operator/clear-latch.ts';
import { quickDistrictFile, temporaryFolder } from '../../cabinet/quick-district.ts';

/** Starts a fake lamp driver that passes each connection to a callback. */
const startFakeDriver = async (onConnection: (socket: Socket) => void) => {
  const folder = temporaryFolder();
  const path = join(folder, 's');
  const open = new Set<Socket>();
  const server = createServer((socket) => {
    open.add(socket);
    socket.on('error', () => {});
    onConnection(socket);
  });
  await new Promise<void>((resolve) => server.listen(toEndpoint(path), resolve));
  onTestFinished(() => {
    for (const socket of open) socket.destroy();
    server.close();
  });
  return { path, file: quickDistrictFile(folder) };
};

const failed = { intersection: 'crossing', isRunning: true, reason: null, isCleared: false };

test.each([
  [
    'does not respond',
    () => {},
    'the lamp driver of crossing is not responding; its process may be suspended; restart it, then run the command again',
  ],
  [
    'closes the connection',
    (socket: Socket) => socket.once('data', () => socket.end()),
    'the lamp driver of crossing closed the connection',
  ],
  [
    'serves a different intersection',
    (socket: Socket) =>
      socket.write(
        'rubbish\n{"type":"lamps.refused","reason":"this driver does not serve intersection crossing"}\n',
      ),
    'this driver does not serve intersection crossing',
  ],
] as const)(
  'if the driver %s, the latch is not cleared and the reason is returned',
  async (_, onConnection, refused) => {
    const { path, file } = await startFakeDriver(onConnection);
    expect(await clearLatch(readDistrict(file), 'crossing', { socket: path })).toEqual({
      ...failed,
      refused,
    });
  },
);

test('the latch directory is stable, and differs between districts with different discovery addresses', () => {
  const district = { name: 'd', discovery: discoveryDefault } as District;
  const apart = { ...district, discovery: { ...discoveryDefault, port: 5008 } };
  expect(latchFolder(district)).toBe(latchFolder({ ...district }));
  expect(latchFolder(district)).not.toBe(latchFolder(apart));
  expect(latchFolder(district)).toMatch(/greenwave.[0-9a-f]+$/);
});
