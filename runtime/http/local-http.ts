/**
 * Shared hardening for the local HTTP servers. Any web page can send requests to them, so they
 * validate the `Host` header and time out slow requests. Even error responses carry headers that
 * prevent framing and MIME sniffing.
 */
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';

/** Maximum time for a client to send its request. */
const REQUEST_TIMEOUT_MS = 5_000;

export const requestTimeouts = {
  requestTimeout: REQUEST_TIMEOUT_MS,
  headersTimeout: REQUEST_TIMEOUT_MS,
  connectionsCheckingInterval: REQUEST_TIMEOUT_MS / 5,
};

const HEADERS = {
  'content-type': 'text/plain; charset=utf-8',
  'content-security-policy': "default-src 'none'; frame-ancestors 'none'",
  'x-content-type-options': 'nosniff',
  'cross-origin-resource-policy': 'same-origin',
  'cache-control': 'no-store',
};

interface ListenOptions {
  readonly host: string;
  /** The first port to try. 0 selects a free port. */
  readonly port: number;
  /** Number of consecutive ports to try. Default: 1. */
  readonly tries?: number;
  readonly connectionsMax: number;
}

interface LocalServer {
  readonly server: Server;
  readonly port: number;
  /** Stops listening, and closes all connections. */
  readonly close: () => void;
}

/** Starts a server on the first free port. Returns undefined if all ports are in use. */
export const startLocalServer = async (
  options: ListenOptions,
): Promise<LocalServer | undefined> => {
  const { host, port: first, tries = 1, connectionsMax } = options;
  const server = createServer(requestTimeouts);
  server.maxConnections = connectionsMax;
  const close = () => {
    server.close();
    server.closeAllConnections();
  };
  for (let port = first; port < first + tries; port += 1) {
    const isListening = await new Promise<boolean>((resolve, reject) => {
      server.once('error', (error: NodeJS.ErrnoException) =>
        error.code === 'EADDRINUSE' ? resolve(false) : reject(error),
      );
      server.listen(port, host, () => resolve(true));
    });
    server.removeAllListeners('error');
    const address = server.address();
    if (isListening && typeof address === 'object' && address)
      return { server, port: address.port, close };
  }
  return undefined;
};

/**
 * Returns the status code and reason for rejecting a request, or undefined if it is acceptable.
 * `hosts` lists the valid `Host` headers of this server, which prevents DNS rebinding attacks.
 */
export const checkRequest = (
  { method, headers: { host = '' } }: IncomingMessage,
  hosts: readonly string[],
): readonly [code: number, reason: string] | undefined => {
  if (!hosts.includes(host)) return [403, 'invalid Host header'];
  return method === 'GET' || method === 'HEAD' ? undefined : [405, 'only GET and HEAD are allowed'];
};

/** Sends a text response. Node.js omits the body for a HEAD request. */
export const sendText = (
  response: ServerResponse,
  code: number,
  text: string,
  type: string = HEADERS['content-type'],
): void => {
  response.writeHead(code, { ...HEADERS, 'content-type': type }).end(text);
};

export const sendRejection = (response: ServerResponse, code: number, reason: string): void =>
  sendText(response, code, `${reason}\n`);

/** Rejects a WebSocket upgrade request with status 403. */
export const rejectUpgrade = (socket: Duplex, reason: string): void => {
  const lines = Object.entries({ connection: 'close', ...HEADERS }).map(
    ([name, value]) => `${name}: ${value}\r\n`,
  );
  socket.end(`HTTP/1.1 403 Forbidden\r\n${lines.join('')}\r\n${reason}\n`);
};

/**
 * Handlers for a part of a server's paths. Each returns false for any other path. The server checks
 * the method, the host and the origin first.
 */
export interface Routes {
  respond(request: IncomingMessage, response: ServerResponse): boolean;
  upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): boolean;
}
