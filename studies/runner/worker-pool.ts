/**
 * Performs the runs of a traffic study in worker processes. A worker is reused, because loading and
 * optimising the code takes longer than a whole run on a small network.
 */
import { type ChildProcess, fork } from 'node:child_process';
import { resolvePackagePath } from '../../runtime/files/installation.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { SIMULATION_V8_FLAGS } from '../../runtime/io/simulation-flags.ts';
import type { RecordedResult, RecordedRun } from '../report/recorded-run.ts';

export type WorkerReply = RecordedResult | { readonly refusal: string };

export class WorkerPool {
  readonly #idle: ChildProcess[] = [];

  /** Starts a further worker if none is idle. Throws `OperatorError` if the run is refused. */
  async perform(run: RecordedRun): Promise<RecordedResult> {
    const worker = this.#idle.pop() ?? startWorker();
    const reply = await request(worker, run);
    this.#idle.push(worker);
    if ('refusal' in reply) throw new OperatorError(reply.refusal);
    return reply;
  }

  /** Ends the workers. Call it when no run is in progress. */
  close(): void {
    for (const worker of this.#idle.splice(0)) if (worker.connected) worker.disconnect();
  }
}

const startWorker = (): ChildProcess =>
  fork(resolvePackagePath('dist/bin/study-worker.cjs'), {
    execArgv: [...SIMULATION_V8_FLAGS],
    serialization: 'advanced',
    stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
  });

const request = (worker: ChildProcess, run: RecordedRun): Promise<WorkerReply> =>
  new Promise((resolve, reject) => {
    const onExit = (code: number | null, signal: string | null) => {
      const cause = signal ?? `exit code ${code}`;
      const remedy = 'if memory is short, reduce --jobs';
      reject(new OperatorError(`${run.file}: a worker process ended with ${cause}; ${remedy}`));
    };
    worker.once('exit', onExit).once('message', (reply: WorkerReply) => {
      worker.off('exit', onExit);
      resolve(reply);
    });
    worker.send(run, (error) => error && reject(error));
  });
