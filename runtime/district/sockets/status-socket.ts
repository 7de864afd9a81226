/**
 * The socket on which a node serves its status to `greenwave metrics` on the same host. Each client
 * receives one line, and the connection is then closed. Input is discarded, so the socket cannot be
 * used to control the node.
 *
 * The status is computed on connection. The node never blocks on a client: a client that does not
 * read in time is disconnected.
 */
import { createServer, type Socket } from 'node:net';
import { listenLocally } from './local-server.ts';

/** Maximum number of concurrent clients. Each can hold one status line in memory. */
const READERS_MAX = 8;
/** Timeout for a client to read the status. */
const READ_TIMEOUT_MS = 2_000;

export interface StatusSocketOptions {
  readonly path: string;
  readonly node: string;
  /** What the socket serves, for warnings. Default: `status`. */
  readonly subject?: string;
  readonly status: () => object;
  /** Receives warnings for the operator. */
  readonly report: (message: string) => void;
}

/**
 * Starts listening asynchronously. If the socket cannot be opened, the node keeps running and
 * retries.
 */
export const serveStatus = (options: StatusSocketOptions): { close(): void } => {
  const { path, node, subject = 'status', status, report } = options;
  const readers = new Set<Socket>();
  const server = createServer((socket) => {
    readers.add(socket);
    socket.on('close', () => readers.delete(socket));
    // Socket errors need no handling, because a `close` event always follows.
    socket.on('error', () => {});
    socket.setTimeout(READ_TIMEOUT_MS, () => socket.destroy());
    socket.resume();
    socket.end(`${JSON.stringify(status())}\n`);
  });
  server.maxConnections = READERS_MAX;
  const listener = listenLocally(server, { path, served: `the ${subject} of ${node}`, report });
  return {
    close: () => {
      for (const reader of readers) reader.destroy();
      listener.close();
    },
  };
};
