/** Connects a leader to the search for adjustments, which the caller runs outside the node. */

import type { RetimingJob } from '../../../protocol/district/events/retiming-job.ts';
import type { ProposedAdjustment } from '../../../protocol/district/log/adjustments.ts';
import type { NodeBus } from '../node-bus.ts';

/**
 * Starts a search, which must not block the node.
 *
 * @param job The district's plan and traffic.
 * @param done Is called later with the adjustments or with an error, unless the search is cancelled.
 * @returns A function that cancels the search.
 */
export type StartSearch = (
  job: RetimingJob,
  done: (result: ProposedAdjustment[] | Error) => void,
) => () => void;

interface Wiring extends Pick<NodeBus, 'watch' | 'onStop'> {
  deliver(event: { type: 'search.found'; adjustments: ProposedAdjustment[] }): void;
  logError(message: string): void;
}

/** Runs one search at a time. A failed one changes nothing, and the next review tries again. */
export const connectSearch = (start: StartSearch, { watch, onStop, deliver, logError }: Wiring) => {
  let cancel: (() => void) | undefined;
  watch((event) => {
    if (event.type !== 'search.start') return;
    cancel?.();
    cancel = start(event.job, (result) => {
      if (result instanceof Error) logError(`the search for adjustments failed: ${result.message}`);
      else if (result.length > 0) deliver({ type: 'search.found', adjustments: result });
    });
  });
  onStop(() => cancel?.());
};
