/** Reads the machines of the nodes on this host. Concurrent requests for one node share a reading. */
import {
  type MachineReading,
  readMachines,
} from '../../runtime/district/live-feed/feed-machines.ts';

export type SocketLookup = (node: string) => string | undefined;

export class MachineReader {
  readonly #socketOf: SocketLookup;
  readonly #readings = new Map<string, Promise<ReadonlyMap<string, MachineReading>>>();

  constructor(socketOf: SocketLookup) {
    this.#socketOf = socketOf;
  }

  /** Resolves with the running machines by name, and rejects if the node is not running. */
  read(node: string): Promise<ReadonlyMap<string, MachineReading>> {
    const reading =
      this.#readings.get(node) ??
      readMachines(this.#socketOf(node)).finally(() => this.#readings.delete(node));
    this.#readings.set(node, reading);
    return reading;
  }
}
