/**
 * The local inspector server. Nodes stream messages to it and may reconnect at any time. Viewers
 * receive the whole retained history. A node identifies itself with a header that browsers cannot
 * set, and may send messages only about its own actors.
 *
 * `createInspectorServer` from `@statelyai/inspect` is not used because it listens on all
 * interfaces, forwards any client's messages to all other clients, and retains only 200 messages,
 * which the definitions of ten nodes already fill.
 */
import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Duplex } from 'node:stream';
import { type WebSocket, WebSocketServer } from 'ws';
import { refuse, refuseUpgrade, requestTimeouts } from '../../runtime/http/local-http.ts';
import { NODE_HEADER } from '../../runtime/inspector-client.ts';
import { History } from './history.ts';
import { type Page, pageFraming } from './page.ts';
import { Viewer } from './viewer.ts';

/** Maximum numbers of concurrently connected nodes and viewers. */
const NODES_MAX = 512;
const VIEWERS_MAX = 16;
const CONNECTIONS_MAX = NODES_MAX + 2 * VIEWERS_MAX;
/** Maximum message sizes, in bytes. Nodes send smaller messages, and viewers send none. */
const NODE_PAYLOAD_MAX = 4 * 2 ** 20;
const VIEWER_PAYLOAD_MAX = 1024;
/**
 * Interval between pings. A client that has not responded to the previous ping is disconnected. In
 * milliseconds.
 */
const LOOK_MS = 15_000;

/** A server event that is reported to the operator. */
export type News =
  | { readonly kind: 'nodeCame' | 'nodeWent'; readonly node: string }
  | { readonly kind: 'viewerCame'; readonly viewer: number }
  | { readonly kind: 'viewerWent'; readonly viewer: number; readonly reason?: string }
  | { readonly kind: 'dropped'; readonly viewer: number; readonly count: number }
  | { readonly kind: 'refused'; readonly reason: string };

export interface ServerOptions {
  /** The memory limit of the history. */
  readonly bytesMax: number;
  /** The URL of the inspector to embed in the iframe. */
  readonly frame: URL;
  readonly tell: (news: News) => void;
}

export class InspectorServer {
  readonly #tell: (news: News) => void;
  readonly #history: History;
  readonly #page: Page;
  readonly #server: Server;
  readonly #forNodes = new WebSocketServer(handshakeWith(NODE_PAYLOAD_MAX));
  readonly #forViewers = new WebSocketServer(handshakeWith(VIEWER_PAYLOAD_MAX));
  readonly #nodes = new Map<string, WebSocket>();
  readonly #viewers = new Map<WebSocket, Viewer>();
  /** Clients that have not responded to the last ping. */
  readonly #silent = new Set<WebSocket>();
  #viewersEver = 0;
  /**
   * The most recent rejection reason. A repeated reason is reported only once, because clients
   * retry.
   */
  #refused = '';
  #looking: NodeJS.Timeout | undefined;

  constructor(options: ServerOptions) {
    this.#tell = options.tell;
    this.#history = new History(options.bytesMax);
    this.#page = pageFraming(options.frame);
    this.#server = createServer(requestTimeouts, (request, response) => {
      const refusal = refusalOf(request);
      const isPage = request.url === '/' && ['GET', 'HEAD'].includes(request.method ?? '');
      if (refusal !== undefined) refuse(response, 403, `refused: ${refusal}`);
      else if (!isPage) refuse(response, 404, 'not found: the inspector is at /');
      else response.writeHead(200, this.#page.headers).end(this.#page.html);
    });
    this.#server.maxConnections = CONNECTIONS_MAX;
    this.#server.on('upgrade', (...upgrade) => this.#letIn(...upgrade));
  }

  /**
   * Starts listening, and resolves with the port. Port 0 selects a free port. Rejects if the port
   * is in use.
   */
  async listen(port: number): Promise<number> {
    this.#server.listen(port, '127.0.0.1');
    await once(this.#server, 'listening');
    this.#looking = setInterval(() => this.#lookAround(), LOOK_MS);
    return (this.#server.address() as AddressInfo).port;
  }

  close(): void {
    clearInterval(this.#looking);
    for (const socket of this.#all()) socket.terminate();
    this.#server.close();
    this.#server.closeAllConnections();
  }

  #letIn(request: IncomingMessage, socket: Duplex, head: Buffer): void {
    socket.on('error', () => socket.destroy());
    const node = nodeNameOf(request);
    const isFull =
      node === undefined ? this.#viewers.size >= VIEWERS_MAX : this.#nodes.size >= NODES_MAX;
    const refusal = refusalOf(request) ?? (isFull ? 'too many connections' : undefined);
    if (refusal !== undefined) {
      if (refusal !== this.#refused) this.#tell({ kind: 'refused', reason: refusal });
      this.#refused = refusal;
      refuseUpgrade(socket, `refused: ${refusal}`);
    } else if (node === undefined) {
      this.#forViewers.handleUpgrade(request, socket, head, (viewer) => this.#greet(viewer));
    } else this.#forNodes.handleUpgrade(request, socket, head, (one) => this.#hear(one, node));
  }

  #hear(socket: WebSocket, node: string): void {
    // A restarted node may reconnect before its previous connection is detected as dead.
    this.#nodes.get(node)?.terminate();
    this.#nodes.set(node, socket);
    this.#tell({ kind: 'nodeCame', node });
    let refused = '';
    socket.on('message', (data, isBinary) => {
      if (this.#nodes.get(node) !== socket) return;
      const reason = isBinary
        ? 'binary messages are not supported'
        : this.#history.take(node, data as Buffer);
      if (reason === undefined) for (const viewer of this.#viewers.values()) viewer.pump();
      else if (reason !== refused) this.#tell({ kind: 'refused', reason: `${node}: ${reason}` });
      refused = reason ?? refused;
    });
    this.#watch(socket, () => {
      if (this.#nodes.get(node) !== socket) return;
      this.#nodes.delete(node);
      this.#history.lose(node, Date.now());
      for (const viewer of this.#viewers.values()) viewer.pump();
      this.#tell({ kind: 'nodeWent', node });
    });
  }

  #greet(socket: WebSocket): void {
    this.#viewersEver += 1;
    const viewer = this.#viewersEver;
    this.#tell({ kind: 'viewerCame', viewer });
    let reason: string | undefined;
    socket.on('message', () => {
      reason ??= 'viewers must not send messages';
      socket.close(1008, reason);
    });
    this.#watch(socket, (why) => {
      this.#viewers.delete(socket);
      reason ??= why;
      this.#tell({ kind: 'viewerWent', viewer, ...(reason !== undefined && { reason }) });
    });
    const dropped = (count: number) => this.#tell({ kind: 'dropped', viewer, count });
    this.#viewers.set(socket, new Viewer(socket, this.#history, dropped));
  }

  #watch(socket: WebSocket, gone: (why?: string) => void): void {
    let why: string | undefined;
    socket.on('error', ({ message }) => {
      why = message;
    });
    socket.on('pong', () => this.#silent.delete(socket));
    socket.on('close', () => {
      if (this.#silent.delete(socket)) why ??= 'no response to ping';
      gone(why);
    });
  }

  #all(): WebSocket[] {
    return [...this.#nodes.values(), ...this.#viewers.keys()];
  }

  #lookAround(): void {
    for (const socket of this.#all()) {
      if (this.#silent.has(socket)) socket.terminate();
      else {
        this.#silent.add(socket);
        socket.ping();
      }
    }
  }
}

const handshakeWith = (maxPayload: number) => ({
  noServer: true,
  perMessageDeflate: false,
  clientTracking: false,
  maxPayload,
});

const OWN_NAMES = new Set(['127.0.0.1', 'localhost', '[::1]']);
const NODE_NAME_LENGTH_MAX = 200;

/**
 * Strips the port from a `Host` header. The port is not checked, because a tunnel may use any port.
 */
const nameOf = (host: string): string => host.replace(/:\d+$/, '');

/**
 * Returns the reason for rejecting a request, or undefined if it is allowed. Any web page can make
 * a local browser connect to this server. Such a request has a third-party `Origin` or `Host`
 * header, and is rejected.
 */
export const refusalOf = ({ headers }: IncomingMessage): string | undefined => {
  const { host = '', origin } = headers;
  if (!OWN_NAMES.has(nameOf(host))) return `host not allowed: ${host.slice(0, 100)}`;
  if (origin !== undefined && origin !== `http://${host}`) {
    return `origin not allowed: ${origin.slice(0, 100)}`;
  }
  return undefined;
};

/** Returns the district and node name from a node's handshake header, or undefined for a viewer. */
export const nodeNameOf = ({ headers }: IncomingMessage): string | undefined => {
  const name = headers[NODE_HEADER];
  if (typeof name !== 'string') return undefined;
  try {
    return decodeURIComponent(name).slice(0, NODE_NAME_LENGTH_MAX);
  } catch {
    return undefined;
  }
};
