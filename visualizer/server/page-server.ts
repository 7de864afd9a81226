/**
 * Serves the web UI on the loopback interface and streams a live district to it.
 *
 * Any website can make a browser send requests to 127.0.0.1. The server therefore checks the Host
 * and Origin headers, accepts only small messages with a fixed schema, and requires a token for
 * each action. The token is in the URL fragment, which browsers never send by themselves. The content
 * security policy allows only the web UI's own scripts.
 */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { extname, join, relative, sep } from 'node:path';
import type { Duplex } from 'node:stream';
import { type WebSocket, WebSocketServer } from 'ws';
import { resolvePackagePath } from '../../runtime/files/installation.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import {
  checkRequest,
  type Routes,
  rejectUpgrade,
  sendRejection,
  startLocalServer,
} from '../../runtime/http/local-http.ts';
import { checkReader, generateReaderToken, withToken } from '../../runtime/http/local-user.ts';
import { CLIENT_MESSAGE_BYTES_MAX, STREAM_PATH } from '../model/stream-messages.ts';

const HOST = '127.0.0.1';
/** The first port to try if none is specified. */
export const PAGE_PORT = 8642;
/** Number of consecutive ports to try, because several districts may run on one host. */
const PORT_ATTEMPTS = 20;
/**
 * Maximum number of connections: enough for 16 clients, each with a WebSocket and a few HTTP
 * requests.
 */
const CONNECTIONS_MAX = 128;

export interface PageServer {
  /** The URL of the web UI. The token is in the fragment, which browsers do not send to servers. */
  readonly url: string;
  close(): void;
}

/** Handler for additional routes. Responds and returns true if it handles the path. */
export type RouteHandler = (path: string, response: ServerResponse) => boolean;

/** The source of the messages that clients receive over their WebSockets. */
export interface Stream {
  join(page: WebSocket, url?: string): void;
  close(): void;
}

interface ServeOptions {
  readonly port?: number | undefined;
  /** The HTML file to serve at `/`. */
  readonly index?: string;
  readonly token?: string;
  readonly beside?: RouteHandler;
}

/**
 * Starts the web UI's server. Without `port`, uses the first free port. Throws `OperatorError` if
 * no port is available or the web UI has not been built.
 */
export const servePage = async (
  stream: Stream,
  { port, beside, index, ...options }: ServeOptions,
): Promise<PageServer> => {
  const routes = createPageRoutes(new Map([[STREAM_PATH, stream]]), '/', index);
  if (!routes) throw new OperatorError('the web UI has not been built: run npm run build:page');
  const first = port ?? PAGE_PORT;
  const tries = port === undefined ? PORT_ATTEMPTS : 1;
  const http = await startLocalServer({
    host: HOST,
    port: first,
    tries,
    connectionsMax: CONNECTIONS_MAX,
  });
  if (!http) {
    const reason =
      tries === 1 ? `port ${first} is in use` : `all ports tried from ${first} upwards are in use`;
    throw new OperatorError(
      `cannot serve the web UI: ${reason}; specify another port with --page-port`,
    );
  }
  const token = options.token ?? generateReaderToken();
  const hosts = [`${HOST}:${http.port}`, `localhost:${http.port}`];
  http.server.on('request', (request, response) => {
    const rejection = checkRequest(request, hosts);
    if (rejection) sendRejection(response, ...rejection);
    else if (!routes.respond(request, response) && !beside?.(pathOf(request), response))
      sendRejection(response, 404, 'not found');
  });
  http.server.on('upgrade', (request: IncomingMessage, socket: Duplex, head: Buffer) => {
    socket.on('error', () => socket.destroy());
    const refusal = checkUpgrade(request, hosts) ?? checkReader(request, token);
    if (refusal !== undefined) rejectUpgrade(socket, refusal);
    else if (!routes.upgrade(request, socket, head))
      rejectUpgrade(socket, `the stream is at ${STREAM_PATH}`);
  });
  return {
    url: withToken(`http://${hosts[0]}/`, token),
    close: () => {
      stream.close();
      http.close();
    },
  };
};

export interface WebUiOptions {
  readonly ui: boolean;
  readonly pagePort?: number;
  /** True if the journal is printed to standard output, which must then contain no other lines. */
  readonly json?: true;
  readonly token: string;
  readonly print: (text: string) => void;
  readonly beside?: RouteHandler;
}

/** True if the web UI should be served. With `--json`, it is served only if a port is specified. */
export const isWebUiEnabled = ({
  ui,
  pagePort,
  json,
}: Pick<WebUiOptions, 'ui' | 'pagePort' | 'json'>): boolean =>
  ui && (json !== true || pagePort !== undefined);

/**
 * Serves the web UI, if enabled, and prints its URL. If the server cannot start, the command
 * continues without the web UI, unless the user specified a port.
 */
export const startWebUi = async (
  stream: Stream,
  options: WebUiOptions,
): Promise<PageServer | undefined> => {
  const { pagePort: port, json, token, print, beside } = options;
  if (!isWebUiEnabled(options)) return undefined;
  const log = json ? (text: string) => void process.stderr.write(`${text}\n`) : print;
  try {
    const server = await servePage(stream, { port, token, ...(beside && { beside }) });
    log(`Web UI: ${server.url}`);
    return server;
  } catch (error) {
    if (port !== undefined || !(error instanceof OperatorError)) throw error;
    log(`Web UI not available: ${error.message}`);
    return undefined;
  }
};

/** Returns the reason for rejecting a WebSocket upgrade, or undefined if it is allowed. */
const checkUpgrade = (
  { headers: { host = '', origin } }: IncomingMessage,
  hosts: readonly string[],
): string | undefined => {
  if (!hosts.includes(host)) return 'unexpected Host header';
  // Allow a missing Origin header: non-browser clients send none, and could forge any value.
  if (origin !== undefined && origin !== `http://${host}`) return 'cross-origin request';
  return undefined;
};

const pathOf = ({ url = '/' }: IncomingMessage): string => url.split('?', 1)[0] ?? '/';

/**
 * Returns the routes of the web UI, with the HTML file `index` at `indexPath` and each stream at
 * its path. Returns undefined if the web UI has not been built.
 */
export const createPageRoutes = (
  streams: ReadonlyMap<string, Stream>,
  indexPath: string,
  index?: string,
): Routes | undefined => {
  const files = loadPageFiles(index);
  if (!files) return undefined;
  const sockets = new WebSocketServer({
    noServer: true,
    maxPayload: CLIENT_MESSAGE_BYTES_MAX,
    perMessageDeflate: false,
  });
  return {
    respond: (request, response) => {
      const path = pathOf(request);
      const file = files.get(path === indexPath ? '/' : path);
      if (!file) return false;
      response.writeHead(200, {
        ...buildHeaders(file, request.headers.host ?? ''),
        'content-length': file.body.length,
      });
      response.end(request.method === 'HEAD' ? undefined : file.body);
      return true;
    },
    upgrade: (request, socket, head) => {
      const stream = streams.get(pathOf(request));
      if (!stream) return false;
      sockets.handleUpgrade(request, socket, head, (client) => stream.join(client, request.url));
      return true;
    },
  };
};

const buildHeaders = ({ type, isImmutable }: PageFile, host: string) => ({
  'content-type': type,
  'cache-control': isImmutable ? 'public, max-age=31536000, immutable' : 'no-store',
  'content-security-policy': [
    "default-src 'none'",
    "script-src 'self'",
    "worker-src 'self'",
    "style-src 'self'",
    "img-src 'self'",
    `connect-src 'self' ws://${host}`,
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
  ].join('; '),
  'x-content-type-options': 'nosniff',
  'referrer-policy': 'no-referrer',
  'cross-origin-opener-policy': 'same-origin',
  'cross-origin-resource-policy': 'same-origin',
});

export interface PageFile {
  readonly type: string;
  readonly body: Buffer;
  /** True if the file name contains a content hash, so browsers may cache the file indefinitely. */
  readonly isImmutable: boolean;
}

const CONTENT_TYPES: Record<string, string> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.svg': 'image/svg+xml',
  '.json': 'application/json',
};

const folder = resolvePackagePath('dist/page');

/**
 * Loads the built web UI files, keyed by URL path, with `page` served at `/`. The files are read
 * once, and no request path can reach any other file. Returns undefined if the web UI has not been
 * built.
 */
export const loadPageFiles = (page = 'index.html'): ReadonlyMap<string, PageFile> | undefined => {
  if (!existsSync(join(folder, page))) return undefined;
  const files = new Map<string, PageFile>();
  for (const entry of readdirSync(folder, { recursive: true, withFileTypes: true })) {
    if (!entry.isFile()) continue;
    const file = join(entry.parentPath, entry.name);
    const path = `/${relative(folder, file).split(sep).join('/')}`;
    const type = CONTENT_TYPES[extname(entry.name)] ?? 'application/octet-stream';
    files.set(path, { type, body: readFileSync(file), isImmutable: path.startsWith('/assets/') });
  }
  const index = files.get(`/${page}`);
  if (index) files.set('/', { ...index, body: markAsLive(index.body) });
  return files;
};

/** Sets the meta tag that switches the web UI to live mode. */
const markAsLive = (index: Buffer): Buffer =>
  Buffer.from(
    String(index).replace('name="greenwave" content="city"', 'name="greenwave" content="live"'),
  );
