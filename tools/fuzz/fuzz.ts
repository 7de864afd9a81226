/**
 * `npm run fuzz`: coverage-guided fuzzer for all parsers of messages and files. An input that
 * reaches new code is added to the corpus and mutated further. If a parser fails, the input is
 * written to a file and the exit code is 1.
 */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Command } from 'commander';
import { seconds } from '../../cli/options/options.ts';
import { mutant, randomFrom } from './byte-mutator.ts';
import { Coverage } from './coverage.ts';
import { type Target, targets } from './fuzz-targets.ts';

/** Number of inputs between coverage checks. */
const CASES = 500;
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
  .option('--for <seconds>', 'fuzzing time per target', seconds, 20)
  .option('--only <target>', `one of ${targets.map(({ name }) => name).join(', ')}`)
  .option('--corpus <dir>', 'directory of the saved corpus', 'test/tools/fuzz/corpus')
  .option('--keep', 'save inputs that reach new code to the corpus')
  .option('--seed <number>', 'random seed for the mutations', `${Date.now() % 1_000_000}`)
  .parse()
  .opts<Options>();

const kept = (folder: string): Uint8Array[] => {
  mkdirSync(folder, { recursive: true });
  return readdirSync(folder)
    .sort()
    .map((name) => readFileSync(join(folder, name)));
};

/**
 * Runs a target on one input. Returns a description of the failure, or undefined if there is none.
 */
const faultOf = ({ run }: Target, bytes: Uint8Array): string | undefined => {
  const startMs = performance.now();
  try {
    run(bytes);
  } catch (error) {
    return error instanceof Error ? (error.stack ?? error.message) : String(error);
  }
  const ms = performance.now() - startMs;
  return ms > CASE_MS_MAX ? `took ${Math.round(ms)} ms` : undefined;
};

interface Reached {
  readonly coverage: Coverage;
  readonly fresh: readonly string[];
}

/** Bisects a batch of inputs to find the one that reached new code. */
const causeOf = (
  target: Target,
  tried: readonly Uint8Array[],
  { coverage, fresh }: Reached,
): Uint8Array => {
  let suspects = tried;
  while (suspects.length > 1) {
    const half = suspects.slice(0, suspects.length >> 1);
    coverage.ran();
    for (const bytes of half) faultOf(target, bytes);
    const ran = coverage.ran();
    suspects = fresh.some((block) => ran.has(block)) ? half : suspects.slice(half.length);
  }
  return suspects[0] as Uint8Array;
};

const fuzz = (target: Target): boolean => {
  const folder = join(options.corpus, target.name);
  const corpus = [...target.corpus, ...kept(folder)];
  const random = randomFrom(Number(options.seed));
  const coverage = new Coverage();
  for (const bytes of corpus) faultOf(target, bytes);
  coverage.fresh();
  let [cases, found] = [0, 0];
  const untilMs = performance.now() + options.for * 1_000;
  while (performance.now() < untilMs) {
    const tried = Array.from({ length: CASES }, () => mutant(random, corpus));
    for (const bytes of tried) {
      const fault = faultOf(target, bytes);
      if (fault === undefined) continue;
      const file = join(folder, `fault-${Date.now()}`);
      writeFileSync(file, bytes);
      process.stderr.write(`${target.name}: ${fault}\nThe failing input was saved to ${file}\n`);
      coverage.close();
      return false;
    }
    cases += CASES;
    const fresh = coverage.fresh();
    if (fresh.length === 0 || corpus.length >= CORPUS_MAX) continue;
    const bytes = causeOf(target, tried, { coverage, fresh });
    corpus.push(bytes);
    found += 1;
    if (options.keep) writeFileSync(join(folder, `${options.seed}-${found}`), bytes);
  }
  coverage.close();
  const count = cases.toLocaleString('en');
  process.stdout.write(`${target.name}: ${count} cases, ${found} reached new code, no failures\n`);
  return true;
};

const chosen = targets.filter(({ name }) => options.only === undefined || name === options.only);
process.stdout.write(`seed ${options.seed}\n`);
if (!chosen.map(fuzz).every(Boolean)) process.exitCode = 1;
