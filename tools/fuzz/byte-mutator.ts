/**
 * Mutates valid inputs for fuzzing: changes bits, bytes and lengths, and inserts fragments of other
 * inputs and tokens that often break parsers. The output is deterministic for a given seed.
 */
export type Random = () => number;

/**
 * Creates a mulberry32 pseudo-random number generator, which is small and good enough for choosing
 * mutations.
 */
export const createRandom = (seed: number): Random => {
  let state = seed >>> 0;
  return () => {
    state = (state + 0x6d2b79f5) >>> 0;
    let mixed = Math.imul(state ^ (state >>> 15), state | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 4_294_967_296;
  };
};

const encoder = new TextEncoder();
/** Maximum length of a mutated input. Separate tests cover longer inputs. */
const BYTES_MAX = 4_096;
const DICTIONARY = [
  '"__proto__":{},',
  '"constructor":1,',
  '1e400',
  '-0',
  '9007199254740993',
  'null',
  'true',
  '""',
  '{}',
  '[]',
  '[[[[[[[[',
  '\\u0000',
  '\n',
  '\r\n',
  '"',
  '}',
  '{',
  ',"mac":"',
  '"payload":',
  '\ud800',
  '\u2028',
  '<!ENTITY a "b">',
  '&a;',
  '../../',
  '\u00ff\u00ff\u00ff\u00ff',
].map((token) => encoder.encode(token));

const randomBelow = (random: Random, limit: number): number => Math.floor(random() * limit);

const splice = (
  bytes: Uint8Array,
  at: number,
  deleteCount: number,
  inserted: Uint8Array,
): Uint8Array => {
  const after = bytes.subarray(Math.min(bytes.length, at + deleteCount));
  const result = new Uint8Array(at + inserted.length + after.length);
  result.set(bytes.subarray(0, at));
  result.set(inserted, at);
  result.set(after, at + inserted.length);
  return result.subarray(0, BYTES_MAX);
};

const randomSlice = (random: Random, bytes: Uint8Array): Uint8Array => {
  const at = randomBelow(random, bytes.length);
  return bytes.subarray(at, at + randomBelow(random, 40));
};

/** Applies one random mutation to a copy of `bytes`. */
const mutateOnce = (
  random: Random,
  bytes: Uint8Array,
  corpus: readonly Uint8Array[],
): Uint8Array => {
  const at = randomBelow(random, bytes.length + 1);
  const empty = new Uint8Array();
  switch (randomBelow(random, 7)) {
    case 0: {
      const copy = Uint8Array.from(bytes);
      if (copy.length > 0) copy[at % copy.length] = randomBelow(random, 256);
      return copy;
    }
    case 1: {
      const copy = Uint8Array.from(bytes);
      if (copy.length > 0) {
        copy[at % copy.length] = (copy[at % copy.length] as number) ^ (1 << randomBelow(random, 8));
      }
      return copy;
    }
    case 2:
      return bytes.slice(0, at);
    case 3:
      return splice(bytes, at, 1 + randomBelow(random, 8), empty);
    case 4:
      return splice(bytes, at, 0, DICTIONARY[randomBelow(random, DICTIONARY.length)] ?? empty);
    case 5:
      return splice(
        bytes,
        at,
        randomBelow(random, 12),
        DICTIONARY[randomBelow(random, DICTIONARY.length)] ?? empty,
      );
    default: {
      const other = corpus[randomBelow(random, corpus.length)] ?? empty;
      return splice(bytes, at, randomBelow(random, 20), randomSlice(random, other));
    }
  }
};

/** Picks a random corpus entry and applies one to three mutations to it. */
export const mutateInput = (random: Random, corpus: readonly Uint8Array[]): Uint8Array => {
  let bytes = corpus[randomBelow(random, corpus.length)] ?? new Uint8Array();
  for (let count = 1 + randomBelow(random, 3); count > 0; count -= 1) {
    bytes = mutateOnce(random, bytes, corpus);
  }
  return bytes;
};
