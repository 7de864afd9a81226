/** A minimal RSMP supervisor for tests and diagnostics. It accepts every site that connects. */

import { randomUUID } from 'node:crypto';
import { createServer, type Socket } from 'node:net';
import { createServer as createTlsServer } from 'node:tls';
import { readInputFile } from '../../runtime/files/file-content.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { readFrames } from './gateway/frames.ts';
import { type SiteReport, SupervisorSession } from './session/supervisor.ts';
import { executeLine } from './supervisor-console.ts';

const WATCHDOG_MS = 30_000;
const SITES_MAX = 1_000;
/** Rate limit for the messages from each site. */
const RATE_LIMIT = { maxMessages: 1_000, intervalMs: 100 };
const UNREAD_BYTES_MAX = 4 * 1024 * 1024;

export interface SupervisorOptions {
  readonly host: string;
  readonly port: number;
  /** The paths of the TLS certificate and its private key. Without `cert` the server uses plain TCP. */
  readonly cert?: string;
  readonly certKey?: string;
  /** Text commands to send to each site when it connects. */
  readonly initialLines: readonly string[];
  readonly onMessage: (site: string, message: SiteReport) => void;
  /** Receives connection changes and rejected requests. */
  readonly onNotice: (site: string, text: string) => void;
}

export interface SupervisorServer {
  /** Sends a text command to every connected site. */
  execute(line: string, onProblem: (text: string) => void): void;
  close(): void;
}

/** Resolves when the server is listening. Throws an `OperatorError` if the port is unavailable. */
export const serveSupervisor = async ({
  host,
  port,
  cert,
  certKey,
  initialLines,
  onMessage,
  onNotice,
}: SupervisorOptions): Promise<SupervisorServer> => {
  const sites = new Map<Socket, SupervisorSession>();
  const serve = (socket: Socket) => {
    const notify = (text: string) => onNotice(site.site, text);
    const site: SupervisorSession = new SupervisorSession({
      newId: randomUUID,
      timestamp: () => new Date().toISOString(),
      write: (text) => {
        socket.write(`${text}\f`);
        if (socket.writableLength > UNREAD_BYTES_MAX) socket.destroy();
      },
      close: () => socket.end(),
      onReady: (id) => {
        notify(`${id} is connected`);
        for (const line of initialLines) executeLine(site, line, notify);
      },
      onMessage: (message) => onMessage(site.site, message),
      onRejected: (reason) => notify(`${site.site} rejected a message: ${reason}`),
    });
    sites.set(socket, site);
    readFrames(socket, (text) => site.receive(text), RATE_LIMIT);
    socket.on('error', () => {});
    socket.on('close', () => {
      sites.delete(socket);
      if (site.site !== '') notify(`${site.site} disconnected`);
    });
  };
  const server =
    cert === undefined
      ? createServer(serve)
      : createTlsServer({ cert: readInputFile(cert), key: readInputFile(certKey ?? cert) }, serve);
  server.maxConnections = SITES_MAX;

  await new Promise<void>((resolve, reject) => {
    server.once('error', ({ message }) =>
      reject(new OperatorError(`${message}; use --port to choose another port`)),
    );
    server.listen(port, host, resolve);
  });

  const watchdog = setInterval(() => {
    for (const site of sites.values()) site.sendWatchdog();
  }, WATCHDOG_MS);
  return {
    execute: (line, onProblem) => {
      for (const site of sites.values()) executeLine(site, line, onProblem);
    },
    close: () => {
      clearInterval(watchdog);
      server.close();
    },
  };
};
