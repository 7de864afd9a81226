/**
 * The local inspector server. It gets messages from the live feeds of the nodes on this host, and
 * from nodes that connect with `--inspect`, whose full stream replaces their feed. Such a node
 * identifies itself with a header that browsers cannot set, and may send messages only about its own
 * actors. `greenwave/inspect` connects to a path of its own, and waits for a greeting.
 * Applications that use
 * `@statelyai/inspect` connect as viewers do. If they are accepted, a viewer becomes one with its
 * first message. The messages of all senders are merged by time.
 *
 * `createInspectorServer` from `@statelyai/inspect` is not used because it listens on all
 * interfaces, forwards any client's messages to all other clients, and retains only 200 messages,
 * which the definitions of ten nodes already fill.
 */
import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Duplex } from 'node:stream';
import { type RawData, type WebSocket, WebSocketServer } from 'ws';
import { INSPECTOR_HEADER, NODE_HEADER } from '../../runtime/district/inspector-client.ts';
import {
  type Routes,
  rejectUpgrade,
  requestTimeouts,
  sendRejection,
} from '../../runtime/http/local-http.ts';
import {
  CHALLENGE_HEADER,
  checkReader,
  generateReaderToken,
  proveUser,
} from '../../runtime/http/local-user.ts';
import { CLIENT_PATH, GREETING, HEARTBEAT } from '../../xstate-tools/inspector-client/messages.ts';
import { STATELY_PATH } from '../model/inspector-paths.ts';
import { type ApplicationListener, prefixActorIds } from './application-messages.ts';
import { History, parseMessage } from './history.ts';
import { buildInspectorPage } from './page.ts';
import { TimeMerger } from './time-merger.ts';
import { explainUnsupportedClient } from './unsupported-clients.ts';
import { Viewer } from './viewer.ts';

/** The memory limit if no history is kept, and how far a viewer may then fall behind. */
const CURRENT_STATE_BYTES_MAX = 256 * 2 ** 20;
const BACKLOG_BYTES_MAX = 4 * 2 ** 20;
/** Maximum numbers of concurrently connected nodes and viewers. */
const NODES_MAX = 512;
const VIEWERS_MAX = 16;
const CONNECTIONS_MAX = NODES_MAX + 2 * VIEWERS_MAX;
/** Maximum size of a message. Nodes send smaller ones. */
const PAYLOAD_BYTES_MAX = 4 * 2 ** 20;
/**
 * A larger message closes an application's connection. The limit is generous, because all actors of
 * the application share that connection, and `@statelyai/inspect` does not reopen it.
 */
const APPLICATION_PAYLOAD_BYTES_MAX = 64 * 2 ** 20;
/**
 * Interval between pings. A client that has not responded to the previous ping is disconnected. In
 * milliseconds.
 */
const PING_INTERVAL_MS = 15_000;
const HEARTBEAT_BYTES = Buffer.from(HEARTBEAT);
const ACCEPT_HINT = 'to show your own actors, use --accept-actors';
const NO_LOCAL_VIEW = `this installation has no web UI; Stately's inspector at ${STATELY_PATH} receives every definition, context and event`;

/** A server event that is reported to the operator. */
export type InspectorEvent =
  | { readonly kind: 'nodeCame' | 'nodeWent' | 'nodeSkipped'; readonly node: string }
  | { readonly kind: 'viewerCame'; readonly viewer: number }
  | { readonly kind: 'viewerWent'; readonly viewer: number; readonly reason?: string }
  | { readonly kind: 'dropped'; readonly viewer: number; readonly count: number }
  | { readonly kind: 'refused'; readonly reason: string };

export interface ServerOptions {
  /** The memory limit of the history. Without it, a late viewer gets only the current state. */
  readonly bytesMax?: number | undefined;
  /** The URL of the inspector to embed in the iframe. */
  readonly frame: URL;
  /** If true, `/` embeds that inspector. Otherwise it is loaded only when the user asks for it. */
  readonly opensFrame?: boolean;
  /** The local view. */
  readonly statecharts?: Routes | undefined;
  /** If true, applications on this host may send their own actors. */
  readonly acceptsApplications?: boolean;
  readonly applicationListener?: ApplicationListener;
  readonly onEvent: (event: InspectorEvent) => void;
}

type Listener = (data: RawData, isBinary: boolean) => void;

export class InspectorServer {
  readonly #onEvent: (event: InspectorEvent) => void;
  readonly #history: History;
  readonly #statecharts: Routes | undefined;
  readonly #server: Server;
  readonly #webSockets: WebSocketServer;
  readonly #acceptsApplications: boolean;
  readonly #applicationListener: ApplicationListener | undefined;
  /** The connected nodes and applications, by name. */
  readonly #nodes = new Map<string, WebSocket>();
  /** The nodes whose live feeds are open. */
  readonly #feeds = new Set<string>();
  readonly #merger = new TimeMerger({ listSenders: () => [...this.#nodes.keys(), ...this.#feeds] });
  readonly #applications = new WeakSet<WebSocket>();
  readonly #replaysHistory: boolean;
  readonly #viewers = new Map<WebSocket, Viewer>();
  /** Clients that have not responded to the last ping. */
  readonly #awaitingPong = new WeakSet<WebSocket>();
  #token: string | undefined;
  #lastViewerId = 0;
  #lastApplicationId = 0;
  /**
   * The most recent rejection reason. A repeated reason is reported only once, because clients
   * retry.
   */
  #lastRefusal = '';
  #pingTimer: NodeJS.Timeout | undefined;

  constructor(options: ServerOptions) {
    this.#onEvent = options.onEvent;
    this.#acceptsApplications = options.acceptsApplications ?? false;
    this.#applicationListener = options.applicationListener;
    this.#webSockets = new WebSocketServer({
      noServer: true,
      perMessageDeflate: false,
      clientTracking: false,
      maxPayload: this.#acceptsApplications ? APPLICATION_PAYLOAD_BYTES_MAX : PAYLOAD_BYTES_MAX,
    });
    this.#webSockets.on('headers', (headers, request) =>
      headers.push(`${INSPECTOR_HEADER}: ${answerChallenge(request) ?? 1}`),
    );
    const { bytesMax } = options;
    this.#replaysHistory = bytesMax !== undefined;
    this.#history =
      bytesMax === undefined
        ? new History(CURRENT_STATE_BYTES_MAX, BACKLOG_BYTES_MAX)
        : new History(bytesMax);
    const { frame, opensFrame, statecharts } = options;
    this.#statecharts = statecharts;
    const page = buildInspectorPage(frame, {
      hasStatecharts: statecharts !== undefined,
      acceptsApplications: this.#acceptsApplications,
    });
    this.#server = createServer(requestTimeouts, (request, response) => {
      const refusal = checkRequestOrigin(request);
      const isRead = ['GET', 'HEAD'].includes(request.method ?? '');
      const [path] = (request.url ?? '').split('?');
      const wantsFrame = isRead && (path === STATELY_PATH || (opensFrame && path === '/'));
      if (refusal !== undefined) sendRejection(response, 403, `refused: ${refusal}`);
      else if (wantsFrame && !opensFrame && isFromOtherSite(request))
        response.writeHead(303, { location: '/' }).end();
      else if (wantsFrame) response.writeHead(200, page.headers).end(page.html);
      else if (!isRead || !statecharts?.respond(request, response))
        sendRejection(
          response,
          404,
          statecharts || opensFrame ? 'not found: the inspector is at /' : NO_LOCAL_VIEW,
        );
    });
    this.#server.maxConnections = CONNECTIONS_MAX;
    this.#server.on('upgrade', (...upgrade) => this.#handleUpgrade(...upgrade));
  }

  /**
   * Starts listening, and resolves with the port. Port 0 selects a free port. Rejects if the port
   * is in use.
   */
  async listen(port: number): Promise<number> {
    this.#server.listen(port, '127.0.0.1');
    await once(this.#server, 'listening');
    this.#token = generateReaderToken();
    this.#pingTimer = setInterval(() => this.#pingClients(), PING_INTERVAL_MS);
    return (this.#server.address() as AddressInfo).port;
  }

  /** The token that a viewer must present, if this system needs one. */
  get token(): string | undefined {
    return this.#token;
  }

  /** Registers the live feed of a node, given as `DISTRICT/NODE`. */
  openFeed(node: string): { add(bytes: Buffer): void; close(): void } {
    if (!this.#isConnected(node)) this.#onEvent({ kind: 'nodeCame', node });
    this.#feeds.add(node);
    const store = this.#createStore(node);
    return {
      add: (bytes) => {
        if (!this.#nodes.has(node)) store(bytes);
      },
      close: () => {
        if (this.#feeds.delete(node)) this.#handleDisconnection(node);
      },
    };
  }

  close(): void {
    clearInterval(this.#pingTimer);
    this.#merger.close();
    for (const socket of this.#allSockets()) socket.terminate();
    this.#server.close();
    this.#server.closeAllConnections();
  }

  #handleUpgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void {
    socket.on('error', () => socket.destroy());
    const node = nodeNameOf(request);
    // A page from another local server may send actors, but must not read those of the nodes.
    const isLocalPage =
      this.#acceptsApplications && node === undefined && isOtherLocalPage(request);
    const isClient = node === undefined && request.url === CLIENT_PATH;
    const mayBeViewer = node === undefined && !isLocalPage && !isClient;
    const readerRefusal = mayBeViewer ? checkReader(request, this.#token) : undefined;
    // A program that uses `@statelyai/inspect` needs no right to read in order to send.
    const mayOnlySend =
      readerRefusal !== undefined &&
      this.#acceptsApplications &&
      request.url === '/' &&
      request.headers.origin === undefined;
    const isViewer = mayBeViewer && !mayOnlySend;
    const isFull = isViewer ? this.#viewers.size >= VIEWERS_MAX : this.#nodes.size >= NODES_MAX;
    const originRefusal = isLocalPage ? undefined : checkRequestOrigin(request);
    const userRefusal = isViewer ? readerRefusal : undefined;
    const isUnwanted = isClient && !this.#acceptsApplications;
    const refusal = isUnwanted
      ? `a program uses greenwave/inspect; ${ACCEPT_HINT}`
      : (originRefusal ?? userRefusal ?? (isFull ? 'too many connections' : undefined));
    if (refusal !== undefined) {
      this.#reportRefusal(refusal);
      rejectUpgrade(socket, `refused: ${refusal}`);
      return;
    }
    if (isViewer && this.#statecharts?.upgrade(request, socket, head)) return;
    this.#webSockets.handleUpgrade(request, socket, head, (client) => {
      this.#monitor(client);
      client.once('message', (data) => this.#refuseUnsupported(client, data));
      if (isClient) client.send(`${GREETING}${answerChallenge(request) ?? ''}`);
      if (isViewer) this.#acceptViewer(client);
      else if (node === undefined) this.#acceptApplication(client);
      else this.#acceptSender(client, node, (bytes) => bytes);
    });
  }

  #reportRefusal(reason: string): void {
    if (reason !== this.#lastRefusal) this.#onEvent({ kind: 'refused', reason });
    this.#lastRefusal = reason;
  }

  #refuseUnsupported(socket: WebSocket, firstMessage: RawData): void {
    const reason = explainUnsupportedClient(firstMessage as Buffer);
    if (reason === undefined) return;
    this.#reportRefusal(reason);
    socket.close(1008, reason);
  }

  /**
   * Registers a node or an application. Returns the listener for its messages. `adapt` returns the
   * message to store, or why it is invalid, or undefined if there is nothing to store.
   */
  #acceptSender(
    socket: WebSocket,
    node: string,
    adapt: (bytes: Buffer) => Buffer | string | undefined,
  ): Listener {
    // A restarted node may reconnect before its previous connection is detected as dead.
    this.#nodes.get(node)?.terminate();
    this.#nodes.set(node, socket);
    if (!this.#feeds.has(node)) this.#onEvent({ kind: 'nodeCame', node });
    const store = this.#createStore(node);
    const receive: Listener = (data, isBinary) => {
      if (this.#nodes.get(node) !== socket) return;
      const adapted = isBinary ? 'binary messages are not supported' : adapt(data as Buffer);
      if (adapted !== undefined) store(adapted);
    };
    socket.on('message', receive);
    socket.on('close', () => {
      if (this.#nodes.get(node) !== socket) return;
      this.#nodes.delete(node);
      this.#handleDisconnection(node);
    });
    return receive;
  }

  /** Returns a function that stores and forwards a message, or reports why it is invalid. */
  #createStore(node: string): (bytes: Buffer | string) => void {
    let lastReason = '';
    const refuse = (reason: string) => {
      if (reason !== lastReason) this.#onEvent({ kind: 'refused', reason: `${node}: ${reason}` });
      lastReason = reason;
    };
    return (bytes) => {
      if (typeof bytes === 'string') return refuse(bytes);
      if (bytes.length > PAYLOAD_BYTES_MAX)
        return refuse(`message is larger than ${PAYLOAD_BYTES_MAX / 2 ** 20} MB`);
      const message = parseMessage(bytes);
      if (typeof message === 'string') return refuse(message);
      this.#merger.add(node, {
        createdAtMs: typeof message.createdAt === 'string' ? Number(message.createdAt) : Number.NaN,
        sourceId: message.sourceId,
        bytes: bytes.length,
        release: () => {
          const reason = this.#history.add(node, bytes);
          if (reason === undefined) this.#pumpViewers();
          else refuse(reason);
        },
      });
    };
  }

  #pumpViewers(): void {
    for (const viewer of this.#viewers.values()) viewer.pump();
  }

  #isConnected(node: string): boolean {
    return this.#nodes.has(node) || this.#feeds.has(node);
  }

  #handleDisconnection(node: string): void {
    if (this.#isConnected(node)) return;
    const createdAtMs = Date.now();
    const release = () => {
      this.#history.markDisconnected(node, createdAtMs);
      this.#pumpViewers();
    };
    this.#merger.add(node, { createdAtMs, bytes: 0, release });
    this.#onEvent({ kind: 'nodeWent', node });
  }

  #acceptApplication(socket: WebSocket): Listener {
    this.#lastApplicationId += 1;
    const name = `app-${this.#lastApplicationId}`;
    socket.on('close', () => this.#applicationListener?.onClose(name));
    socket.on('error', ({ message }) => this.#reportRefusal(`${name}: ${message}`));
    this.#applications.add(socket);
    return this.#acceptSender(socket, name, (received) => {
      if (received.equals(HEARTBEAT_BYTES)) {
        this.#applicationListener?.onHeartbeat?.(name);
        return undefined;
      }
      const parsed = parseMessage(received);
      if (typeof parsed === 'string') return parsed;
      const message = prefixActorIds(parsed, name);
      this.#applicationListener?.onMessage(name, message);
      return Buffer.from(JSON.stringify(message));
    });
  }

  #acceptViewer(socket: WebSocket): void {
    this.#lastViewerId += 1;
    const viewer = this.#lastViewerId;
    this.#onEvent({ kind: 'viewerCame', viewer });
    let reason: string | undefined;
    const remove = () => {
      this.#viewers.get(socket)?.stop();
      if (!this.#viewers.delete(socket)) return;
      this.#onEvent({ kind: 'viewerWent', viewer, ...(reason !== undefined && { reason }) });
    };
    socket.once('message', (data, isBinary) => {
      if (socket.readyState !== socket.OPEN) return;
      if (this.#acceptsApplications && this.#nodes.size < NODES_MAX) {
        reason = 'it sends actors, so it continues as an application';
        remove();
        this.#acceptApplication(socket)(data, isBinary);
        return;
      }
      reason = this.#acceptsApplications
        ? 'too many connections'
        : `viewers must not send messages; ${ACCEPT_HINT}`;
      socket.close(1008, reason);
    });
    socket.on('error', ({ message }) => {
      reason ??= message;
    });
    socket.on('close', () => {
      if (this.#awaitingPong.has(socket)) reason ??= 'no response to ping';
      remove();
    });
    const onDropped = (count: number) => this.#onEvent({ kind: 'dropped', viewer, count });
    this.#viewers.set(
      socket,
      new Viewer(socket, this.#history, { replaysHistory: this.#replaysHistory, onDropped }),
    );
  }

  #monitor(socket: WebSocket): void {
    // `ws` closes the connection after an error, and throws the error if it has no listener.
    socket.on('error', () => {});
    socket.on('pong', () => this.#awaitingPong.delete(socket));
  }

  #allSockets(): WebSocket[] {
    return [...this.#nodes.values(), ...this.#viewers.keys()];
  }

  /**
   * An application cannot respond while it is at a breakpoint, and any viewer may be one that has not
   * sent yet. They run on this host, so the kernel closes their connections when they end.
   */
  #pingClients(): void {
    for (const socket of this.#allSockets()) {
      const mayBeApplication = this.#acceptsApplications && this.#viewers.has(socket);
      if (mayBeApplication || this.#applications.has(socket)) continue;
      if (this.#awaitingPong.has(socket)) socket.terminate();
      else {
        this.#awaitingPong.add(socket);
        socket.ping();
      }
    }
  }
}

const LOCAL_HOST_NAMES = new Set(['127.0.0.1', 'localhost', '[::1]']);
const NODE_NAME_LENGTH_MAX = 200;

/**
 * Strips the port from a `Host` header. The port is not checked, because a tunnel may use any port.
 */
const stripPort = (host: string): string => host.replace(/:\d+$/, '');

/**
 * Returns the reason for rejecting a request, or undefined if it is allowed. Any web page can make
 * a local browser connect to this server. Such a request has a third-party `Origin` or `Host`
 * header, and is rejected.
 */
export const checkRequestOrigin = ({ headers }: IncomingMessage): string | undefined => {
  const { host = '', origin } = headers;
  if (!LOCAL_HOST_NAMES.has(stripPort(host))) return `host not allowed: ${host.slice(0, 100)}`;
  if (origin !== undefined && origin !== `http://${host}`) {
    return `origin not allowed: ${origin.slice(0, 100)}`;
  }
  return undefined;
};

/** Returns the proof of this user for a sender that has asked for it. */
const answerChallenge = ({ headers, socket }: IncomingMessage): string | undefined => {
  const nonce = headers[CHALLENGE_HEADER];
  return typeof nonce === 'string'
    ? proveUser(`${socket.localAddress}:${socket.localPort}`, nonce)
    : undefined;
};

/** True if another site has opened the page, which is not the user's consent to anything. */
const isFromOtherSite = ({ headers }: IncomingMessage): boolean =>
  ['cross-site', 'same-site'].includes(String(headers['sec-fetch-site']));

/** True for a request from a web page that another server on this host has served. */
const isOtherLocalPage = ({ headers: { host = '', origin = '' } }: IncomingMessage): boolean => {
  const [, originHost = ''] = /^https?:\/\/(.*)$/.exec(origin) ?? [];
  const isLocal = [host, originHost].every((name) => LOCAL_HOST_NAMES.has(stripPort(name)));
  return isLocal && originHost !== host;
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
