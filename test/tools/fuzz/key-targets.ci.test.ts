/** Feeds a few seeded mutations to the parsers of keys. `fuzz.ci.test.ts` feeds many more. */
import { expect, test } from 'vitest';
import { createRandom, mutateInput } from '../../../tools/fuzz/byte-mutator.ts';
import { keyTargets } from '../../../tools/fuzz/key-targets.ts';

const SEED = 63;
const CASES = 200;

test.each(keyTargets)('$name: no modified input is trusted or crashes the parser', (target) => {
  const random = createRandom(SEED);
  const mutated = Array.from({ length: CASES }, () => mutateInput(random, target.corpus));
  for (const bytes of [...target.corpus, ...mutated]) expect(() => target.run(bytes)).not.toThrow();
});
