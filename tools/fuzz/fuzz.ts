/**
 * `npm run fuzz`: coverage-guided fuzzer for all parsers of messages and files. An input that
 * reaches new code is added to the corpus and mutated further. If a parser fails, the input is
 * written to a file and the exit code is 1.
 */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Command } from 'commander';
import { parseSeconds } from '../../cli/options/options.ts';
import { createRandom, mutateInput } from './byte-mutator.ts';
import { Coverage } from './coverage.ts';
import type { FuzzTarget } from './fuzz-target.ts';
import { fuzzTargets } from './fuzz-targets.ts';

/** Number of inputs between coverage checks. */
const BATCH_SIZE = 500;
/**
 * Time limit for one input. Exceeding it is a failure, because parsers must be fast for any input.
 */
const CASE_MS_MAX = 1_000;
/** Maximum corpus size per target. */
const CORPUS_MAX = 300;

interface Options {
  readonly for: number;
  readonly only?: string;
  readonly corpus: string;
  readonly seed: string;
  readonly keep?: true;
}

const options = new Command('fuzz')
  .description('Runs a coverage-guided fuzzer on every parser of messages and files.')
  .option('--for <seconds>', 'fuzzing time per target', parseSeconds, 20)
  .option('--only <target>', `one of ${fuzzTargets.map(({ name }) => name).join(', ')}`)
  .option('--corpus <dir>', 'directory of the saved corpus', 'test/tools/fuzz/corpus')
  .option('--keep', 'save inputs that reach new code to the corpus')
  .option('--seed <number>', 'random seed for the mutations', `${Date.now() % 1_000_000}`)
  .parse()
  .opts<Options>();

const loadCorpus = (folder: string): Uint8Array[] => {
  mkdirSync(folder, { recursive: true });
  return readdirSync(folder)
    .sort()
    .map((name) => readFileSync(join(folder, name)));
};

/**
 * Runs a target on one input. Returns a description of the failure, or undefined if there is none.
 */
const runInput = ({ run }: FuzzTarget, bytes: Uint8Array): string | undefined => {
  const startMs = performance.now();
  try {
    run(bytes);
  } catch (error) {
    return error instanceof Error ? (error.stack ?? error.message) : String(error);
  }
  const ms = performance.now() - startMs;
  return ms > CASE_MS_MAX ? `took ${Math.round(ms)} ms` : undefined;
};

interface NewCoverage {
  readonly coverage: Coverage;
  readonly newBlocks: readonly string[];
}

/** Bisects a batch of inputs to find the one that reached new code. */
const findCoveringInput = (
  target: FuzzTarget,
  batch: readonly Uint8Array[],
  { coverage, newBlocks }: NewCoverage,
): Uint8Array => {
  let candidates = batch;
  while (candidates.length > 1) {
    const half = candidates.slice(0, candidates.length >> 1);
    coverage.takeExecutedBlocks();
    for (const bytes of half) runInput(target, bytes);
    const executed = coverage.takeExecutedBlocks();
    candidates = newBlocks.some((block) => executed.has(block))
      ? half
      : candidates.slice(half.length);
  }
  return candidates[0] as Uint8Array;
};

const fuzz = (target: FuzzTarget): boolean => {
  const folder = join(options.corpus, target.name);
  const corpus = [...target.corpus, ...loadCorpus(folder)];
  const random = createRandom(Number(options.seed));
  const coverage = new Coverage();
  for (const bytes of corpus) runInput(target, bytes);
  coverage.takeNewBlocks();
  let [cases, found] = [0, 0];
  const deadlineMs = performance.now() + options.for * 1_000;
  while (performance.now() < deadlineMs) {
    const batch = Array.from({ length: BATCH_SIZE }, () => mutateInput(random, corpus));
    for (const bytes of batch) {
      const failure = runInput(target, bytes);
      if (failure === undefined) continue;
      const file = join(folder, `fault-${Date.now()}`);
      writeFileSync(file, bytes);
      process.stderr.write(`${target.name}: ${failure}\nThe failing input was saved to ${file}\n`);
      coverage.close();
      return false;
    }
    cases += BATCH_SIZE;
    const newBlocks = coverage.takeNewBlocks();
    if (newBlocks.length === 0 || corpus.length >= CORPUS_MAX) continue;
    const bytes = findCoveringInput(target, batch, { coverage, newBlocks });
    corpus.push(bytes);
    found += 1;
    if (options.keep) writeFileSync(join(folder, `${options.seed}-${found}`), bytes);
  }
  coverage.close();
  const count = cases.toLocaleString('en');
  process.stdout.write(`${target.name}: ${count} cases, ${found} reached new code, no failures\n`);
  return true;
};

const chosen = fuzzTargets.filter(
  ({ name }) => options.only === undefined || name === options.only,
);
process.stdout.write(`seed ${options.seed}\n`);
if (!chosen.map(fuzz).every(Boolean)) process.exitCode = 1;
