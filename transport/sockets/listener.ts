/**
 * Accepts TCP connections and reads frames from them. Each frame is acknowledged with a newline,
 * which shows the sender that this node is still reading. Peers are untrusted: a peer that sends an
 * oversized frame, sends nothing or opens too many connections is disconnected, with no effect on
 * other peers.
 */
import type { Server, Socket } from 'node:net';
import { FrameReader } from '../frames.ts';
import { validateLocalAddress } from '../host-addresses.ts';
import {
  ACK_INTERVAL_MS,
  ACK_QUEUE_BYTES_MAX,
  CONNECTIONS_MAX,
  CONNECTIONS_PER_HOST_MAX,
  FIRST_FRAME_TIMEOUT_MS,
  KEEP_ALIVE_MS,
  PORT_TRIES_MAX,
} from '../limits.ts';
import type { ThrottledLog } from '../log-throttle.ts';
import { type Address, FRAME_BYTES_MAX, type SharedKeys } from '../transport.ts';
import { createTcpServer, type PeerCheck } from './tls.ts';

export interface ListenerOptions {
  /** The host to listen on, and the first port to try. */
  readonly firstAddress: Address;
  /** Keys for TLS. If set, only peers that have a valid key are accepted. */
  readonly keys: SharedKeys | undefined;
  onFrame(frame: Uint8Array, host: string): void;
  readonly onConnection?: ((host: string) => void) | undefined;
  readonly onError: ThrottledLog;
}

export class Listener {
  readonly address: Address;
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  readonly #authenticated = new Map<Socket, PeerCheck>();
  /** Number of open connections per remote host. */
  readonly #connectionsByHost = new Map<string, number>();
  readonly #options: ListenerOptions;

  /** Listens on the first free port. Rejects if no port can be bound. */
  static async open(options: ListenerOptions): Promise<Listener> {
    const socketOptions = {
      noDelay: true,
      keepAlive: true,
      keepAliveInitialDelay: KEEP_ALIVE_MS,
    };
    let read = (socket: Socket, _?: PeerCheck): void => void socket.destroy();
    const server = createTcpServer(socketOptions, options.keys, (...peer) => read(...peer));
    server.maxConnections = CONNECTIONS_MAX;
    const address = await listen(server, options.firstAddress);
    const listener = new Listener(server, address, options);
    read = (...peer) => listener.#read(...peer);
    return listener;
  }

  private constructor(server: Server, address: Address, options: ListenerOptions) {
    this.#server = server;
    this.address = address;
    this.#options = options;
    const { onError } = options;
    server
      .on('connection', (socket) => this.#admit(socket))
      .on('tlsClientError', (error: Error, socket: Socket) => {
        const host = socket.remoteAddress ?? 'an unknown peer';
        // After a handshake timeout the server only reports the error and leaves the socket open.
        socket.destroy();
        const code = errorCodeOf(error);
        // Only an error of TLS itself is about the key. A timeout or a reset is not.
        const isKeyless = code?.startsWith('ERR_SSL_');
        const failure = isKeyless
          ? `TLS handshake with the district key failed (${code})`
          : `the TLS handshake did not finish (${code}); check the firewalls and the MTU between the hosts, and their load`;
        onError(isKeyless ? 'keyless' : 'handshake', `disconnected ${host}: ${failure}`);
      })
      .on('drop', () =>
        onError(
          'full',
          `refused a connection: the limit of ${CONNECTIONS_MAX} connections has been reached`,
        ),
      )
      .on('error', (error) =>
        onError('listener', `error while accepting connections: ${error.message}`),
      );
  }

  /** Disconnects all peers and stops listening. */
  async close(): Promise<void> {
    const closed = new Promise((resolve) => this.#server.close(resolve));
    for (const socket of this.#sockets) socket.destroy();
    await closed;
  }

  /** Disconnects the peers whose keys have been revoked or disabled. */
  checkPeers(): void {
    for (const [socket, isValid] of this.#authenticated) if (!isValid()) socket.destroy();
  }

  /** Enforces the per-host connection limit on a new connection, before the TLS handshake. */
  #admit(socket: Socket) {
    const host = socket.remoteAddress;
    if (host === undefined) return void socket.destroy(); // The peer has disconnected.
    const count = this.#connectionsByHost.get(host) ?? 0;
    if (count >= CONNECTIONS_PER_HOST_MAX) {
      socket.destroy();
      const limit = `more than ${CONNECTIONS_PER_HOST_MAX} connections from this address`;
      return this.#options.onError('many', `disconnected ${host}: ${limit}`);
    }
    this.#connectionsByHost.set(host, count + 1);
    this.#sockets.add(socket);
    socket.on('close', () => {
      this.#sockets.delete(socket);
      const remaining = (this.#connectionsByHost.get(host) ?? 1) - 1;
      if (remaining === 0) this.#connectionsByHost.delete(host);
      else this.#connectionsByHost.set(host, remaining);
    });
  }

  #read(socket: Socket, isValid?: PeerCheck) {
    const host = socket.remoteAddress;
    if (host === undefined) return void socket.destroy(); // The peer has disconnected.
    this.#options.onConnection?.(host);
    if (isValid) this.#authenticated.set(socket, isValid);
    socket.on('close', () => this.#authenticated.delete(socket));
    const disconnect = (reason: string) => {
      socket.destroy();
      this.#options.onError('peer', `disconnected ${host}: ${reason}`);
    };
    const reader = new FrameReader();
    const acknowledge = createAcknowledger(socket);
    const deliver = (frame: Uint8Array) => this.#options.onFrame(frame, host);
    socket.setTimeout(FIRST_FRAME_TIMEOUT_MS, () =>
      disconnect('timed out waiting for the first frame'),
    );
    socket
      .on('data', (chunk: Buffer) => {
        let frames = 0;
        const isReadable = reader.read(chunk, (frame) => {
          frames += 1;
          deliver(frame);
        });
        if (!isReadable) return disconnect(`frame exceeds ${FRAME_BYTES_MAX} bytes`);
        if (frames === 0) return;
        socket.setTimeout(0);
        if (socket.writableLength > ACK_QUEUE_BYTES_MAX)
          return disconnect('the peer is not reading acknowledgements');
        acknowledge(frames);
      })
      .on('error', () => {}); // The sender detects and reports a lost connection.
  }
}

/** Returns a function that acknowledges frames, at once unless it has just done so. */
const createAcknowledger = (socket: Socket): ((frames: number) => void) => {
  let pending = 0;
  let sentAtMs = Number.NEGATIVE_INFINITY;
  const send = () => {
    if (socket.writable) socket.write('\n'.repeat(pending));
    pending = 0;
    sentAtMs = performance.now();
  };
  return (frames) => {
    const isScheduled = pending > 0;
    pending += frames;
    if (isScheduled) return;
    if (performance.now() - sentAtMs >= ACK_INTERVAL_MS) send();
    else setTimeout(send, ACK_INTERVAL_MS);
  };
};

/**
 * Tries consecutive ports, because another node on this machine may already be using the first one.
 */
const listen = async (server: Server, { host, port: firstPort }: Address): Promise<Address> => {
  const lastPort = Math.min(firstPort + PORT_TRIES_MAX - 1, 65_535);
  for (let port = firstPort; port <= lastPort; port += 1) {
    const error = await listenOn(server, { host, port });
    if (!error) return { host, port };
    if (error.code !== 'EADDRINUSE') throw new Error(describeListenError(error, { host, port }));
  }
  throw new Error(`all TCP ports from ${firstPort} to ${lastPort} on ${host} are in use`);
};

const listenOn = (server: Server, address: Address) =>
  new Promise<NodeJS.ErrnoException | undefined>((resolve) => {
    const settle = (error?: NodeJS.ErrnoException) => {
      server.off('error', settle).off('listening', settle);
      resolve(error);
    };
    server.once('error', settle).once('listening', settle);
    server.listen({ ...address, exclusive: true });
  });

const describeListenError = (error: NodeJS.ErrnoException, { host, port }: Address): string => {
  const cause = `cannot listen on ${host}:${port}: ${error.message}`;
  return error.code === 'EADDRNOTAVAIL' ? (validateLocalAddress(host) ?? cause) : cause;
};

const errorCodeOf = (error: NodeJS.ErrnoException): string => error.code ?? error.message;
