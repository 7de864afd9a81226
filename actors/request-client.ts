/**
 * Sends requests from outside to the machines of a node and matches the answers by ticket, because
 * answers may come late and in any order.
 */
import type { Ask, AskRead, Emitted, Fact, Only } from '../protocol/cluster/event.ts';

/** The result of a request: the index in the log, or why it was rejected. */
export type Answer = Pick<Only<Fact, 'replica.answered'>, 'index' | 'problems' | 'transient'>;

type Asking = Omit<Ask, 'owner' | 'ticket'> | Omit<AskRead, 'owner' | 'ticket'>;

/** The owner of requests that come from outside the machines. */
const OPERATOR = 'operator';

export class RequestClient {
  readonly #send: (request: Ask | AskRead) => void;
  /** The callbacks of open requests, by ticket. */
  readonly #waiting = new Map<number, (answer: Answer) => void>();
  #tickets = 0;

  constructor(send: (request: Ask | AskRead) => void) {
    this.#send = send;
  }

  /** The promise never resolves when the answer is lost with a leader. */
  ask(request: Asking): Promise<Answer> {
    const ticket = ++this.#tickets;
    return new Promise((resolve) => {
      this.#waiting.set(ticket, resolve);
      this.#send(Object.assign({}, request, { owner: OPERATOR, ticket }) as Ask | AskRead);
    });
  }

  /** Takes every event of the node's bus and picks out the answers. */
  takeAnswer = (event: Emitted): void => {
    if (event.type !== 'replica.answered' && event.type !== 'lease.answered') return;
    if (event.owner !== OPERATOR) return;
    this.#waiting.get(event.ticket)?.(event);
    this.#waiting.delete(event.ticket);
  };
}
