/**
 * Runs tests on the mutants of a machine. Mutants are batched into one process, because starting a
 * process takes longer than the tests. A mutant that hangs or crashes the process counts as killed.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { Mutation } from './mutations.ts';
import { ROOT } from './subjects.ts';
import type { MutantJob } from './suite.ts';

/** Number of mutants per process. */
const BATCH_SIZE = 25;
/**
 * Id of the unmodified machine, which serves as a control. If the tests fail on it, the results for
 * the mutants are invalid.
 */
const CONTROL = 'control';
/**
 * Time without output after which a process is considered hung. It exceeds the duration of any
 * single test.
 */
const HANG_TIMEOUT_MS = 45_000;
const POLL_INTERVAL_MS = 500;
const SIGNALS = ['SIGINT', 'SIGTERM'] as const;

const runner = `${ROOT}tools/mutation/run.ts`;

export interface MutationRun {
  readonly mutations: readonly Mutation[];
  readonly tests: readonly string[];
  /** Number of parallel processes. */
  readonly jobs: number;
}

/** Functions that kill the currently running child processes. */
const running = new Set<() => void>();
const stop = () => {
  for (const kill of running) kill();
  process.exit(1);
};

/** Returns the surviving mutants, on which all tests pass. */
export const findSurvivors = async (mutationRun: MutationRun): Promise<readonly Mutation[]> => {
  const queue = [...mutationRun.mutations];
  const survivorNames = new Set<string>();
  const work = async () => {
    while (queue.length > 0) {
      const batch = queue.splice(0, BATCH_SIZE);
      const { survived, untested } = await testBatch(mutationRun, batch);
      for (const { name } of survived) survivorNames.add(name);
      queue.unshift(...untested);
    }
  };
  for (const signal of SIGNALS) process.on(signal, stop);
  try {
    await Promise.all(Array.from({ length: mutationRun.jobs }, work));
  } finally {
    for (const signal of SIGNALS) process.off(signal, stop);
  }
  return mutationRun.mutations.filter(({ name }) => survivorNames.has(name));
};

const testBatch = async ({ tests }: MutationRun, batch: readonly Mutation[]) => {
  mkdirSync('.greenwave', { recursive: true });
  const folder = mkdtempSync(resolve('.greenwave', 'mutants-'));
  try {
    const journal = join(folder, 'journal');
    const job: MutantJob = {
      mutants: {
        ...Object.fromEntries(batch.map(({ file, source }, k) => [k, { file, source }])),
        [CONTROL]: null,
      },
      tests: tests.map((path) => resolve(path)),
      journal,
    };
    const path = join(folder, 'job.json');
    writeFileSync(path, JSON.stringify(job));
    await runProcess(path, journal);
    return parseResults(readIfExists(journal), batch);
  } finally {
    rmSync(folder, { recursive: true });
  }
};

const readIfExists = (path: string): string => (existsSync(path) ? readFileSync(path, 'utf8') : '');

/** Runs one batch in a child process and resolves when it exits. Kills the process if it hangs. */
const runProcess = async (path: string, journal: string): Promise<void> => {
  const child = spawn(process.execPath, [runner, path], { stdio: 'ignore', detached: true });
  // Kills the whole process group, because the runner executes the tests in a child process of its
  // own.
  const kill = () => {
    if (child.exitCode === null) process.kill(-(child.pid as number), 'SIGKILL');
  };
  running.add(kill);
  let last = { length: 0, atMs: Date.now() };
  const watchdog = setInterval(() => {
    const { length } = readIfExists(journal);
    if (length !== last.length) last = { length, atMs: Date.now() };
    else if (Date.now() - last.atMs > HANG_TIMEOUT_MS) kill();
  }, POLL_INTERVAL_MS);
  await once(child, 'exit');
  clearInterval(watchdog);
  running.delete(kill);
};

/**
 * Parses the results of a batch of mutants. If the last mutant that was started has no result, it
 * hung or crashed, and the remaining mutants in the batch were not tested.
 */
const parseResults = (journal: string, batch: readonly Mutation[]) => {
  const lines = journal
    .trimEnd()
    .split('\n')
    .map((line) => line.split(' '));
  const idsWithStatus = (status: string) =>
    new Set(
      lines.flatMap(([lineStatus, id]) => (lineStatus === status && id !== undefined ? [id] : [])),
    );
  const [killed, survived] = [idsWithStatus('killed'), idsWithStatus('lives')];
  const last = lines.findLast(([lineStatus]) => lineStatus === 'begun')?.[1];
  if (last === undefined) throw new Error('the mutation test runner failed to start');
  if (killed.has(CONTROL)) throw new Error('the tests fail on the unmodified machine');
  const isTested = (k: number) =>
    [killed, survived].some((ids) => ids.has(String(k))) || String(k) === last;
  return {
    survived: batch.filter((_, k) => survived.has(String(k))),
    untested: batch.filter((_, k) => !isTested(k)),
  };
};
