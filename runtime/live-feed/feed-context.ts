/**
 * Reads the current context of a machine from the live feed of a node on this host. A feed begins
 * with the snapshots of all machines, so the reader connects, takes those and disconnects. The node
 * therefore needs to accept no requests, and does nothing between two readings.
 *
 * No context holds a secret: keys stay in the actors that sign and verify (`actors/wire`).
 */
import { openFeed } from './feed-client.ts';

/** A node sends its first batch after 100 ms, unless it is overloaded or suspended. */
const READ_TIMEOUT_MS = 10_000;

interface SnapshotMessage {
  readonly type: string;
  readonly snapshot?: { readonly context?: unknown };
}

/**
 * Resolves with the context of each running machine, by name. Rejects if the feed cannot be read.
 */
export const readContexts = (path: string | undefined): Promise<ReadonlyMap<string, unknown>> =>
  new Promise((resolve, reject) => {
    const contexts = new Map<string, unknown>();
    const unavailable = new Error('the node is not running on this host as this user');
    if (path === undefined) return reject(unavailable);
    const socket = openFeed(path, (record) => {
      // In a batch, the journal lines follow the snapshots.
      if (record.kind === 'journal') {
        resolve(contexts);
        socket?.destroy();
      } else if (record.kind === 'inspection') {
        const { snapshot }: SnapshotMessage = record.message;
        if (snapshot) contexts.set(record.machine, snapshot.context);
      }
    });
    if (!socket) return reject(unavailable);
    const timer = setTimeout(() => {
      reject(new Error('the node does not respond'));
      socket.destroy();
    }, READ_TIMEOUT_MS);
    socket.on('close', () => {
      clearTimeout(timer);
      reject(unavailable);
    });
  });
