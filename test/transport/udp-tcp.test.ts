/**
 * Tests conditions that occur only with real sockets: ports in use, unknown peers, slow readers and
 * killed peers.
 */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { afterEach, expect, test } from 'vitest';
import { ACK_INTERVAL_MS, QUEUE_BYTES_MAX } from '../../transport/limits.ts';
import { Multicast } from '../../transport/sockets/multicast.ts';
import { type UdpTcpOptions, udpTcp } from '../../transport/sockets/udp-tcp.ts';
import { type Address, FRAME_BYTES_MAX } from '../../transport/transport.ts';
import { ownDiscovery } from './ports.ts';
import { bytesOf, RecordingHandlers } from './recording-handlers.ts';

const closing: (() => unknown)[] = [];
afterEach(async () => {
  await Promise.all(closing.splice(0).map((close) => close()));
});

const open = async (options: Partial<UdpTcpOptions> = {}) => {
  const recorder = new RecordingHandlers();
  const port = await udpTcp({ discovery: ownDiscovery(), ...options }).open(recorder);
  closing.push(() => port.close());
  return { recorder, port };
};

/** Starts a plain TCP server that does not implement the transport protocol. */
const startRawServer = async (onConnection: (socket: Socket) => void): Promise<Address> => {
  const server = createServer((socket) => {
    closing.push(() => socket.destroy());
    socket.on('error', () => {});
    onConnection(socket);
  }).listen(0, '127.0.0.1');
  closing.push(() => server.close());
  await once(server, 'listening');
  return { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
};

const connectRaw = async ({ host, port }: Address): Promise<Socket> => {
  const socket = connect(port, host);
  closing.push(() => socket.destroy());
  socket.on('error', () => {}).resume();
  await once(socket, 'connect');
  return socket;
};

test('if the TCP port is in use, the node uses and announces the next free port', async () => {
  const discovery = ownDiscovery();
  const nodes = [];
  for (let count = 0; count < 3; count += 1) nodes.push(await open({ discovery }));
  const ports = nodes.map(({ port }) => port.address.port);
  expect(ports[0]).toBeGreaterThanOrEqual(discovery.tcpPort);
  expect(new Set(ports).size).toBe(3);
  expect(ports).toEqual(ports.toSorted((a, b) => a - b));
});

test('nodes on different addresses of one machine can use the same TCP port', {
  tags: 'linux',
}, async () => {
  const discovery = ownDiscovery();
  const one = await open({ discovery, interface: '127.0.0.7' });
  const other = await open({ discovery, interface: '127.0.0.8' });
  expect(other.port.address).toEqual({ host: '127.0.0.8', port: one.port.address.port });
  one.port.sendOne(other.port.address, bytesOf('one'));
  one.port.sendAll(bytesOf('all'));
  await other.recorder.untilReceived('one');
  await other.recorder.untilReceived('all');
  expect(other.recorder.all.map(({ host }) => host)).toEqual(['127.0.0.7', '127.0.0.7']);
});

test('an unknown interface is rejected with a list of the available addresses', async () => {
  const opening = udpTcp({ discovery: ownDiscovery(), interface: '192.0.2.1' }).open(
    new RecordingHandlers(),
  );
  await expect(opening).rejects.toThrow(
    /no interface .* 192\.0\.2\.1; available addresses: .*127\.0\.0\.1/,
  );
});

test('a 64 kB datagram is delivered, because the wire layer checks the length', async () => {
  const discovery = ownDiscovery();
  const { recorder } = await open({ discovery });
  const socket = createSocket('udp4').bind(0, '127.0.0.1');
  await once(socket, 'listening');
  socket.setMulticastInterface('127.0.0.1');
  const text = 'x'.repeat(65_507);
  socket.send(bytesOf(text), discovery.port, discovery.address, () => socket.close());
  await recorder.untilReceived(text);
});

test('malformed frames are delivered, but an oversized frame closes the connection', async () => {
  const { recorder, port } = await open();
  const [good, bad] = [await connectRaw(port.address), await connectRaw(port.address)];
  good.write('{"half":');
  bad.write(new Uint8Array(FRAME_BYTES_MAX + 1).fill(0x80));
  await once(bad, 'close');
  await recorder.until('an error', () => recorder.errors.length === 1);
  expect(recorder.errors[0]).toMatch(/disconnected 127\.0\.0\.1: frame exceeds/);
  good.write('"whole"}\n\u0000\uffff\n');
  await recorder.untilReceived('\u0000\uffff');
  expect(recorder.texts).toEqual(['{"half":"whole"}', '\u0000\uffff']);
});

test('every frame is acknowledged with a newline', async () => {
  const { port } = await open();
  const socket = await connectRaw(port.address);
  socket.write('a\nb\nc');
  const [answers] = await once(socket, 'data');
  expect(String(answers)).toBe('\n\n');
});

test('frames in quick succession share few packets of acknowledgements, and each gets one', async () => {
  const { recorder, port } = await open();
  const socket = (await connectRaw(port.address)).setNoDelay();
  const packets: Buffer[] = [];
  socket.on('data', (packet: Buffer) => packets.push(packet));
  const startMs = performance.now();
  for (let k = 0; k < 50; k += 1) {
    socket.write(`${k}\n`);
    await new Promise(setImmediate);
  }
  await recorder.untilReceived('49');
  while (Buffer.concat(packets).length < 50) await once(socket, 'data');
  expect(String(Buffer.concat(packets))).toBe('\n'.repeat(50));
  expect(packets.length).toBeLessThanOrEqual(2 + (performance.now() - startMs) / ACK_INTERVAL_MS);
});

test('the queue for a peer that does not read is limited, and an overflow is reported', async () => {
  const { recorder, port } = await open();
  const to = await startRawServer((socket) => socket.pause());
  const frame = new Uint8Array(FRAME_BYTES_MAX).fill(0x20);
  let sentBytes = 0;
  while (recorder.losses.length === 0 && sentBytes < QUEUE_BYTES_MAX * 8) {
    port.sendOne(to, frame);
    sentBytes += frame.length;
    await new Promise(setImmediate);
  }
  await recorder.untilLost(to, 'overflow');
  expect(sentBytes).toBeGreaterThan(QUEUE_BYTES_MAX);
});

test('a peer that accepts frames but never acknowledges them is reported as unreachable', async () => {
  const { recorder, port } = await open();
  const to = await startRawServer((socket) => socket.resume());
  port.sendOne(to, bytesOf('anybody there?'));
  await recorder.untilLost(to, 'unreachable');
});

test('an invalid address is reported as unreachable without a DNS lookup', async () => {
  const { recorder, port } = await open();
  for (const to of [
    { host: 'localhost', port: 6000 },
    { host: '127.0.0.1', port: 65_536 },
    { host: '127.0.0.1', port: 0 },
  ]) {
    port.sendOne(to, bytesOf('hello'));
    await recorder.untilLost(to, 'unreachable');
  }
});

test('reconnects back off if a peer resets every connection immediately', async () => {
  const { recorder, port } = await open();
  let connections = 0;
  const to = await startRawServer((socket) => {
    connections += 1;
    socket.resetAndDestroy();
  });
  const sendsUntil = performance.now() + 1_000;
  while (performance.now() < sendsUntil) {
    const losses = recorder.losses.length;
    port.sendOne(to, bytesOf('hello'));
    await recorder.until('one more loss', () => recorder.losses.length > losses);
  }
  expect(connections).toBeGreaterThan(3);
  expect(connections).toBeLessThan(12);
});

/** Source of a process that listens on a TCP port and prints the data that it receives. */
const LISTENING_PROCESS = `
  const server = require('node:net').createServer((socket) => {
    socket.on('error', () => {}).on('data', (frame) => console.log(String(frame)));
  });
  server.listen(0, '127.0.0.1', () => console.log(server.address().port));
`;

const listeningProcess = async (): Promise<{
  child: ChildProcessWithoutNullStreams;
  address: Address;
}> => {
  const child = spawn(process.execPath, ['-e', LISTENING_PROCESS]);
  closing.push(() => child.kill('SIGKILL'));
  const [line] = await once(child.stdout, 'data');
  return { child, address: { host: '127.0.0.1', port: Number(line) } };
};

test('a killed peer is immediately reported as reset, then as refused', async () => {
  const { recorder, port } = await open();
  const { child, address } = await listeningProcess();
  port.sendOne(address, bytesOf('hello'));
  await once(child.stdout, 'data'); // The child process has now received the frame.
  child.kill('SIGKILL');
  await recorder.untilLost(address, 'reset');
  // Retry, because the kernel may still accept and then reset a connection while it cleans up the
  // killed process.
  for (let losses = 1; recorder.losses.at(-1)?.why === 'reset'; losses += 1) {
    port.sendOne(address, bytesOf('still there?'));
    await recorder.until('one more loss', () => recorder.losses.length > losses);
  }
  expect(recorder.losses.at(-1)).toEqual({ to: address, why: 'refused' });
});

test('a missing interface is reported once and has no other effect', {
  tags: 'linux',
}, async () => {
  const recorder = new RecordingHandlers();
  const { address, port } = ownDiscovery();
  const multicast = await Multicast.open({
    group: { host: address, port },
    interface: '192.0.2.1',
    ttl: 1,
    onMessage: (bytes, host) => recorder.heard(bytes, { via: 'all', host }),
    onStatusChange: (message) => recorder.troubled(message),
  });
  closing.push(() => multicast.close());
  expect(recorder.errors).toEqual([]);
  await recorder.until('an error', () => recorder.errors.length > 0);
  expect(recorder.errors).toEqual([expect.stringMatching(/from 192\.0\.2\.1 failed \(.*ENODEV/)]);
});
