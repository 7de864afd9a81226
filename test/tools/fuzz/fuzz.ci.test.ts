/**
 * Feeds mutated messages and files to the parsers, a million at full size. No parser may throw an
 * unexpected error or take too long. fast-check generates the seeds and prints the seed of a
 * failure. Each seed produces many inputs, because generating each input with fast-check would cost
 * more than parsing it. `npm run fuzz` adds coverage-guided fuzzing.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { createRandom, mutateInput } from '../../../tools/fuzz/byte-mutator.ts';
import { fuzzTargets } from '../../../tools/fuzz/fuzz-targets.ts';
import { sized } from '../../size.ts';

const SEED = 20_261;
/** Number of inputs generated from each seed. */
const CASES = sized(10, 500);
/** Number of seeds per fuzz target. Faster parsers get more seeds. */
const RUNS: Record<string, number> = {
  codec: 700,
  envelope: 500,
  frames: 600,
  district: 10,
  journal: 90,
  traci: 100,
  sumo: 20,
  csv: 20,
  synchro: 10,
  counts: 10,
  record: 20,
  'record-content': 20,
  'key-file': 10,
  introduction: 40,
  certificate: 20,
  'signed-message': 40,
  hello: 40,
  'response-proof': 20,
  raft: 60,
};

const folder = fileURLToPath(new URL('./corpus/', import.meta.url));
const readSavedCorpus = (name: string): Uint8Array[] => {
  const path = join(folder, name);
  return existsSync(path)
    ? readdirSync(path)
        .sort()
        .map((one) => readFileSync(join(path, one)))
    : [];
};

test('every target has its number of seeds', () => {
  expect(Object.keys(RUNS)).toEqual(fuzzTargets.map(({ name }) => name));
});

test.each(fuzzTargets)('$name: every input is either parsed or rejected', (target) => {
  const corpus = [...target.corpus, ...readSavedCorpus(target.name)];
  for (const bytes of corpus) target.run(bytes);
  fc.assert(
    fc.property(fc.integer(), (seed) => {
      const random = createRandom(seed);
      for (let k = 0; k < CASES; k += 1) target.run(mutateInput(random, corpus));
    }),
    { seed: SEED, numRuns: RUNS[target.name] ?? 0 },
  );
});
