/**
 * Runs the leader's search in a process of the lowest priority, so that it delays no heartbeat and
 * no lamp command even on one core, and a node never loads its code.
 */
import { execFile } from 'node:child_process';
import { constants, setPriority } from 'node:os';
import { pipeline } from 'node:stream/promises';
import { setImmediate } from 'node:timers/promises';
import type { StartSearch } from '../../../actors/district/io/timing-search.ts';
import type { RetimingJob } from '../../../protocol/district/events/retiming-job.ts';
import { resolveProgram } from '../../files/installation.ts';

const RESULT_BYTES_MAX = 16_000_000;

/** The descriptions are most of a job, so the event loop runs between them. */
async function* serialise({ intersections, ...job }: RetimingJob): AsyncGenerator<string> {
  for (const piece of [job, ...intersections]) {
    await setImmediate();
    yield `${JSON.stringify(piece)}\n`;
  }
}

export const startSearchProcess: StartSearch = (job, done) => {
  const controller = new AbortController();
  const { signal } = controller;
  const run = async () => {
    await setImmediate(undefined, { signal });
    const { promise, resolve, reject } = Promise.withResolvers<string>();
    const child = execFile(
      process.execPath,
      [resolveProgram('runtime/district/io/search-program.ts')],
      { signal, maxBuffer: RESULT_BYTES_MAX, windowsHide: true },
      (error, output) => (error ? reject(error) : resolve(output)),
    );
    // If the process ends early, its exit has the cause.
    if (child.stdin) pipeline(serialise(job), child.stdin).catch(() => {});
    if (child.pid !== undefined) lowerPriority(child.pid);
    return JSON.parse(await promise);
  };
  const finish: typeof done = (result) => void (signal.aborted || done(result));
  run().then(finish, finish);
  return () => controller.abort();
};

const lowerPriority = (pid: number): void => {
  try {
    setPriority(pid, constants.priority.PRIORITY_LOW);
  } catch {
    // A sandbox may forbid it. The operating system still shares the processor.
  }
};
