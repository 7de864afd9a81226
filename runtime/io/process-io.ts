/** Standard output, stop signals and child processes, for every command. */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import type { JournalLine } from '../../protocol/journal/journal.ts';
import { installed } from '../files/installation.ts';
import { onSupervisorLost } from './supervised.ts';

/**
 * Prints lines until the reader closes the stream. After that lines are dropped, and the process
 * goes on.
 */
export const printer = (): ((line: string) => void) => {
  let isRead = true;
  process.stdout.on('error', () => {
    isRead = false;
  });
  return (line) => {
    if (isRead) process.stdout.write(`${line}\n`);
  };
};

/** Prints journal lines as JSON. */
export const jsonPrinter = (): ((line: JournalLine) => void) => {
  const print = printer();
  return (line) => print(JSON.stringify(line));
};

/**
 * Calls `stop` at the first SIGINT, SIGTERM or SIGHUP, or when the `greenwave up` that started this
 * process is gone. A second signal ends the process at once.
 */
export const onStopSignal = (stop: () => void): void => {
  let isStopping = false;
  const signalled = () => {
    if (isStopping) process.exit(1);
    isStopping = true;
    stop();
  };
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(name, signalled);
  onSupervisorLost(() => isStopping || signalled());
};

/**
 * Resolves at the first of these signals. To be called before anything is printed that makes
 * somebody send one: until then it would kill the process.
 */
export const stopSignal = (): Promise<void> => new Promise((resolve) => onStopSignal(resolve));

const program = installed('dist/bin/greenwave.js');

/** Starts another `greenwave` command in its own process. `flags` are options of Node. */
export const startGreenwave = (
  args: readonly string[],
  options: Parameters<typeof spawn>[2],
  flags: readonly string[] = [],
): ChildProcess => spawn(process.execPath, [...flags, program, ...args], options);

/**
 * Runs this command again in a process with these flags of Node, which cannot be changed later, and
 * returns its exit code. Returns undefined if this process already has them.
 */
export const rerunWith = async (flags: readonly string[]): Promise<number | undefined> => {
  if (flags.every((flag) => process.execArgv.includes(flag))) return undefined;
  const child = startGreenwave(process.argv.slice(2), { stdio: 'inherit' }, flags);
  const forward = (signal: NodeJS.Signals) => void child.kill(signal);
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(name, forward);
  const [code] = (await once(child, 'exit')) as [number | null];
  return code ?? 1;
};
