/** Runs `greenwave` commands in parallel child processes, and collects their JSON lines. */

import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { startGreenwave } from './process-io.ts';

export interface WorkerOptions {
  /** Maximum number of concurrent processes. */
  readonly jobs: number;
  /** Node.js flags for each process. */
  readonly flags?: readonly string[];
  /** Receives each line of standard output, parsed as JSON. */
  readonly onLine: (line: unknown) => void;
}

/**
 * Runs one process for each list of arguments, and resolves when all have exited. A failed process
 * is not retried: the caller detects it by its missing results.
 */
export const runWorkers = async (
  commands: readonly (readonly string[])[],
  options: WorkerOptions,
): Promise<void> => {
  const queue = [...commands];
  const work = async () => {
    for (let args = queue.shift(); args; args = queue.shift()) await runWorker(args, options);
  };
  await Promise.all(Array.from({ length: options.jobs }, work));
};

const runWorker = async (
  args: readonly string[],
  { flags, onLine }: WorkerOptions,
): Promise<void> => {
  const child = startGreenwave(args, { stdio: ['ignore', 'pipe', 'inherit'] }, flags);
  const closed = once(child, 'close');
  if (!child.stdout) return;
  for await (const line of createInterface({ input: child.stdout })) onLine(JSON.parse(line));
  await closed;
};
