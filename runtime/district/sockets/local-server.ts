/** Listens at a node's socket in the user's private directory, without ever failing the node. */
import type { Server } from 'node:net';
import { createSocketDirectory, isListening } from '../../../cabinet/host/address.ts';
import { MonitoredSocket } from '../../../cabinet/host/monitored-socket.ts';

/** Interval at which the node checks that its socket file still exists. */
const POLL_INTERVAL_MS = 60_000;

export interface LocalServerOptions {
  readonly path: string;
  /** What the socket serves, for warnings. */
  readonly served: string;
  /** Receives warnings for the operator. */
  readonly report: (message: string) => void;
}

/** Starts listening asynchronously. If the socket cannot be opened, this reports it and retries. */
export const listenLocally = (
  server: Server,
  { path, served, report }: LocalServerOptions,
): { close(): void } => {
  let socket: MonitoredSocket | undefined;
  let isClosed = false;
  let hasReported = false;
  let timer: NodeJS.Timeout | undefined;
  const open = async () => {
    try {
      createSocketDirectory(path);
      const isInUse = await isListening(path);
      if (isInUse) throw new Error(`another process is listening at ${path}`);
      socket = await MonitoredSocket.open({
        server,
        address: { path },
        served,
        report,
        pollIntervalMs: POLL_INTERVAL_MS,
      });
      if (isClosed) void socket.close();
    } catch (error) {
      if (isClosed) return;
      // Retry, because the node's previous process may still be shutting down.
      timer = setTimeout(() => void open(), POLL_INTERVAL_MS).unref();
      if (!hasReported) report(`cannot serve ${served}: ${(error as Error).message}`);
      hasReported = true;
    }
  };
  void open();
  return {
    close: () => {
      isClosed = true;
      clearTimeout(timer);
      void socket?.close();
    },
  };
};
