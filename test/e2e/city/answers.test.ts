/** A question over a real NATS server has one answer, whole and from the district, or none. */
import { randomBytes } from 'node:crypto';
import { connect, type NatsConnection } from '@nats-io/transport-node';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { answer, ask } from '../../../integrations/nats/client/answers.ts';
import { keyring } from '../../transport/keys.ts';
import { Bench } from '../processes.ts';
import { hasNats, NatsServer } from './nats.ts';

const bench = new Bench();
const question = { id: 'q1' };
const keys = keyring();
let server: NatsServer;
let connection: NatsConnection;

const isThere = hasNats('questions and their answers');
beforeAll(async () => {
  if (!isThere) return;
  server = await NatsServer.open(bench);
  connection = await connect({ servers: server.url });
});
afterAll(async () => {
  await connection?.close();
  await server?.kill();
  await bench.clear();
});

/** Answers every question on the subject with this content, as an answer to the question `id`. */
const serve = (subject: string, content: object, by = keys, id = question.id) =>
  connection.subscribe(subject, {
    callback: (_, message) => void answer(message, content, { id, keys: by }),
  });
const asked = (subject: string, limitMs = 30_000) =>
  ask(connection, question, { subject, limitMs, keys });

describe.skipIf(!isThere)('an answer', () => {
  test('that is larger than any message of the server comes whole', async () => {
    const content = { text: randomBytes(2_500_000).toString('base64') };
    serve('large', content);
    const found = (await asked('large')) as typeof content;
    expect(found.text === content.text).toBe(true);
  });

  test.each([
    ['of somebody without the keys', keyring(2), 'q1'],
    ['to an earlier question', keys, 'q0'],
  ])('%s does not count', async (name, by, id) => {
    const subject = name.replaceAll(' ', '-');
    serve(subject, {}, by, id);
    await expect(asked(subject)).rejects.toThrow('not from a holder of these keys');
  });

  test('is not waited for where nobody could give it', async () => {
    await expect(asked('nobody', 3_600_000)).rejects.toMatchObject({ isNobody: true });
  });

  test('that does not come is missed after the limit', async () => {
    connection.subscribe('silent', { callback: () => {} });
    await expect(asked('silent', 100)).rejects.toThrow('no answer came within 0.1 s');
  });
});
