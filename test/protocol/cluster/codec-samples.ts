/** Sample messages for the codec's tests. */
import { expect } from 'vitest';
import { encode } from '../../../protocol/cluster/codec.ts';
import { decode } from '../../../protocol/district/events/codec.ts';
import {
  type Message,
  type MessageType,
  messages,
} from '../../../protocol/district/events/messages.ts';
import { seeded } from '../../transport/seeded-random.ts';
import { example, type Random } from '../fuzz-values.ts';

export const types = Object.keys(messages) as MessageType[];
export const utf8 = new TextEncoder();
export const sender = { id: 'n1', group: 'g', incarnation: 3, counter: 17, timestamp: 1.5 };
export const envelope = {
  type: 'detector.alive',
  sender_id: 'n1',
  timestamp: 1.5,
  group: 'g',
  incarnation: 3,
  counter: 17,
  payload: {},
};

export const anyMessage = (random: Random, type: MessageType): Message =>
  ({ ...(example(random, messages[type].payload) as object), type }) as Message;

/**
 * Decodes `bytes` and asserts that the result is either a short error reason or a serialisable
 * message.
 */
export const checkDecode = (bytes: Uint8Array): string => {
  const decoded = decode(bytes);
  if ('refused' in decoded) {
    expect(decoded.refused.length).toBeGreaterThan(0);
    expect(decoded.refused.length).toBeLessThan(500);
    return decoded.refused;
  }
  expect(types).toContain(decoded.message.type);
  expect(Number.isSafeInteger(decoded.counter)).toBe(true);
  expect(() => JSON.stringify(decoded.message)).not.toThrow();
  return decoded.message.type;
};

export const checkRoundTrip = (type: MessageType, seed: number): void => {
  const message = anyMessage(seeded(seed), type);
  const bytes = encode(message, sender);
  expect(bytes.includes(10) || bytes.includes(13)).toBe(false);
  const header = { from: 'n1', group: 'g', incarnation: 3, bytes: bytes.length };
  const expected = {
    message: { ...message, ...header },
    counter: 17,
    timestamp: 1.5,
    life: 'n1 3',
  };
  expect(decode(bytes)).toEqual(expected);
};
