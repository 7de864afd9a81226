/**
 * Tests that the hub copies every message that a leaf stores after a power cut. The servers are real.
 * A power cut is simulated by restoring the leaf's store to an earlier state.
 */
import { jetstream, jetstreamManager } from '@nats-io/jetstream';
import { afterAll, describe, type TestContext, test } from 'vitest';
import { CentreStreams } from '../../../gateways/city/centre/centre-streams.ts';
import { connectPersistently } from '../../../gateways/city/client/connection.ts';
import { readStored } from '../../../gateways/city/client/streams.ts';
import { StreamEngine } from '../../../gateways/city/gateway/stream-engine.ts';
import { centreStreams, streamsOf } from '../../../gateways/city/subjects.ts';
import { Sandbox } from '../processes.ts';
import { ConfiguredCity } from './configured-city.ts';
import { hasNats } from './nats.ts';

const POLLING = { timeout: 90_000, interval: 250 };
const sandbox = new Sandbox();
afterAll(() => sandbox.clear());

const openCity = async ({ expect, onTestFinished }: TestContext) => {
  const city = await ConfiguredCity.open(sandbox);
  const options = { name: 'gateway', onStatus: () => {} };
  const connection = await connectPersistently(city.optionsFor('leaf'), options);
  onTestFinished(async () => {
    void connection.close();
    await city.close();
  });
  const warnings: string[] = [];
  const createEngine = () =>
    new StreamEngine({
      connection,
      district: 'north',
      retainedBytesMax: 1e6,
      onError: () => {},
      onWarning: (text) => warnings.push(text),
    });
  let engine = createEngine();
  const append = async (...chunks: number[]) => {
    for (const chunk of chunks)
      await expect.poll(() => engine.append('x1', async () => ({ chunk })), POLLING).toBe(true);
  };
  const expectChunks = (host: 'hub' | 'leaf', expected: readonly number[]) =>
    expect
      .poll(async () => {
        const stream = host === 'hub' ? centreStreams.past : streamsOf('north').past;
        const chunks: number[] = [];
        for await (const message of readStored(jetstream(await city.connect(host)), { stream }))
          chunks.push(message.json<{ chunk: number }>().chunk);
        return chunks;
      }, POLLING)
      .toEqual(expected);
  await append(1);
  const hub = await jetstreamManager(await city.connect('hub'));
  await new CentreStreams(1e7, () => {}).prepareSourced(hub, 'past', new Map([['north', 'north']]));
  await expectChunks('hub', [1]);
  const restartGateway = () => {
    engine = createEngine();
  };
  return { city, append, expectChunks, restartGateway, warnings };
};

describe.skipIf(!hasNats('power cut tests')).concurrent('a leaf', () => {
  test('that loses chunks in two power cuts has all others copied, each once', async (context) => {
    const { city, append, expectChunks, restartGateway } = await openCity(context);
    const cutPower = city.copyStore('leaf');
    await append(2, 3, 4);
    await expectChunks('hub', [1, 2, 3, 4]);
    await cutPower();
    await append(5);
    const cutPowerAgain = city.copyStore('leaf');
    await append(6);
    await expectChunks('hub', [1, 2, 3, 4, 5, 6]);
    // This time the gateway restarts too, and stores its chunks before the hub is back.
    await city.stop('hub');
    await cutPowerAgain();
    restartGateway();
    await append(7, 8);
    await city.start('hub');
    await expectChunks('leaf', [1, 5, 7, 8]);
    await expectChunks('hub', [1, 2, 3, 4, 5, 6, 7, 8]);
  });

  test('whose permissions prevent a sequence gap stores chunks, with a warning', async (context) => {
    const { city, append, expectChunks, warnings } = await openCity(context);
    const permissions = 'permissions: { publish: { deny: "greenwave_gap.>" } }';
    await city.start('leaf', (text) =>
      text.replace(
        /^authorization \{ (.*) \}$/m,
        `authorization { users: [{ $1, ${permissions} }] }`,
      ),
    );
    await append(2);
    await expectChunks('leaf', [1, 2]);
    context.expect(warnings.join()).toContain('allow the gateway to publish to greenwave_gap.');
  });
});
