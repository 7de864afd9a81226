/**
 * The addresses to which a node sends unicast messages. Every operator command and every `status`
 * has a new id, so observers are stored apart and can neither displace nor replace a node.
 */
import type { Address } from '../../transport/transport.ts';

/** Maximum number of nodes. Further nodes are not stored. */
const NODES_MAX = 2000;
/** Maximum number of observers. The one that has been silent for the longest is evicted first. */
const OBSERVERS_MAX = 256;

export class AddressBook {
  readonly #nodes = new Map<string, Address>();
  readonly #observers = new Map<string, Address>();

  get size(): number {
    return this.#nodes.size + this.#observers.size;
  }

  get(peer: string): Address | undefined {
    return this.#nodes.get(peer) ?? this.#observers.get(peer);
  }

  isObserver(peer: string): boolean {
    return this.#observers.has(peer);
  }

  entries(): [string, Address][] {
    return [...this.#nodes, ...this.#observers];
  }

  setNode(peer: string, address: Address): void {
    if (this.#nodes.size < NODES_MAX || this.#nodes.has(peer)) this.#nodes.set(peer, address);
  }

  setObserver(peer: string, address: Address): void {
    this.#observers.delete(peer);
    this.#observers.set(peer, address);
    const [oldest] = this.#observers.keys();
    if (this.#observers.size > OBSERVERS_MAX && oldest !== undefined)
      this.#observers.delete(oldest);
  }
}
