/**
 * Removes finished priority requests from the status S0033 once they have been sent, as the SXL
 * requires. Each supervisor has its own record, so that each receives every final state once.
 */
import { isFinalPriorityState, type PriorityRequest } from '../exchange-list/controller.ts';

export class ReportedPriorities {
  /** A finished request never changes, so it is identified by its object. */
  readonly #reported = new WeakSet<PriorityRequest>();

  /** Returns the requests that the next status message must list. */
  filter(requests: readonly PriorityRequest[]): PriorityRequest[] {
    return requests.filter((request) => !this.#reported.has(request));
  }

  recordSent(requests: readonly PriorityRequest[]): void {
    for (const request of requests) {
      if (isFinalPriorityState(request.state)) this.#reported.add(request);
    }
  }
}
