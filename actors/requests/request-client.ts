/**
 * Sends external requests to a node's machines. Responses are matched to requests by request id
 * (`ticket`), because they may arrive late and out of order.
 */

import type { Emitted, Fact, Only } from '../../protocol/cluster/event.ts';
import type { AppendRequest, LeaseReadRequest } from '../../protocol/cluster/requests.ts';

/** How long a command is retried before its outcome counts as unknown. */
export const COMMIT_TIMEOUT_MS = 20_000;

/**
 * The response to a proposal. On success, `problems` is empty and `index` is the position of the
 * command in the log. Otherwise `problems` lists the reasons for the rejection, and `transient` is
 * true if a retry may succeed.
 */
export type Answer = Pick<Only<Fact, 'replica.answered'>, 'index' | 'problems' | 'transient'>;

type ClientRequest =
  Omit<AppendRequest, 'owner' | 'ticket'> | Omit<LeaseReadRequest, 'owner' | 'ticket'>;

/** The requester id for requests that come from outside the node's state machines. */
const OPERATOR = 'operator';

export class RequestClient {
  readonly #send: (request: AppendRequest | LeaseReadRequest) => void;
  /** The callbacks of pending requests, keyed by request id (`ticket`). */
  readonly #pending = new Map<number, (answer: Answer) => void>();
  #lastTicket = 0;

  constructor(send: (request: AppendRequest | LeaseReadRequest) => void) {
    this.#send = send;
  }

  /**
   * Sends a request and resolves with its response. The promise never settles if the response is
   * lost in a leader failure.
   */
  request(request: ClientRequest): Promise<Answer> {
    const ticket = ++this.#lastTicket;
    return new Promise((resolve) => {
      this.#pending.set(ticket, resolve);
      this.#send(
        Object.assign({}, request, { owner: OPERATOR, ticket }) as AppendRequest | LeaseReadRequest,
      );
    });
  }

  /** Resolves the matching pending request if a bus event is a response. */
  onEvent = (event: Emitted): void => {
    if (event.type !== 'replica.answered' && event.type !== 'lease.answered') return;
    if (event.owner !== OPERATOR) return;
    this.#pending.get(event.ticket)?.(event);
    this.#pending.delete(event.ticket);
  };
}
