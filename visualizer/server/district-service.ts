/**
 * Answers the web UI's queries and runs its operations, on one standing connection to the district.
 * An operation is the `Dispatch` of the matching CLI command, and runs through `runCommand` too. It
 * continues if its page closes.
 */

import type { District } from '../../protocol/district/resolved-district.ts';
import { formatObstacle } from '../../protocol/district/status/obstacle.ts';
import { runCommand } from '../../runtime/district/operator/command-runner.ts';
import { DistrictSession } from '../../runtime/district/operator/district-session.ts';
import type { Observer } from '../../runtime/district/operator/observer.ts';
import { OperatorError, UnknownOutcomeError } from '../../runtime/files/operator-error.ts';
import type { Outcome } from '../model/operations.ts';
import { handleOperation, type OperationContext } from './operation-handlers.ts';
import type { DistrictService } from './page-stream.ts';
import { handleQuery } from './query-handlers.ts';

interface ServiceOptions {
  readonly district: District;
  readonly observer: Observer;
}

export const createDistrictService = ({ district, observer }: ServiceOptions): DistrictService => ({
  query: (query, signal) =>
    withShare(observer, {}, async (shared) => {
      // A query needs no leader once the state has arrived.
      if (shared.state().voters.length === 0) await shared.joined;
      let answer: unknown;
      await DistrictSession.use(shared, { district, needs: 'peer' }, async (session) => {
        answer = await handleQuery(query, { district, observer: shared, session, signal });
      });
      return answer;
    }),

  operate: async (operation, { reason, onProgress }) => {
    let progress: Outcome = { status: 'sending', text: '', obstacles: [] };
    const report = (change: Partial<Outcome>) => {
      progress = { ...progress, ...change };
      onProgress(progress);
    };
    const run: OperationContext['run'] = async ({ needs, prepare, committed, ended }) => {
      const connect = (use: (session: DistrictSession) => Promise<void>) =>
        withShare(observer, { reason }, (shared) =>
          DistrictSession.use(shared, { district, needs }, use),
        );
      const { result, isPending, obstacles } = await runCommand(
        { connect, prepare },
        {
          onCommitted: (result) => report({ status: 'waiting', text: committed?.(result) ?? '' }),
          onObstacle: (one) => report({ obstacles: [...progress.obstacles, formatObstacle(one)] }),
        },
      );
      const { text, status = isPending ? 'pending' : 'done' } = ended(result);
      return { status, text, obstacles: obstacles.map(formatObstacle) };
    };
    try {
      return await handleOperation(operation, {
        district,
        user: observer.author().user ?? '',
        reason,
        run,
      });
    } catch (error) {
      // After an error of our own, nothing proves that the command was not sent.
      const isRefused = error instanceof OperatorError && !(error instanceof UnknownOutcomeError);
      const lines = (error as Error).message.split('\n');
      const text = lines.filter((line) => !progress.obstacles.includes(line)).join('\n');
      return { ...progress, status: isRefused ? 'refused' : 'unknown', text };
    }
  },
});

const withShare = async <T>(
  observer: Observer,
  options: Parameters<Observer['share']>[0],
  action: (shared: Observer) => Promise<T>,
): Promise<T> => {
  const shared = observer.share(options);
  try {
    return await action(shared);
  } finally {
    shared.close();
  }
};
