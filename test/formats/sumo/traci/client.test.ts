/** Tests how the TraCI client handles responses, timeouts and disconnection, using a fake pipe. */
import { expect, onTestFinished, test } from 'vitest';
import { type PipeListener, TraciClient } from '../../../../formats/sumo/traci/client.ts';
import { get, setTrafficLight } from '../../../../formats/sumo/traci/commands.ts';
import { encodeMessage, MessageReader } from '../../../../formats/sumo/traci/frames.ts';
import { trafficLight } from '../../../../formats/sumo/traci/variables.ts';
import { bytesOf, clock, hexOf, recorded } from './recorded-responses.ts';

/** Creates a client, and returns it with controls for the server end of its pipe. */
const connect = (answerMsMax?: number) => {
  const sent: string[] = [];
  const reader = new MessageReader();
  let listener: PipeListener | undefined;
  let isEnded = false;
  const client = new TraciClient({
    open: (pipeListener) => {
      listener = pipeListener;
      return {
        write: (bytes) => reader.read(bytes, (message) => sent.push(hexOf(message))),
        end: () => {
          isEnded = true;
        },
      };
    },
    ...(answerMsMax !== undefined && { answerMsMax }),
  });
  const answer = (hex: string) => listener?.received(encodeMessage([bytesOf(hex)]));
  onTestFinished(() => void client.close().catch(() => undefined));
  return {
    client,
    sent,
    answer,
    receive: (bytes: Uint8Array) => listener?.received(bytes),
    end: (why: string) => listener?.ended(why),
    isEnded: () => isEnded,
  };
};

const turn = () => new Promise((resolve) => setImmediate(resolve));

test('the handshake requests the version and then sets the client order', async () => {
  const { client, sent, answer } = connect();
  const greeting = client.handshake(3);
  expect(sent).toEqual(['0200']);
  answer(recorded.version.answer);
  await turn();
  expect(sent).toEqual(['0200', '060300000003']);
  answer(recorded.order.answer);
  expect(await greeting).toEqual({ api: 20, software: 'SUMO 1.15.0' });
});

test('a SUMO version that is too old is rejected, and the connection is closed', async () => {
  const { client, answer, isEnded } = connect();
  const greeting = client.handshake();
  answer('07000000000000 0a00 00000013 00000000');
  await expect(greeting).rejects.toMatchObject({ fault: 'version' });
  expect(isEnded()).toBe(true);
});

test('responses are matched to requests in order, regardless of the chunk size', async () => {
  const { client, receive } = connect();
  const state = client.requestAll(recorded.refused.commands);
  const links = client.request(get(trafficLight, 'controlledLinks', 'C'));
  const stream = [recorded.refused, recorded.links].flatMap(({ answer }) => [
    ...encodeMessage([bytesOf(answer)]),
  ]);
  for (const byte of stream) receive(Uint8Array.of(byte));
  expect(await links).toHaveLength(12);
  expect((await state)[1]).toEqual({ value: 'oooOOooooOOo' });
});

test('a rejected command fails only its own request', async () => {
  const { client, answer } = connect();
  const asked = client.requestAll(recorded.refused.commands);
  answer(recorded.refused.answer);
  expect(await asked).toMatchObject([{ refused: { fault: 'refused' } }, { value: 'oooOOooooOOo' }]);
  const alone = client.request(get(trafficLight, 'state', 'nobody'));
  answer(recorded.refused.answer.split('\n')[0] ?? '');
  await expect(alone).rejects.toMatchObject({ fault: 'refused' });
});

test('a step is sent in the same message as the preceding commands', async () => {
  const { client, sent, answer } = connect();
  const step = client.step([setTrafficLight('nobody', 'state', 'r')], 26);
  expect(sent).toEqual([
    '13c220' + '000000066e6f626f6479' + '0c0000000172' + '0a02403a000000000000',
  ]);
  answer(`0ac2ff000000036e6f6e ${recorded.step.answer}`);
  const seen = await step;
  expect(seen.refused.map(({ message }) => message)).toEqual([
    'set traffic light nobody, state: non',
  ]);
  expect(clock.in(seen).get('')?.timeS).toBe(26);
});

test.each([
  ['truncated', '0703000000'],
  ['for another command', '07030000000000'],
])('a response that is %s closes the connection and fails all requests', async (_, hex) => {
  const { client, answer, isEnded } = connect();
  const outcomes = Promise.allSettled([client.step(), client.step()]);
  answer(hex);
  for (const outcome of await outcomes) {
    expect(outcome).toMatchObject({ status: 'rejected', reason: { fault: 'malformed' } });
  }
  expect(isEnded()).toBe(true);
  await expect(client.step()).rejects.toMatchObject({ fault: 'malformed' });
});

test('an invalid message length closes the connection', async () => {
  const { client, receive, isEnded } = connect();
  const step = client.step();
  receive(bytesOf('00000001'));
  await expect(step).rejects.toMatchObject({ fault: 'malformed' });
  expect(isEnded()).toBe(true);
});

test('an unsolicited response closes the connection', async () => {
  const { client, answer, isEnded } = connect();
  answer(recorded.order.answer);
  expect(isEnded()).toBe(true);
  await expect(client.step()).rejects.toMatchObject({ fault: 'malformed' });
});

test('a timeout closes the connection and reports the pending command', async () => {
  const { client, isEnded } = connect(20);
  await expect(client.step()).rejects.toMatchObject({
    fault: 'late',
    message: 'step: no response within 20 ms',
  });
  expect(isEnded()).toBe(true);
});

test('a disconnect rejects pending requests with its reason', async () => {
  const { client, end } = connect();
  const step = client.step();
  end('SUMO exited with code 1');
  await expect(step).rejects.toMatchObject({ fault: 'closed', message: 'SUMO exited with code 1' });
});

test('close reports whether SUMO acknowledged it', async () => {
  const acknowledged = connect();
  const closing = acknowledged.client.close();
  expect(acknowledged.sent).toEqual(['027f']);
  acknowledged.answer('077f0000000000');
  expect(await closing).toBe(true);
  expect(acknowledged.isEnded()).toBe(true);

  const disconnected = connect();
  disconnected.end('gone');
  expect(await disconnected.client.close()).toBe(false);
});
