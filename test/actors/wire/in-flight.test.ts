/** A retry is dropped only while the message that it repeats is unacknowledged. */
import { expect, test } from 'vitest';
import { InFlight, identifyRetry } from '../../../actors/wire/in-flight.ts';

const to = { host: '10.0.0.2', port: 6000 };
const nack = (index: number) => identifyRetry({ type: 'replica.nack', term: 1, index });

const createConnection = () => {
  const connection = { unacknowledged: 0 };
  const inFlight = new InFlight({ countUnacknowledged: () => connection.unacknowledged });
  const send = (identity: string | undefined) =>
    inFlight.track(to, identity, () => {
      connection.unacknowledged += 1;
    });
  return { connection, inFlight, send };
};

test('frames leave the flight in the order in which they were sent', () => {
  const { connection, inFlight, send } = createConnection();
  for (const identity of [nack(1), undefined, nack(2)]) send(identity);
  const list = () => [1, 2, 3].filter((index) => inFlight.has(to, nack(index)));
  expect(list()).toEqual([1, 2]);
  connection.unacknowledged = 2;
  expect(list()).toEqual([2]);
  connection.unacknowledged = 0;
  expect(list()).toEqual([]);
});

test('a frame that the port has dropped is not in flight', () => {
  const { inFlight, send } = createConnection();
  send(nack(1));
  inFlight.track(to, nack(2), () => {});
  expect([inFlight.has(to, nack(1)), inFlight.has(to, nack(2))]).toEqual([true, false]);
});

test('nothing is dropped on a transport that does not count its frames', () => {
  const inFlight = new InFlight({});
  inFlight.track(to, nack(1), () => {});
  expect(inFlight.has(to, nack(1))).toBe(false);
});
