/** Tests the cabinet input client that `greenwave call` and `preempt --local` use. */
import { createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { cabinetSocket, createSocketDirectory } from '../../../cabinet/address.ts';
import { setCabinetInput } from '../../../runtime/operator/cabinet-input.ts';
import { createDistrict } from '../../../simulation/district/generated-district.ts';

test('a driver that disconnects while the caller waits for green is reported immediately', async () => {
  const district = createDistrict(1, { name: `door-${process.pid}` });
  const path = cabinetSocket(district, 'x1');
  createSocketDirectory(path);
  const server = createServer((socket) => socket.once('data', () => socket.destroy()));
  await new Promise<void>((resolve) => server.listen({ path }, resolve));
  onTestFinished(() => void server.close());
  const request = setCabinetInput({
    district,
    input: { intersection: 'x1', input: 'call', group: 'walk', active: true },
    isDone: () => false,
    limitMs: 60_000,
  });
  await expect(request).rejects.toThrow('the lamp driver of x1 closed the connection');
});
