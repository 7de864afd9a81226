/** Tests how files and a Modbus module that misbehave become channel failures. */
import { once } from 'node:events';
import { rmSync, utimesSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { openFileSource } from '../../../gateways/inputs/sources/file-source.ts';
import { ModbusPoller } from '../../../gateways/inputs/sources/modbus-source.ts';
import type { FileAddress, ModbusAddress } from '../../../gateways/inputs/wiring/wiring.ts';
import { hostClock } from '../../../platform/host-clock.ts';
import { createChannel } from './fixtures.ts';

const loop = { kind: 'loop', lane: 'S_0', debounceMs: 0 };

test.each<[string, (path: string) => void, string]>([
  ['empty', (path) => writeFileSync(path, ''), 'malformed value ""'],
  ['not a level', (path) => writeFileSync(path, '2'), 'malformed value "2"'],
  ['missing', (path) => rmSync(path), 'cannot be read: no such file'],
])('a file that is %s keeps its value during a rewrite, and then fails', (_, damage, reason) => {
  const { channel } = createChannel<FileAddress>({ ...loop, file: 'pin' });
  const source = openFileSource(channel, 0);
  writeFileSync(channel.wiring.address.path, '1\r\n');
  source.poll(0);
  damage(channel.wiring.address.path);
  source.poll(500);
  expect([channel.value, channel.failureAt(500)]).toEqual([1, undefined]);
  source.poll(525);
  expect(channel.failureAt(525)?.reason).toContain(reason);
});

test.each([
  ['rewrites its value every second', 1, () => 0, 'not written for 3 s'],
  ['writes only changes', 1, (k: number) => k % 2, undefined],
  ['repeats its value only now and then', 4, () => 0, undefined],
])('a file without maxAgeS whose writer %s and then stops', (_, everyS, valueAt, reason) => {
  const { channel } = createChannel<FileAddress>({ ...loop, file: 'value' });
  const { path } = channel.wiring.address;
  const source = openFileSource(channel, 0);
  for (let s = 0; s <= 16; s += 1) {
    if (s <= 12 && s % everyS === 0) {
      writeFileSync(path, `${valueAt(s)}`);
      utimesSync(path, s, s);
    }
    source.poll(s * 1000);
    if (s <= 15) expect(channel.failureAt(s * 1000)).toBeUndefined();
  }
  expect(channel.failureAt(16_000)?.reason).toEqual(reason && expect.stringContaining(reason));
});

/** Polls input or coil 9 of a module that answers every request with the given PDU. */
const pollModule = async (table: string, pdu: number[], { unit = 1 } = {}) => {
  const server = createServer((socket) => {
    socket.on('error', () => {});
    socket.on('data', (request: Buffer) =>
      socket.write(Buffer.from([...request.subarray(0, 5), pdu.length + 1, unit, ...pdu])),
    );
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const io = { url: `modbus://127.0.0.1:${(server.address() as AddressInfo).port}` };
  const { channel } = createChannel<ModbusAddress>({ ...loop, source: 'io', [table]: 9 }, { io });
  const poller = new ModbusPoller(channel.wiring.address.source, [channel]);
  onTestFinished(() => {
    poller.close();
    server.close();
  });
  const poll = () => {
    poller.poll(hostClock.now());
    expect(channel.hasReported).toBe(true);
  };
  await vi.waitFor(poll, { interval: 10, timeout: 10_000 });
  return channel.failureAt(hostClock.now())?.reason ?? channel.value;
};

test.each([
  ['input', [2, 1, 1], /^1$/],
  ['coil', [1, 1, 0], /^0$/],
  ['input', [0x82, 2], /cannot read inputs 9 to 9: .*ILLEGAL DATA ADDRESS/],
  ['input', [0x82, 0x63], /malformed response/],
  ['input', [1, 1, 0], /malformed response/],
  ['input', [2, 0], /too few values/],
])('a Modbus %s with the response %j gives %s', async (table, pdu, expected) => {
  expect(String(await pollModule(table, pdu))).toMatch(expected);
});

test('a Modbus module that answers with another unit id is reported as such', async () => {
  expect(await pollModule('input', [2, 1, 1], { unit: 255 })).toMatch(/as unit 255 instead of 1/);
});

test('only wired Modbus addresses need to exist, and a wrong one fails alone', async () => {
  const existing = [0, 1, 8];
  const server = createServer((socket) => {
    socket.on('error', () => {});
    socket.on('data', (request: Buffer) => {
      const asked = Array.from(
        { length: request.readUInt16BE(10) },
        (_, k) => request.readUInt16BE(8) + k,
      );
      const pdu = asked.every((address) => existing.includes(address)) ? [2, 1, 255] : [0x82, 2];
      socket.write(Buffer.from([...request.subarray(0, 5), pdu.length + 1, 1, ...pdu]));
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const io = { url: `modbus://127.0.0.1:${(server.address() as AddressInfo).port}` };
  const channels = [0, 1, 2, 8].map(
    (input) => createChannel<ModbusAddress>({ ...loop, source: 'io', input }, { io }).channel,
  );
  const poller = new ModbusPoller(channels[0]!.wiring.address.source, channels);
  onTestFinished(() => {
    poller.close();
    server.close();
  });
  const poll = () => {
    poller.poll(hostClock.now());
    return channels.every(({ hasReported }) => hasReported);
  };
  await vi.waitUntil(poll, { interval: 10, timeout: 10_000 });
  expect(channels.map((one) => one.failureAt(hostClock.now())?.reason ?? one.value)).toEqual([
    1,
    1,
    expect.stringContaining('inputs 2 to 2'),
    1,
  ]);
});
