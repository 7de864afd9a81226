/**
 * Tests seed peers with real sockets on the loopback interface.
 *
 * @module-tag linux
 */
import { test } from 'vitest';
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
