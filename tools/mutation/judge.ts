/**
 * Runs tests on the mutants of a machine. Mutants are batched into one process, because starting a
 * process takes longer than the tests. A mutant that hangs or crashes the process counts as killed.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileOfMachine } from '../../simulation/test-generator/machine-file.ts';
import type { Mutation } from './mutations.ts';
import { ROOT } from './subjects.ts';
import type { MutantJob } from './suite.ts';

/** Number of mutants per process. */
const BATCH = 25;
/**
 * Id of the unmodified machine, which serves as a control. If the tests fail on it, the results for
 * the mutants are invalid.
 */
const CONTROL = 'control';
/**
 * Time without output after which a process is considered hung. It exceeds the duration of any
 * single test.
 */
const SILENT_MS_MAX = 45_000;
const LOOK_EVERY_MS = 500;
const SIGNALS = ['SIGINT', 'SIGTERM'] as const;

/**
 * Path of the compiled runner. It is used even if this file runs from source, because the child
 * process cannot execute TypeScript.
 */
const runner = `${ROOT}dist/tools/mutation/run.js`;

export interface Trial {
  readonly machine: string;
  readonly mutations: readonly Mutation[];
  readonly tests: readonly string[];
  /** Number of parallel processes. */
  readonly jobs: number;
}

/** Functions that kill the currently running child processes. */
const running = new Set<() => void>();
const stop = () => {
  for (const end of running) end();
  process.exit(1);
};

/** Returns the surviving mutants, on which all tests pass. */
export const findSurvivors = async (trial: Trial): Promise<readonly Mutation[]> => {
  const waiting = [...trial.mutations];
  const alive = new Set<string>();
  const work = async () => {
    while (waiting.length > 0) {
      const batch = waiting.splice(0, BATCH);
      const { lives, unjudged } = await judgeBatch(trial, batch);
      for (const { name } of lives) alive.add(name);
      waiting.unshift(...unjudged);
    }
  };
  for (const signal of SIGNALS) process.on(signal, stop);
  try {
    await Promise.all(Array.from({ length: trial.jobs }, work));
  } finally {
    for (const signal of SIGNALS) process.off(signal, stop);
  }
  return trial.mutations.filter(({ name }) => alive.has(name));
};

const judgeBatch = async ({ machine, tests }: Trial, batch: readonly Mutation[]) => {
  mkdirSync('.greenwave', { recursive: true });
  const folder = mkdtempSync(resolve('.greenwave', 'mutants-'));
  try {
    const journal = join(folder, 'journal');
    const job: MutantJob = {
      replaced: fileOfMachine(machine),
      mutants: {
        ...Object.fromEntries(batch.map(({ source }, k) => [k, source])),
        [CONTROL]: readFileSync(fileOfMachine(machine), 'utf8'),
      },
      tests: tests.map((path) => resolve(path)),
      journal,
    };
    const path = join(folder, 'job.json');
    writeFileSync(path, JSON.stringify(job));
    await run(path, journal);
    return verdictsIn(readOr(journal), batch);
  } finally {
    rmSync(folder, { recursive: true });
  }
};

const readOr = (path: string): string => (existsSync(path) ? readFileSync(path, 'utf8') : '');

/** Runs one batch in a child process and resolves when it exits. Kills the process if it hangs. */
const run = async (path: string, journal: string): Promise<void> => {
  const child = spawn(process.execPath, [runner, path], { stdio: 'ignore', detached: true });
  // Kills the whole process group, because the runner executes the tests in a child process of its
  // own.
  const end = () => {
    if (child.exitCode === null) process.kill(-(child.pid as number), 'SIGKILL');
  };
  running.add(end);
  let last = { length: 0, atMs: Date.now() };
  const watch = setInterval(() => {
    const { length } = readOr(journal);
    if (length !== last.length) last = { length, atMs: Date.now() };
    else if (Date.now() - last.atMs > SILENT_MS_MAX) end();
  }, LOOK_EVERY_MS);
  await once(child, 'exit');
  clearInterval(watch);
  running.delete(end);
};

/**
 * Parses the results of a batch. If the last started mutant has no result, it hung or crashed, and
 * the mutants after it are still untested.
 */
const verdictsIn = (journal: string, batch: readonly Mutation[]) => {
  const lines = journal
    .trimEnd()
    .split('\n')
    .map((line) => line.split(' '));
  const idsOf = (word: string) =>
    new Set(lines.flatMap(([said, id]) => (said === word && id !== undefined ? [id] : [])));
  const [killed, lives] = [idsOf('killed'), idsOf('lives')];
  const last = lines.findLast(([said]) => said === 'begun')?.[1];
  if (last === undefined) throw new Error('the mutation test runner failed to start');
  if (killed.has(CONTROL)) throw new Error('the tests fail on the unmodified machine');
  const isJudged = (k: number) =>
    [killed, lives].some((ids) => ids.has(String(k))) || String(k) === last;
  return {
    lives: batch.filter((_, k) => lives.has(String(k))),
    unjudged: batch.filter((_, k) => !isJudged(k)),
  };
};
