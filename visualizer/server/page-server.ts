/**
 * Serves the page and streams a live district to it, on this host alone.
 *
 * Any web page can send requests to 127.0.0.1. So the server checks the host that a request names
 * and the origin that it comes from, accepts only small messages of one form, and requires a token
 * for each action. The token stands behind the `#` of the address, which browsers send to no
 * server. The page's content security policy allows no scripts but its own.
 */

import { randomBytes } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { extname, join, relative, sep } from 'node:path';
import type { Duplex } from 'node:stream';
import { type WebSocket, WebSocketServer } from 'ws';
import { installed } from '../../runtime/files/installation.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import {
  listenFrom,
  refuse,
  refuseUpgrade,
  rejectionOf,
  requestTimeouts,
} from '../../runtime/http/local-http.ts';
import { PAGE_MESSAGE_BYTES_MAX, STREAM_PATH } from '../model/stream-messages.ts';

const HOST = '127.0.0.1';
/** The first port that is tried when none is given. */
export const PAGE_PORT = 8642;
/** How many ports are tried in turn, because several districts may run on a host. */
const PORTS_TRIED = 20;
/** Enough for sixteen pages, each with its stream and a few requests. */
const CONNECTIONS_MAX = 128;

export interface PageServer {
  /** The address of the page. The token stands behind `#`, a part that browsers do not send. */
  readonly url: string;
  close(): void;
}

/** A secret of one run, which permits actions. */
export const newToken = (): string => randomBytes(18).toString('base64url');

/** What is served beside the page: given a path, answers the request if the path is one of its own. */
export type AnswerBeside = (path: string, response: ServerResponse) => boolean;

/** What pages get over their WebSockets. */
interface Stream {
  join(page: WebSocket): void;
  close(): void;
}

interface Serving {
  readonly port?: number | undefined;
  /** The file of the page. */
  readonly index?: string;
  readonly token?: string;
  readonly beside?: AnswerBeside;
}

/** Without `port`, the first free one is taken. Throws an `OperatorError` when there is none. */
export const servePage = async (
  stream: Stream,
  { port, token, beside, index }: Serving,
): Promise<PageServer> => {
  const files = pageFiles(index);
  if (!files) throw new OperatorError('the page is not built: npm run build:page');
  const server = createServer(requestTimeouts);
  server.maxConnections = CONNECTIONS_MAX;
  const first = port ?? PAGE_PORT;
  const tries = port === undefined ? PORTS_TRIED : 1;
  const at = await listenFrom(server, HOST, { first, tries });
  if (at === undefined) {
    const which = tries === 1 ? `port ${first} is taken` : `ports from ${first} are taken`;
    throw new OperatorError(`the page cannot be served: ${which}; name another by --page-port`);
  }
  const hosts = [`${HOST}:${at}`, `localhost:${at}`];
  server.on('request', (request, response) => answer({ request, response, files, hosts, beside }));
  const sockets = new WebSocketServer({
    noServer: true,
    maxPayload: PAGE_MESSAGE_BYTES_MAX,
    perMessageDeflate: false,
  });
  server.on('upgrade', (request: IncomingMessage, socket: Duplex, head: Buffer) => {
    socket.on('error', () => socket.destroy());
    const refusal = strangeness(request, hosts);
    if (refusal !== undefined) {
      refuseUpgrade(socket, refusal);
      return;
    }
    sockets.handleUpgrade(request, socket, head, (client) => stream.join(client));
  });
  const hash = token === undefined ? '' : `#token=${token}`;
  return {
    url: `http://${hosts[0]}/${hash}`,
    close: () => {
      stream.close();
      server.close();
      server.closeAllConnections();
    },
  };
};

export interface Wanted {
  readonly page: boolean;
  readonly pagePort?: number;
  /** The journal is printed, so no other line may appear on standard output. */
  readonly json?: true;
  readonly token: string;
  readonly print: (text: string) => void;
  readonly beside?: AnswerBeside;
}

/** With `--json` there is a page only when its port is given. */
export const isPageWanted = ({
  page,
  pagePort,
  json,
}: Pick<Wanted, 'page' | 'pagePort' | 'json'>): boolean =>
  page && (json !== true || pagePort !== undefined);

/**
 * Serves the page and prints its address. Without a page the run goes on, unless a port was asked
 * for.
 */
export const offerPage = async (
  stream: Stream,
  wanted: Wanted,
): Promise<PageServer | undefined> => {
  const { pagePort: port, json, token, print, beside } = wanted;
  if (!isPageWanted(wanted)) return undefined;
  const say = json ? (text: string) => void process.stderr.write(`${text}\n`) : print;
  try {
    const server = await servePage(stream, { port, token, ...(beside && { beside }) });
    say(`The page: ${server.url}`);
    return server;
  } catch (error) {
    if (port !== undefined || !(error instanceof OperatorError)) throw error;
    say(`There is no page: ${error.message}`);
    return undefined;
  }
};

/** Why a WebSocket is rejected, if it is. */
const strangeness = (
  { url, headers: { host = '', origin } }: IncomingMessage,
  hosts: readonly string[],
): string | undefined => {
  if (url !== STREAM_PATH) return `the stream is at ${STREAM_PATH}`;
  if (!hosts.includes(host)) return 'asked for by another name';
  // Programs other than browsers send no origin, and could send any.
  if (origin !== undefined && origin !== `http://${host}`) return 'from a page of another site';
  return undefined;
};

interface Asked {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  readonly files: ReadonlyMap<string, PageFile>;
  readonly hosts: readonly string[];
  readonly beside: AnswerBeside | undefined;
}

const answer = ({ request, response, files, hosts, beside }: Asked): void => {
  const { method, url = '/', headers } = request;
  const rejection = rejectionOf(request, hosts);
  if (rejection) {
    refuse(response, ...rejection);
    return;
  }
  const path = url.split('?', 1)[0] ?? '/';
  const file = files.get(path);
  if (!file) {
    if (!beside?.(path, response)) refuse(response, 404, 'not found');
    return;
  }
  response.writeHead(200, {
    ...headersOf(file, headers.host ?? ''),
    'content-length': file.body.length,
  });
  response.end(method === 'HEAD' ? undefined : file.body);
};

const headersOf = ({ type, isFixed }: PageFile, host: string) => ({
  'content-type': type,
  'cache-control': isFixed ? 'public, max-age=31536000, immutable' : 'no-store',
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
  /** The file's name contains a hash of its content, so browsers may cache it forever. */
  readonly isFixed: boolean;
}

const TYPES: Record<string, string> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.svg': 'image/svg+xml',
  '.json': 'application/json',
};

const folder = installed('dist/page');

/**
 * The built pages by path, with `/` for the one that is asked for. They are read once, and nothing
 * else can be served, whatever a path says. Undefined when the page was not built.
 */
export const pageFiles = (page = 'index.html'): ReadonlyMap<string, PageFile> | undefined => {
  if (!existsSync(join(folder, page))) return undefined;
  const files = new Map<string, PageFile>();
  for (const entry of readdirSync(folder, { recursive: true, withFileTypes: true })) {
    if (!entry.isFile()) continue;
    const file = join(entry.parentPath, entry.name);
    const path = `/${relative(folder, file).split(sep).join('/')}`;
    const type = TYPES[extname(entry.name)] ?? 'application/octet-stream';
    files.set(path, { type, body: readFileSync(file), isFixed: path.startsWith('/assets/') });
  }
  const index = files.get(`/${page}`);
  if (index) files.set('/', { ...index, body: live(index.body) });
  return files;
};

/** Marks the page as served with a live district. */
const live = (index: Buffer): Buffer =>
  Buffer.from(
    String(index).replace('name="greenwave" content="city"', 'name="greenwave" content="live"'),
  );
