/**
 * The worker process of a traffic study. It performs one run at a time for its parent, and exits
 * when the parent disconnects. The build writes it to `dist/bin/study-worker.cjs`.
 */
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { formatSystemError } from '../../runtime/files/system-errors.ts';
import { performRecordedRun, type RecordedRun } from '../report/recorded-run.ts';
import type { WorkerReply } from './worker-pool.ts';

const toFailure = (error: unknown): WorkerReply => {
  const refusal = error instanceof OperatorError ? error.message : formatSystemError(error);
  if (refusal === undefined) throw error;
  return { refusal };
};

const stop = new AbortController();
process.on('disconnect', () => stop.abort(new OperatorError('the study has ended')));
process.on('message', async (run: RecordedRun) => {
  const reply: WorkerReply = await performRecordedRun(run, stop.signal).catch(toFailure);
  if (process.connected) process.send?.(reply);
});
