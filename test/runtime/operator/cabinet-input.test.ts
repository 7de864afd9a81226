/** Tests the cabinet input client that `greenwave call` and `preempt --local` use. */
import { createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { cabinetSocket, createSocketDirectory } from '../../../cabinet/host/address.ts';
import { readProcessMetrics } from '../../../platform/process-metrics.ts';
import {
  type LineFromDriver,
  serialiseLampLine,
} from '../../../protocol/cabinet/lamp-driver-lines.ts';
import { setCabinetInputs } from '../../../runtime/district/operator/cabinet-input.ts';
import { runCommand } from '../../../runtime/district/operator/command-runner.ts';
import { createDistrict } from '../../../simulation/district/generated-district.ts';

test('a driver that disconnects while the caller waits for green is reported immediately', async () => {
  const district = createDistrict(1, { name: `door-${process.pid}` });
  const path = cabinetSocket(district, 'x1');
  createSocketDirectory(path);
  const server = createServer((socket) => socket.once('data', () => socket.destroy()));
  await new Promise<void>((resolve) => server.listen({ path }, resolve));
  onTestFinished(() => void server.close());
  const input = { input: 'call', active: true, limitMs: 60_000 } as const;
  const request = runCommand(
    setCabinetInputs(district, [{ intersection: 'x1', group: 'walk' }], input),
  );
  await expect(request).rejects.toThrow('the lamp driver of x1 closed the connection');
});

const createStatus = (fallback: 'armed' | 'playing', hasNode = true): LineFromDriver => ({
  type: 'lamps.status',
  process: readProcessMetrics(0),
  intersections: [{ intersection: 'x1', mode: 'steady', fallback, hasNode }],
});

test.each<[string, LineFromDriver, string]>([
  ['playing', createStatus('playing'), 'ignores preemption'],
  ['armed', createStatus('armed'), 'served'],
  ['orphaned', createStatus('armed', false), 'nodeLost'],
  ['unknown', { type: 'lamps.refused', reason: 'malformed' }, 'served'],
])(
  'a green confirms a preemption unless the node is gone or the fallback cycle plays: %s',
  async (name, reply, outcome) => {
    const district = createDistrict(1, { name: `${name}-${process.pid}` });
    const path = cabinetSocket(district, 'x1');
    createSocketDirectory(path);
    const lines: LineFromDriver[] = [
      reply,
      { type: 'lamps.showing', intersection: 'x1', t: 0, nowMs: 0, lamps: { NS: 'green' } },
    ];
    const server = createServer((socket) =>
      socket.once('data', () => socket.write(lines.map(serialiseLampLine).join(''))),
    );
    await new Promise<void>((resolve) => server.listen({ path }, resolve));
    onTestFinished(() => void server.close());
    const input = {
      input: 'preempt',
      active: true,
      limitMs: name === 'orphaned' ? 200 : 60_000,
    } as const;
    const request = runCommand(
      setCabinetInputs(district, [{ intersection: 'x1', group: 'NS' }], input),
    );
    const text = request.then(
      ({ isPending, obstacles }) => (isPending ? obstacles[0]?.kind : 'served'),
      String,
    );
    expect(await text).toContain(outcome);
  },
);
