/** Tests which gateway a client selects, over a real NATS server, if a revoked one is the quickest. */
import { setTimeout as wait } from 'node:timers/promises';
import { connect, type Msg, type NatsConnection } from '@nats-io/transport-node';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { GatewayClient } from '../../../gateways/city/client/gateway-client.ts';
import { sendResponse } from '../../../gateways/city/client/request-reply.ts';
import type { GatewayQuery } from '../../../gateways/city/queries.ts';
import { subjectsOf } from '../../../gateways/city/subjects.ts';
import { SampleKeys } from '../../../tools/sample-keys.ts';
import { Sandbox } from '../processes.ts';
import { hasNats, NatsServer } from './nats.ts';

const sandbox = new Sandbox();
const town = new SampleKeys('town');
const isAvailable = hasNats('tests of gateway discovery');
let server: NatsServer;
let connection: NatsConnection;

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

/** Answers the queries of discovery as a gateway that knows the revocations of `revoked`. */
const serve = (gateway: string, { revoked = [] as string[], delayMs = 0 } = {}) => {
  const keys = town.keyring(gateway, { role: 'gateway' });
  keys.registry.add(revoked.map((name) => town.revocation(name)));
  const { records } = keys.registry;
  const revocations = records.filter(({ content }) => content.kind === 'revocation');
  const respond = async (message: Msg) => {
    const query = message.json<GatewayQuery>();
    if ((query.gateway ?? gateway) !== gateway) return;
    await wait(delayMs);
    const content =
      query.about === 'gateway'
        ? { gateway, revocations: revocations.map(({ id }) => id) }
        : { records: records.map(({ text }) => text) };
    await sendResponse(message, content, { id: query.id, keys });
  };
  return connection.subscribe(subjectsOf('town').ask, {
    callback: (_, message) => void respond(message),
  });
};

test.skipIf(!isAvailable)(
  'a client learns of a revocation from a gateway that responds after the revoked one',
  async () => {
    serve('old');
    const replacement = serve('new', { revoked: ['old'], delayMs: 50 });
    const keyring = town.keyring('ann', { role: 'person' });
    const client = new GatewayClient(connection, { district: 'town', nats: server.url, keyring });
    await client.discover(false);
    expect(client.gateway).toBe('new');

    replacement.unsubscribe();
    await expect(client.discover(false)).rejects.toThrow('the key of old is revoked');
  },
);
