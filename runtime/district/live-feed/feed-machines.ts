/**
 * Reads the definitions and current contexts of a node's machines from its live feed on this host.
 * A feed begins with those of all machines, so the reader connects, takes them and disconnects. The
 * node therefore needs to accept no requests, and does nothing between two readings.
 *
 * No context holds a secret: keys stay in the actors that sign and verify (`actors/wire`).
 */
import { openFeed } from './feed-client.ts';

/** A node sends its first batch after 100 ms, unless it is overloaded or suspended. */
const READ_TIMEOUT_MS = 10_000;

export interface MachineReading {
  /** The machine's config as JSON. */
  readonly definition: string;
  readonly context: unknown;
}

interface InspectionMessage {
  readonly type: string;
  readonly definition?: string;
  readonly snapshot?: { readonly context?: unknown };
}

/** Resolves with each running machine, by name. Rejects if the feed cannot be read. */
export const readMachines = (
  path: string | undefined,
): Promise<ReadonlyMap<string, MachineReading>> =>
  new Promise((resolve, reject) => {
    const machines = new Map<string, MachineReading>();
    const unavailable = new Error('the node is not running on this host as this user');
    if (path === undefined) return reject(unavailable);
    const socket = openFeed(path, (record) => {
      // In a batch, the journal lines follow the snapshots.
      if (record.kind === 'journal') {
        resolve(machines);
        socket.destroy();
      } else if (record.kind === 'inspection') {
        const known = machines.get(record.machine);
        const { snapshot, definition = known?.definition }: InspectionMessage = record.message;
        if (snapshot && definition !== undefined)
          machines.set(record.machine, { definition, context: snapshot.context });
      }
    });
    const timer = setTimeout(() => {
      reject(new Error('the node does not respond'));
      socket.destroy();
    }, READ_TIMEOUT_MS);
    socket.on('close', () => {
      clearTimeout(timer);
      reject(unavailable);
    });
  });
