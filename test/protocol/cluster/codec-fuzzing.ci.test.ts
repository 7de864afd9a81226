/** Tests that random messages survive a round trip, and that no bytes make the decoder throw. */
import { describe, expect, test } from 'vitest';
import { encode } from '../../../protocol/cluster/codec.ts';
import type { MessageType } from '../../../protocol/district/events/messages.ts';
import { seeded } from '../../transport/seeded-random.ts';
import { mutated } from '../fuzz-values.ts';
import {
  anyMessage,
  checkDecode,
  checkRoundTrip,
  envelope,
  sender,
  types,
  utf8,
} from './codec-samples.ts';

test.each(types)('%s survives an encoding round trip with further seeds', (type) => {
  for (let seed = 2; seed < 40; seed += 1) checkRoundTrip(type, seed);
});

describe('decoding never throws', () => {
  test('for random bytes', () => {
    const random = seeded(7);
    for (let round = 0; round < 5000; round += 1) {
      const length = Math.floor(random() * 200);
      checkDecode(Uint8Array.from({ length }, () => Math.floor(random() * 256)));
    }
  });

  test('for randomly mutated messages', () => {
    let passed = 0;
    for (let round = 0; round < 4000; round += 1) {
      const random = seeded(round);
      const type = types[round % types.length] as MessageType;
      const { type: _, ...payload } = anyMessage(random, type);
      const answer = checkDecode(
        utf8.encode(JSON.stringify(mutated(random, { ...envelope, type, payload }))),
      );
      if (answer === type) passed += 1;
    }
    expect(passed).toBeGreaterThan(100);
    expect(passed).toBeLessThan(3500);
    expect(({} as Record<string, unknown>)['polluted']).toBeUndefined();
  });

  test('for messages with one changed byte', () => {
    for (let round = 0; round < 4000; round += 1) {
      const random = seeded(round);
      const bytes = encode(anyMessage(random, types[round % types.length] as MessageType), sender);
      const copy = Uint8Array.from(bytes);
      copy[Math.floor(random() * copy.length)] = Math.floor(random() * 256);
      checkDecode(
        copy.subarray(0, random() < 0.2 ? Math.floor(random() * copy.length) : undefined),
      );
    }
  });
});
