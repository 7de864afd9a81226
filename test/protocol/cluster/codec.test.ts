/**
 * Tests that malformed messages are rejected without an exception, and that every message
 * survives an encoding round trip.
 */
import { describe, expect, test } from 'vitest';
import { PROTOCOL_VERSION } from '../../../protocol/cluster/codec.ts';
import { decode, hasOpenScope } from '../../../protocol/district/events/codec.ts';
import { FRAME_BYTES_MAX } from '../../../transport/transport.ts';
import { checkDecode, checkRoundTrip, envelope, types, utf8 } from './codec-samples.ts';

test.each(types)(
  '%s survives an encoding round trip with its sender, and contains no newline',
  (type) => {
    for (let seed = 0; seed < 2; seed += 1) checkRoundTrip(type, seed);
  },
);

describe('decoding never throws', () => {
  test.each([
    ['with extremely deep nesting', '['.repeat(FRAME_BYTES_MAX)],
    ['with deep nesting in an unknown field', deep('extra')],
    ['with a number that is out of range', '{"type":"detector.probe","timestamp":1e999}'],
    [
      'with a huge invalid name',
      JSON.stringify({ ...envelope, payload: { for: 'x'.repeat(1e5) } }),
    ],
  ])('for a message %s', (_, text) => {
    checkDecode(utf8.encode(text));
  });
});

/** Returns a message that is valid except for its nesting depth. */
function deep(key: string): string {
  const depth = 100_000;
  const nested = `${'['.repeat(depth)}${']'.repeat(depth)}`;
  return JSON.stringify({ ...envelope, payload: { [key]: 0 } }).replace('0}', `${nested}}`);
}

describe('the decoder', () => {
  test.each([
    ['empty input', '', 'not JSON'],
    ['text that is not JSON', '{"type":', 'not JSON'],
    ['a value that is not an object', '[]', 'malformed header'],
    ['null', 'null', 'malformed header'],
    ['a payload that is an array', { payload: [] }, 'malformed header'],
    ['a payload that is null', { payload: null }, 'malformed header'],
    ['a type that is not a string', { type: 7 }, 'malformed header'],
    ['a negative counter', { counter: -1 }, 'malformed header'],
    ['a counter that is not an integer', { counter: 1.5 }, 'malformed header'],
    ['an empty sender id', { sender_id: '' }, 'malformed header'],
    ['a sender id that is too long', { sender_id: 'n'.repeat(65) }, 'malformed header'],
    ['XState’s stop event', { type: 'xstate.stop' }, 'unknown type "xstate.stop"'],
    ['XState’s error event', { type: 'xstate.error.actor.x' }, 'unknown type'],
    ['XState’s timer event', { type: 'xstate.after.beat.detector.beating' }, 'unknown type'],
    ['a local event', { type: 'election.elected' }, 'unknown type'],
    ['an internal request', { type: 'lamps.show' }, 'unknown type'],
    ['an inherited property name as the type', { type: 'constructor' }, 'unknown type'],
    ['`__proto__` as the type', { type: '__proto__' }, 'unknown type'],
    [
      'a payload field of the wrong type',
      { payload: { for: 7 } },
      'malformed detector.alive: /for',
    ],
  ])('rejects %s', (_, given, reason) => {
    const text = typeof given === 'string' ? given : JSON.stringify({ ...envelope, ...given });
    expect(decode(utf8.encode(text))).toMatchObject({ refused: expect.stringContaining(reason) });
  });

  test('rejects bytes that are not UTF-8', () => {
    expect(decode(Uint8Array.of(0x22, 0xff, 0x22))).toMatchObject({ refused: 'not JSON' });
  });

  test('accepts whitespace around a message', () => {
    const text = ` \t\r\n${JSON.stringify(envelope)}\n`;
    expect(decode(utf8.encode(text))).toHaveProperty('message');
  });

  test('restores the stack trace limit after a syntax error', () => {
    const { stackTraceLimit } = Error;
    expect(decode(utf8.encode('{x'))).toMatchObject({ fault: 'not JSON' });
    expect(stackTraceLimit).toBeGreaterThan(0);
    expect(Error.stackTraceLimit).toBe(stackTraceLimit);
  });

  test('accepts an escaped lone surrogate', () => {
    const lone = utf8.encode(JSON.stringify({ ...envelope, payload: { for: '\ud800' } }));
    expect(decode(lone)).toMatchObject({ message: { for: '\ud800' } });
  });
});

describe('limits on structure and size', () => {
  const decodePayload = (payload: string) =>
    decode(utf8.encode(JSON.stringify(envelope).replace('"payload":{}', `"payload":${payload}`)));
  /** The envelope and the payload count as the first two nesting levels. */
  const nestedTo = (levels: number) => `{"x":${'['.repeat(levels - 2)}${']'.repeat(levels - 2)}}`;

  test('32 levels of nesting are accepted and 33 are rejected', () => {
    expect(decodePayload(nestedTo(32))).toHaveProperty('message');
    expect(decodePayload(nestedTo(33))).toMatchObject({ fault: 'too deep' });
  });

  test.each([
    ['in the payload', '{"__proto__":{}}'],
    ['inside an array', '{"x":[1,{"__proto__":null}]}'],
    ['written with an escape', '{"\\u005f_proto__":{}}'],
  ])('a `__proto__` key %s is rejected', (_, payload) => {
    expect(decodePayload(payload)).toMatchObject({ fault: 'prototype' });
  });

  test('a replacement character is accepted if it is valid UTF-8', () => {
    expect(decodePayload('{"for":"\ufffd"}')).toMatchObject({ message: { for: '\ufffd' } });
  });

  test('a large malformed message is rejected without locating the error', () => {
    expect(decodePayload(`{"for":"${'x'.repeat(5_000)}"}`)).toMatchObject({
      fault: 'payload',
      refused: expect.stringMatching(/^malformed detector.alive: \d+ bytes, too large to locate/),
    });
  });
});

test('a payload cannot override header fields', () => {
  const payload = { from: 'n9', type: 'election.vote', group: 'h', incarnation: 9, bytes: 1 };
  const decoded = decode(utf8.encode(JSON.stringify({ ...envelope, payload })));
  expect(decoded).toMatchObject({
    message: { type: 'detector.alive', from: 'n1', group: 'g', incarnation: 3 },
  });
});

test('only messages that do not require a shared cluster are accepted from other clusters', () => {
  expect(new Set(types.filter(hasOpenScope))).toEqual(
    new Set([
      'wire.challenge',
      'wire.proof',
      'keys.ask',
      'keys.report',
      'keys.fetch',
      'keys.records',
      'membership.announce',
      'node.alarms',
      'node.forecast',
      'node.acknowledge',
      'node.fetchLog',
      'node.logPart',
      'startup.ask',
      'startup.answer',
      'membership.goodbye',
      'membership.contract',
      'membership.challenge',
      'membership.life',
      'membership.present',
      'genesis.prepare',
      'genesis.promise',
      'genesis.propose',
      'genesis.accept',
      'merge.ask',
      'merge.invite',
      'merge.part',
      'merge.refuse',
      'merge.welcome',
    ]),
  );
  expect(PROTOCOL_VERSION).toBe(1);
});
