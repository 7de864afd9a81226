/**
 * Fuzzes the TraCI parser: any input either yields values or raises a `TraciError`.
 */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { parseResponses } from '../../../../formats/sumo/traci/commands.ts';
import { TraciError } from '../../../../formats/sumo/traci/error.ts';
import { encodeMessage, MessageReader } from '../../../../formats/sumo/traci/frames.ts';
import { sized } from '../../../size.ts';
import { bytesOf, type Recorded, recorded } from './recorded-responses.ts';

/**
 * A fixed seed makes every run use the same inputs. A failure prints the seed and the shrink path.
 */
const SEED = 20_260;
const RUNS = sized(300, 3000);

const all: readonly (Recorded & { bytes: Uint8Array })[] = Object.values(recorded).map(
  (one: Recorded) => ({ ...one, bytes: bytesOf(one.answer) }),
);
const anyRecorded = fc.constantFrom(...all);

/**
 * Returns true if the bytes were parsed. Any error other than a `TraciError` with an offset fails
 * the test.
 */
const canParse = (bytes: Uint8Array, { commands }: Recorded): boolean => {
  try {
    parseResponses(bytes, commands);
    return true;
  } catch (error) {
    expect(error).toBeInstanceOf(TraciError);
    expect((error as TraciError).fault).toBe('malformed');
    expect((error as TraciError).location.offset).toBeLessThanOrEqual(bytes.length);
    return false;
  }
};

const check = (property: Parameters<typeof fc.assert>[0]) =>
  fc.assert(property, { seed: SEED, numRuns: RUNS });

test('every recorded response is parsed', () => {
  expect(all.map((one) => canParse(one.bytes, one))).toEqual(all.map(() => true));
});

test('random bytes are either parsed or rejected', () => {
  check(
    fc.property(fc.uint8Array({ maxLength: 200 }), anyRecorded, (bytes, one) => {
      canParse(bytes, one);
    }),
  );
});

test('a recorded response with mutated bytes is either parsed or rejected', () => {
  const change = fc.tuple(fc.nat(), fc.oneof(fc.nat(255), fc.constantFrom(0, 1, 0x7f, 0x80, 0xff)));
  check(
    fc.property(anyRecorded, fc.array(change, { minLength: 1, maxLength: 4 }), (one, changes) => {
      const bytes = Uint8Array.from(one.bytes);
      for (const [offset, value] of changes) bytes[offset % bytes.length] = value;
      canParse(bytes, one);
    }),
  );
});

test('a recorded response that is truncated or has trailing bytes is rejected', () => {
  // After rejecting a subscription, SUMO may send an optional extra response. Truncated input that
  // lacks this response can therefore still be valid.
  const whole = anyRecorded.filter(({ commands }) => commands !== recorded.refusedWatch.commands);
  check(
    fc.property(whole, fc.nat(), fc.uint8Array({ maxLength: 8 }), (one, cut, more) => {
      const end = cut % one.bytes.length;
      expect(canParse(one.bytes.subarray(0, end), one)).toBe(false);
      if (more.length > 0)
        expect(canParse(Uint8Array.from([...one.bytes, ...more]), one)).toBe(false);
    }),
  );
});

test('a recorded response with a range copied to another offset is either parsed or rejected', () => {
  check(
    fc.property(anyRecorded, fc.nat(), fc.nat(), fc.nat(40), (one, from, to, length) => {
      const bytes = Uint8Array.from(one.bytes);
      const size = bytes.length;
      bytes.copyWithin(to % size, from % size, (from % size) + length);
      canParse(bytes, one);
    }),
  );
});

test('the same messages are read regardless of how the stream is chunked', () => {
  const messages = fc.array(fc.uint8Array({ maxLength: 40 }), { maxLength: 8 });
  check(
    fc.property(messages, fc.array(fc.nat(60), { maxLength: 12 }), (sent, cuts) => {
      const stream = Uint8Array.from(sent.flatMap((one) => [...encodeMessage([one])]));
      const offsets = [...cuts.map((cut) => cut % (stream.length + 1)), 0, stream.length];
      offsets.sort((a, b) => a - b);
      const reader = new MessageReader();
      const received: Uint8Array[] = [];
      offsets.forEach((offset, k) => {
        const piece = stream.subarray(offsets[k - 1] ?? 0, offset);
        reader.read(piece, (message) => received.push(Uint8Array.from(message)));
      });
      expect(received).toEqual(sent);
    }),
  );
});

test('a random stream is either split or rejected, and no message exceeds the size limit', () => {
  check(
    fc.property(fc.uint8Array({ maxLength: 200 }), (stream) => {
      const reader = new MessageReader(100);
      try {
        reader.read(stream, (message) => expect(message.length).toBeLessThanOrEqual(96));
      } catch (error) {
        expect(error).toBeInstanceOf(TraciError);
      }
    }),
  );
});
