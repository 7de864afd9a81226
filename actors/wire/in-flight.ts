/**
 * Drops a retry while the message that it repeats is still in flight on the same connection. TCP
 * delivers that message or reports its loss, so the copy could only lengthen the queue that has delayed
 * it. The machines keep their fixed intervals, and their first retry after the acknowledgement or
 * the loss is sent. To them, a dropped retry is a lost message.
 */
import type { Message } from '../../protocol/cluster/messages.ts';
import type { Address, Port } from '../../transport/transport.ts';

/** Maximum number of connections that are remembered. A full table is cleared. */
const CONNECTIONS_MAX = 2_048;
/** Maximum number of frames that are remembered for one connection. */
const FRAMES_MAX = 256;

/**
 * Returns a text that is equal for a message and its retries. Returns undefined for a message that
 * is not retried, or whose every copy needs a response of its own.
 */
export const identifyRetry = (message: Message): string | undefined => {
  switch (message.type) {
    case 'replica.prepare':
      // A follower asks again for the entries that a longer batch would have added.
      return message.entries.length > 0
        ? `${message.type} ${message.term} ${message.prevIndex}`
        : undefined;
    case 'replica.chunk':
      return `${message.type} ${message.term} ${message.offset}`;
    case 'replica.fetch':
      return `${message.type} ${message.term} ${message.index} ${message.offset}`;
    case 'replica.propose':
      // Other proposers count the responses to their tickets.
      return message.command.kind === 'district.admit'
        ? JSON.stringify(message.command)
        : undefined;
    case 'replica.nack':
    case 'keys.fetch':
    case 'keys.records':
    case 'membership.compare':
    case 'membership.view':
      return JSON.stringify(message);
    default:
      return undefined;
  }
};

const keyOf = ({ host, port }: Address): string => `${host}:${port}`;

export class InFlight {
  readonly #port: Pick<Port, 'countUnacknowledged'>;
  /** For each address, the identities of the latest frames, oldest first. */
  readonly #frames = new Map<string, (string | undefined)[]>();

  constructor(port: Pick<Port, 'countUnacknowledged'>) {
    this.#port = port;
  }

  has(to: Address, identity: string | undefined): boolean {
    if (identity === undefined) return false;
    const count = this.#count(to);
    return count > 0 && this.#frames.get(keyOf(to))?.slice(-count).includes(identity) === true;
  }

  /** Calls `send`, which must send one frame to `to`, and records it unless the port drops it. */
  track(to: Address, identity: string | undefined, send: () => void): void {
    const before = this.#count(to);
    send();
    if (this.#count(to) <= before) return;
    const key = keyOf(to);
    const earlier = before > 0 ? this.#frames.get(key)?.slice(-Math.min(before, FRAMES_MAX)) : [];
    if (this.#frames.size >= CONNECTIONS_MAX && !this.#frames.has(key)) this.#frames.clear();
    this.#frames.set(key, [...(earlier ?? []), identity]);
  }

  #count(to: Address): number {
    return this.#port.countUnacknowledged?.(to) ?? 0;
  }
}
