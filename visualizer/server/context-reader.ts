/** Reads the contexts of the nodes on this host. Concurrent requests for one node share a reading. */
import { readContexts } from '../../runtime/live-feed/feed-context.ts';

export type SocketLookup = (node: string) => string | undefined;

export class ContextReader {
  readonly #socketOf: SocketLookup;
  readonly #readings = new Map<string, Promise<ReadonlyMap<string, unknown>>>();

  constructor(socketOf: SocketLookup) {
    this.#socketOf = socketOf;
  }

  /** Resolves with undefined if the machine is not running, and rejects if the node is not. */
  async read(node: string, machine: string): Promise<unknown> {
    const reading =
      this.#readings.get(node) ??
      readContexts(this.#socketOf(node)).finally(() => this.#readings.delete(node));
    this.#readings.set(node, reading);
    return (await reading).get(machine);
  }
}
