/**
 * Tests seed peers with real sockets on the loopback interface.
 *
 * @module-tag linux
 */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { test } from 'vitest';
import { SampleKeys } from '../../tools/sample-keys.ts';
import { decodeHello, encodeHello, isHello } from '../../transport/seed-peers/peer-hello.ts';
import { type UdpTcpOptions, udpTcp } from '../../transport/sockets/udp-tcp.ts';
import { keyring } from './keys.ts';
import { ownDiscovery } from './ports.ts';
import { bytesOf, RecordingHandlers } from './recording-handlers.ts';

const open = async (options: UdpTcpOptions) => {
  const recorder = new RecordingHandlers();
  return { recorder, port: await udpTcp(options).open(recorder) };
};

test.concurrent('a process with another key is reported and receives nothing', async ({
  expect,
  onTestFinished,
}) => {
  const common = { discovery: ownDiscovery(), interface: '127.0.0.2', peers: ['127.0.0.2'] };
  const all = await Promise.all([1, 1, 2].map((key) => open({ ...common, keys: keyring(key) })));
  onTestFinished(async () => void (await Promise.all(all.map(({ port }) => port.close()))));
  const [seed, member, stranger] = all;
  seed!.port.sendAll(bytesOf('to all'));
  await member!.recorder.untilReceived('to all');
  expect(stranger!.recorder.all).toEqual([]);
  expect(seed!.recorder.errors).toEqual([expect.stringContaining('it has another key')]);
});

test.concurrent('a host remains a seed after the process that had the discovery port has exited', async ({
  onTestFinished,
}) => {
  const base = ownDiscovery();
  const discovery = { ...base, tcpPort: base.port + 1 };
  const openAt = (address: string) => open({ discovery, interface: address, peers: ['127.0.0.3'] });
  const [command, node] = await Promise.all([openAt('127.0.0.3'), openAt('127.0.0.3')]);
  onTestFinished(() => node.port.close());
  await command.port.close();
  const newcomer = await openAt('127.0.0.4');
  onTestFinished(() => newcomer.port.close());
  newcomer.port.sendAll(bytesOf('to all'));
  await node.recorder.untilReceived('to all');
});

const town = new SampleKeys('town');

test.concurrent('holders that have never met find each other, but a revoked one does not', async ({
  expect,
  onTestFinished,
}) => {
  const common = { discovery: ownDiscovery(), interface: '127.0.0.5', peers: ['127.0.0.5'] };
  const keyrings = ['n1', 'n2', 'n3', 'root'].map((name) => town.keyring(name));
  for (const keys of keyrings) keys.registry.add([town.appointment, town.revocation('lost')]);
  const all = await Promise.all(
    [...keyrings, town.keyring('lost')].map((keys) => open({ ...common, keys })),
  );
  onTestFinished(async () => void (await Promise.all(all.map(({ port }) => port.close()))));
  const members = all.slice(0, -1);
  const timer = setInterval(() => {
    for (const [k, { port }] of all.entries()) port.sendAll(bytesOf(`from ${k}`));
  }, 50);
  onTestFinished(() => clearInterval(timer));
  for (const [own, { recorder }] of members.entries()) {
    for (const k of members.keys()) if (k !== own) await recorder.untilReceived(`from ${k}`);
    expect(recorder.texts).not.toContain('from 4');
  }
  expect(all[4]!.recorder.texts.filter((text) => text.startsWith('from'))).toEqual([]);
});

test.concurrent('replayed hellos are answered with introductions of at most twice their size', async ({
  expect,
  onTestFinished,
}) => {
  const [host, discovery, keys] = ['127.0.0.6', ownDiscovery(), town.keyring('n1')];
  keys.registry.add([town.grant('n2')]);
  const { port } = await open({ discovery, interface: host, peers: [host], keys });
  onTestFinished(() => port.close());
  const socket = createSocket('udp4').bind(0, host);
  onTestFinished(() => void socket.close());
  await once(socket, 'listening');
  const from = `${host}:${socket.address().port}`;
  const hello = { from, token: 'x'.repeat(11), echo: '', checksum: 'x'.repeat(8) };
  const recorded = encodeHello(hello, town.keyring('n2'));
  const received: Buffer[] = [];
  socket.on('message', (bytes) => received.push(bytes));
  for (let sent = 1; sent <= 10; sent += 1) {
    socket.send(recorded, discovery.port, host);
    while (received.filter(isHello).length < sent) await once(socket, 'message');
    const introduced = Buffer.concat(received.filter((bytes) => !isHello(bytes)));
    expect(introduced.length).toBeLessThanOrEqual(2 * sent * recorded.length);
  }
  const newcomer = town.keyring('n2');
  for (const bytes of received) newcomer.learn(bytes);
  expect(decodeHello(received.at(-1)!, newcomer)).toMatchObject({ echo: hello.token });
});
