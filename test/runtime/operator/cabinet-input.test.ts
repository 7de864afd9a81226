/** Tests the cabinet input client that `greenwave call` and `preempt --local` use. */
import { createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { cabinetSocket, createSocketDirectory } from '../../../cabinet/host/address.ts';
import { readProcessMetrics } from '../../../cabinet/host/process-metrics.ts';
import {
  type LineFromDriver,
  serialiseLampLine,
} from '../../../protocol/cabinet/lamp-driver-lines.ts';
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

const createStatus = (fallback: 'armed' | 'playing'): LineFromDriver => ({
  type: 'lamps.status',
  process: readProcessMetrics(0),
  intersections: [{ intersection: 'x1', mode: 'steady', fallback }],
});

test.each<[string, LineFromDriver, string]>([
  ['playing', createStatus('playing'), 'ignores preemption'],
  ['armed', createStatus('armed'), 'served'],
  ['unknown', { type: 'lamps.refused', reason: 'malformed' }, 'served'],
])(
  'a green confirms a preemption unless the fallback cycle plays: %s',
  async (name, reply, outcome) => {
    const district = createDistrict(1, { name: `${name}-${process.pid}` });
    const path = cabinetSocket(district, 'x1');
    createSocketDirectory(path);
    const lines: LineFromDriver[] = [
      reply,
      { type: 'lamps.showing', intersection: 'x1', t: 0, nowMs: 0, lamps: { NS: 'green' } },
    ];
    const server = createServer((socket) =>
      socket.once('data', () => socket.end(lines.map(serialiseLampLine).join(''))),
    );
    await new Promise<void>((resolve) => server.listen({ path }, resolve));
    onTestFinished(() => void server.close());
    const request = setCabinetInput({
      district,
      input: { intersection: 'x1', input: 'preempt', group: 'NS', active: true },
      isDone: () => true,
      limitMs: 60_000,
    });
    expect(await request.then(() => 'served', String)).toContain(outcome);
  },
);
