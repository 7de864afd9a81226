/**
 * Runs the transport contract tests against sockets with keys, and tests that peers without a valid
 * key are rejected.
 */

import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { afterEach, describe, expect, test } from 'vitest';
import { udpTcp } from '../../transport/sockets/udp-tcp.ts';
import { transportContract } from './contract.ts';
import { keyring } from './keys.ts';
import { ownDiscovery } from './ports.ts';
import { bytesOf, RecordingHandlers } from './recording-handlers.ts';

transportContract('UDP and TCP with keys', () => {
  const discovery = ownDiscovery();
  return { join: () => udpTcp({ discovery, keys: keyring() }) };
});

const closing: (() => unknown)[] = [];
afterEach(async () => {
  await Promise.all(closing.splice(0).map((close) => close()));
});

const open = async (keys: ReturnType<typeof keyring> | undefined) => {
  const recorder = new RecordingHandlers();
  const connected: string[] = [];
  const onConnection = (host: string) => connected.push(host);
  const port = await udpTcp({ discovery: ownDiscovery(), keys, onConnection }).open(recorder);
  closing.push(() => port.close());
  return { recorder, port, connected };
};

describe('a node with a key', () => {
  test.each([
    ['without a key', undefined],
    ['with a different key', keyring(2)],
  ])('receives no frames from a node %s, and reports the failed handshake', async (_, keys) => {
    const [one, other] = [await open(keyring(1)), await open(keys)];
    other.port.sendOne(one.port.address, bytesOf('{"let me":"in"}'));
    await one.recorder.until('an error', () => one.recorder.errors.length > 0);
    expect(one.recorder.errors[0]).toMatch(
      /disconnected 127\.0\.0\.1: TLS handshake with the district key failed/,
    );
    await other.recorder.until('a loss', () => other.recorder.losses.length > 0);
    expect(one.recorder.texts).toEqual([]);
    expect(one.connected).toEqual([]);
  });

  test('receives frames from a node that uses another key in its keyring', async () => {
    const [one, other] = [await open(keyring(1, 2)), await open(keyring(2, 1))];
    other.port.sendOne(one.port.address, bytesOf('a word'));
    await one.recorder.untilReceived('a word');
    expect(one.connected).toEqual(['127.0.0.1']);
    one.port.sendOne(other.port.address, bytesOf('an answer'));
    await other.recorder.untilReceived('an answer');
  });

  test('rejects versions before TLS 1.3 and peers without the key', async () => {
    const { port } = await open(keyring());
    for (const version of ['TLSv1.2', 'TLSv1.3'] as const) {
      const socket = connectTls({
        ...port.address,
        minVersion: version,
        maxVersion: version,
        rejectUnauthorized: false,
      });
      closing.push(() => socket.destroy());
      const [error] = await once(socket, 'error');
      expect(String(error)).toMatch(/alert|ECONNRESET|disconnected/);
    }
  });

  test('sends no plaintext to a listener without the key', async () => {
    const { recorder, port } = await open(keyring());
    let received = '';
    const server = createServer((socket) => {
      socket
        .on('error', () => {})
        .on('data', (data) => {
          received += String(data);
          socket.end('HTTP/1.1 400 Bad Request\r\n\r\n');
        });
    }).listen(0, '127.0.0.1');
    closing.push(() => server.close());
    await once(server, 'listening');
    const to = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
    port.sendOne(to, bytesOf('a secret word'));
    await recorder.until('a loss', () => recorder.losses.length > 0);
    expect(received.length).toBeGreaterThan(0);
    expect(received).not.toContain('secret');
  });

  test('disconnects a peer that never starts the handshake', async () => {
    const { recorder, port } = await open(keyring());
    const socket = connect(port.address.port, port.address.host);
    closing.push(() => socket.destroy());
    socket.on('error', () => {}).resume();
    await once(socket, 'close');
    expect(recorder.errors[0]).toMatch(
      /the TLS handshake did not finish \(ERR_TLS_HANDSHAKE_TIMEOUT\)/,
    );
  });
});
