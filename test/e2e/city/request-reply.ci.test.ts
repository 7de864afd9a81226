/**
 * Tests request-reply over a real NATS server. A request yields either one complete response that
 * is authenticated by the district, or an error.
 */
import { randomBytes } from 'node:crypto';
import { connect, type Msg, type NatsConnection } from '@nats-io/transport-node';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { sendRequest, sendResponse } from '../../../gateways/city/client/request-reply.ts';
import { keyring } from '../../transport/keys.ts';
import { Sandbox } from '../processes.ts';
import { hasNats, NatsServer } from './nats.ts';

const sandbox = new Sandbox();
const request = { id: 'q1' };
const keys = keyring();
let server: NatsServer;
let connection: NatsConnection;

const isAvailable = hasNats('NATS request-reply tests');
beforeAll(async () => {
  if (!isAvailable) return;
  server = await NatsServer.open(sandbox);
  connection = await connect({ servers: server.url });
});
afterAll(async () => {
  await connection?.close();
  await server?.kill();
  await sandbox.clear();
});

/** Responds to every request on `subject` with `content`, authenticated for the request id `id`. */
const serve = (subject: string, content: object, responderKeys = keys, id = request.id) =>
  connection.subscribe(subject, {
    callback: (_, message) => void sendResponse(message, content, { id, keys: responderKeys }),
  });
const requestOn = (subject: string, limitMs = 30_000) =>
  sendRequest(connection, request, { subject, limitMs, keys });

describe.skipIf(!isAvailable)('a response', () => {
  test('is received in full even if it exceeds the server’s message size limit', async () => {
    const content = { text: randomBytes(2_500_000).toString('base64') };
    serve('large', content);
    const found = (await requestOn('large')) as typeof content;
    expect(found.text === content.text).toBe(true);
  });

  test.each([
    ['from a sender with different keys', keyring(2), 'q1'],
    ['to an earlier request', keys, 'q0'],
  ])('%s is rejected', async (name, responderKeys, id) => {
    const subject = name.replaceAll(' ', '-');
    serve(subject, {}, responderKeys, id);
    await expect(requestOn(subject)).rejects.toThrow('the response failed authentication');
  });

  test('is accepted after one that is not authentic', async () => {
    const respondTwice = async (message: Msg) => {
      await sendResponse(message, { from: 'forger' }, { ...request, keys: keyring(2) });
      await sendResponse(message, { from: 'gateway' }, { ...request, keys });
    };
    connection.subscribe('two', { callback: (_, message) => void respondTwice(message) });
    expect(await requestOn('two')).toEqual({ from: 'gateway' });
  });

  test('is not awaited if the subject has no responders', async () => {
    await expect(requestOn('nobody', 3_600_000)).rejects.toMatchObject({ hasNoResponders: true });
  });

  test('times out if the responder never sends it', async () => {
    connection.subscribe('silent', { callback: () => {} });
    await expect(requestOn('silent', 100)).rejects.toThrow('no response within 0.1 s');
  });
});
