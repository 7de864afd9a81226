/**
 * Tests that a buffer received by many nodes is decoded only once, and that no node can modify the
 * message that the others receive.
 */
import { expect, test } from 'vitest';
import { encode } from '../../../protocol/cluster/codec.ts';
import { decode } from '../../../protocol/district/events/codec.ts';
import type { InboundMessageOf } from '../../../protocol/district/events/event.ts';
import { decodeOnce } from '../../../simulation/district/decode-cache.ts';

const sender = { id: 'n1', group: 'g', incarnation: 1, counter: 1, timestamp: 0 };
const bytes = () => encode({ type: 'detector.ask', peer: 'n2' }, sender);

test('the same buffer decodes to the same object, and a copy of the buffer to a new one', () => {
  const first = bytes();
  expect(decodeOnce(first)).toBe(decodeOnce(first));
  expect(decodeOnce(bytes())).not.toBe(decodeOnce(first));
  expect(decodeOnce(first)).toEqual(decode(first));
});

test('a shared message is deeply frozen', () => {
  const decoded = decodeOnce(bytes());
  const message = 'message' in decoded ? decoded.message : {};
  expect(Object.isFrozen(decoded)).toBe(true);
  expect(Object.isFrozen(message)).toBe(true);
  expect(() => Object.assign(message, { from: 'n3' })).toThrow(TypeError);
});

test('the rejection of an invalid buffer is cached', () => {
  const broken = new Uint8Array([123]);
  expect(decodeOnce(broken)).toMatchObject({ refused: 'not JSON', fault: 'not JSON' });
  expect(decodeOnce(broken)).toBe(decodeOnce(broken));
});

test('equal commands in different messages share one object', () => {
  const entryOf = (prevIndex: number) => {
    const command = { kind: 'term.open' as const, leader: 'n1' };
    const entries = [{ term: 1, command }];
    const decoded = decodeOnce(
      encode(
        { type: 'replica.prepare', term: 1, prevIndex, prevTerm: 0, entries, commit: 0 },
        sender,
      ),
    );
    const message = 'message' in decoded ? decoded.message : {};
    return (message as InboundMessageOf<'replica.prepare'>).entries[0];
  };
  expect(entryOf(0)?.command).toBe(entryOf(1)?.command);
  expect(entryOf(0)).toEqual({ term: 1, command: { kind: 'term.open', leader: 'n1' } });
});
