/** Tests a node's connection to the sensors of its intersection, over a real socket. */
import { connect, createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { sensorSocket } from '../../cabinet/host/address.ts';
import type { SensorFrame } from '../../protocol/cabinet/sensor-readings.ts';
import { discoveryDefault } from '../../protocol/cluster/timing.ts';
import { SensorSockets, sensorsAt } from '../../runtime/district/sockets/sensor-socket.ts';
import { createDistrict } from '../../simulation/district/generated-district.ts';
import { waitFor } from '../wait-for.ts';

/** Creates a district with a unique name, so that no other test uses its sockets. */
const district = () => ({
  ...createDistrict(2, { name: `sensors-${process.pid}-${Math.random()}` }),
  discovery: discoveryDefault,
});

const read: SensorFrame = { sensing: 'vehicles', stepS: 1, readings: [] };
const who = { node: 'n1', intersection: 'x1' };

const openSockets = async (one: ReturnType<typeof district>) => {
  const sockets = new SensorSockets(one, () => {});
  await sockets.open();
  onTestFinished(() => sockets.close());
  return sockets;
};

const listener = (one: ReturnType<typeof district>) => {
  const received: SensorFrame[] = [];
  const refused: string[] = [];
  const open = sensorsAt(sensorSocket(one, 'x1'), (reason) => refused.push(reason));
  const port = open(who, (one) => received.push(one));
  onTestFinished(() => port.close());
  return { received, refused, port };
};

test('a node receives only the readings of its own intersection', async () => {
  const one = district();
  const sockets = await openSockets(one);
  const { received, refused, port } = listener(one);
  await waitFor(() => {
    sockets.publish('x2', { ...read, stepS: 9 });
    sockets.publish('x1', read);
    expect(received.length).toBeGreaterThan(0);
  });
  expect(received[0]).toEqual(read);
  expect(received.some(({ stepS }) => stepS === 9)).toBe(false);
  port.close();
  expect(refused).toEqual([]);
});

test('a node connects to sensors that start after it', async () => {
  const one = district();
  const { received } = listener(one);
  const sockets = await openSockets(one);
  await waitFor(() => {
    sockets.publish('x1', read);
    expect(received.length).toBeGreaterThan(0);
  });
});

test('a second sensor process for the same intersections is rejected', async () => {
  const one = district();
  await openSockets(one);
  await expect(new SensorSockets(one, () => {}).open()).rejects.toThrow('the sensors of x1');
  expect(
    await new Promise((done) => connect({ path: sensorSocket(one, 'x1') }, () => done('in'))),
  ).toBe('in');
});

test('malformed readings are reported once and ignored', async () => {
  const one = district();
  const sockets = await openSockets(one);
  sockets.close();
  const server = createServer((socket) => socket.write('{"sensing":"eyes"}\nrubbish\n'));
  server.listen(sensorSocket(one, 'x1'));
  onTestFinished(() => void server.close());
  const { received, refused } = listener(one);
  await waitFor(() => expect(refused).toEqual(['malformed sensor reading']));
  expect(received).toEqual([]);
});
