/**
 * The socket on which a node serves its status to `greenwave metrics` on the same host. Each client
 * receives one line, and the connection is then closed. Input is discarded, so the socket cannot be
 * used to control the node.
 *
 * The status is computed on connection. The node never blocks on a client: a client that does not
 * read in time is disconnected.
 */
import { createServer, type Socket } from 'node:net';
import { isAnswered, makeSocketFolder } from '../cabinet/address.ts';
import { KeptSocket } from '../cabinet/kept-socket.ts';
import type { NodeStatus } from '../protocol/host-status.ts';

/** Maximum number of concurrent clients. Each can hold one status line in memory. */
const READERS_MAX = 8;
/** Timeout for a client to read the status. */
const READ_MS_MAX = 2_000;
/** Interval at which the node checks that its socket file still exists. */
const LOOK_MS = 60_000;

export interface StatusSocketOptions {
  readonly path: string;
  readonly node: string;
  readonly status: () => NodeStatus;
  /** Receives warnings for the operator. */
  readonly report: (message: string) => void;
}

/**
 * Starts listening asynchronously. If the socket cannot be opened, the node keeps running and
 * retries.
 */
export const serveStatus = (options: StatusSocketOptions): { close(): void } => {
  const { path, node, status, report } = options;
  const readers = new Set<Socket>();
  const server = createServer((socket) => {
    readers.add(socket);
    socket.on('close', () => readers.delete(socket));
    // Errors need no handling, because `close` follows.
    socket.on('error', () => {});
    socket.setTimeout(READ_MS_MAX, () => socket.destroy());
    socket.resume();
    socket.end(`${JSON.stringify(status())}\n`);
  });
  server.maxConnections = READERS_MAX;
  const served = `the status of ${node}`;
  let socket: KeptSocket | undefined;
  let isClosed = false;
  let hasReported = false;
  let timer: NodeJS.Timeout | undefined;
  const open = async () => {
    try {
      makeSocketFolder(path);
      const isTaken = await isAnswered(path);
      if (isTaken) throw new Error(`another process is listening at ${path}`);
      socket = await KeptSocket.open({ server, door: { path }, served, report, lookMs: LOOK_MS });
      if (isClosed) void socket.close();
    } catch (error) {
      if (isClosed) return;
      // Retry, because the node's previous process may still be shutting down.
      timer = setTimeout(() => void open(), LOOK_MS).unref();
      if (!hasReported) report(`cannot serve ${served}: ${(error as Error).message}`);
      hasReported = true;
    }
  };
  void open();
  return {
    close: () => {
      isClosed = true;
      clearTimeout(timer);
      for (const reader of readers) reader.destroy();
      void socket?.close();
    },
  };
};
