/** `greenwave clear` with drivers that do not answer, and the places of latches. */
import { createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { discoveryDefault } from '../../../protocol/district/timing.ts';
import type { District } from '../../../protocol/district/whole-district.ts';
import { readDistrict } from '../../../runtime/files/district-file.ts';
import { latchFolder } from '../../../runtime/files/state-folder.ts';
import { clearLatch } from '../../../runtime/operator/clear-latch.ts';
import { quickDistrictFile, temporaryFolder } from '../../cabinet/quick-district.ts';

/** A server at the socket that is no lamp driver. */
const impostor = async (take: (socket: Socket) => void) => {
  const folder = temporaryFolder();
  const path = join(folder, 's');
  const open = new Set<Socket>();
  const server = createServer((socket) => {
    open.add(socket);
    socket.on('error', () => {});
    take(socket);
  });
  await new Promise<void>((resolve) => server.listen(path, resolve));
  onTestFinished(() => {
    for (const socket of open) socket.destroy();
    server.close();
  });
  return { path, file: quickDistrictFile(folder) };
};

const failed = { intersection: 'crossing', isRunning: true, reason: null, isCleared: false };

test.each([
  [
    'is silent',
    () => {},
    'the lamp driver does not answer; its process may be stopped; start it anew, and clear again',
  ],
  [
    'hangs up',
    (socket: Socket) => socket.once('data', () => socket.end()),
    'the lamp driver hung up',
  ],
  [
    'serves another',
    (socket: Socket) =>
      socket.write('rubbish\n{"type":"lamps.refused","reason":"no intersection crossing here"}\n'),
    'no intersection crossing here',
  ],
] as const)(
  'a driver that %s clears nothing, and the operator is told',
  async (_, take, refused) => {
    const { path, file } = await impostor(take);
    expect(await clearLatch(readDistrict(file), 'crossing', { socket: path })).toEqual({
      ...failed,
      refused,
    });
  },
);

test('districts with different discovery addresses have separate latches, and each finds its own', () => {
  const district = { name: 'd', discovery: discoveryDefault } as District;
  const apart = { ...district, discovery: { ...discoveryDefault, port: 5008 } };
  expect(latchFolder(district)).toBe(latchFolder({ ...district }));
  expect(latchFolder(district)).not.toBe(latchFolder(apart));
  expect(latchFolder(district)).toMatch(/greenwave.[0-9a-f]+$/);
});
