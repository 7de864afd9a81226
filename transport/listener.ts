/**
 * Accepts TCP connections and reads frames from them. Each frame is acknowledged with a newline,
 * which shows the sender that this node is still reading. Peers are untrusted: a peer that sends an
 * oversized frame, sends nothing or opens too many connections is disconnected, with no effect on
 * other peers.
 */
import type { Server, Socket } from 'node:net';
import { FrameReader } from './frames.ts';
import { absence } from './host-addresses.ts';
import type { SharedKeys } from './keyring.ts';
import {
  ANSWERS_BYTES_MAX,
  CONNECTIONS_MAX,
  CONNECTIONS_OF_HOST_MAX,
  FIRST_FRAME_MS_MAX,
  KEEP_ALIVE_MS,
  PORT_TRIES_MAX,
} from './limits.ts';
import type { ReportTrouble } from './log-throttle.ts';
import { createTcpServer } from './tls.ts';
import { type Address, FRAME_BYTES_MAX } from './transport.ts';

export interface ListenerOptions {
  /** The host to listen on, and the first port to try. */
  readonly first: Address;
  /** Pre-shared keys for TLS. If set, only peers that have one of the keys are accepted. */
  readonly keys: SharedKeys | undefined;
  heard(frame: Uint8Array, host: string): void;
  readonly troubled: ReportTrouble;
}

export class Listener {
  readonly address: Address;
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  /** Number of open connections per remote host. */
  readonly #hosts = new Map<string, number>();
  readonly #options: ListenerOptions;

  /** Listens on the first free port. Rejects if no port can be bound. */
  static async open(options: ListenerOptions): Promise<Listener> {
    const sockets = {
      noDelay: true,
      keepAlive: true,
      keepAliveInitialDelay: KEEP_ALIVE_MS,
    };
    let read = (socket: Socket): void => void socket.destroy();
    const server = createTcpServer(sockets, options.keys, (socket) => read(socket));
    server.maxConnections = CONNECTIONS_MAX;
    const address = await listen(server, options.first);
    const listener = new Listener(server, address, options);
    read = (socket) => listener.#read(socket);
    return listener;
  }

  private constructor(server: Server, address: Address, options: ListenerOptions) {
    this.#server = server;
    this.address = address;
    this.#options = options;
    const { troubled } = options;
    server
      .on('connection', (socket) => this.#admit(socket))
      .on('tlsClientError', (error: Error, socket: Socket) => {
        const host = socket.remoteAddress ?? 'an unknown peer';
        // After a handshake timeout the server only reports the error and leaves the socket open.
        socket.destroy();
        troubled(
          'keyless',
          `disconnected ${host}: TLS handshake with the district key failed (${codeOf(error)})`,
        );
      })
      .on('drop', () =>
        troubled(
          'full',
          `refused a connection: the limit of ${CONNECTIONS_MAX} connections has been reached`,
        ),
      )
      .on('error', (error) =>
        troubled('listener', `error while accepting connections: ${error.message}`),
      );
  }

  /** Disconnects all peers and stops listening. */
  async close(): Promise<void> {
    const closed = new Promise((resolve) => this.#server.close(resolve));
    for (const socket of this.#sockets) socket.destroy();
    await closed;
  }

  /** Enforces the per-host connection limit on a new connection, before the TLS handshake. */
  #admit(socket: Socket) {
    const host = socket.remoteAddress;
    if (host === undefined) return void socket.destroy(); // Already closed.
    const count = this.#hosts.get(host) ?? 0;
    if (count >= CONNECTIONS_OF_HOST_MAX) {
      socket.destroy();
      const limit = `more than ${CONNECTIONS_OF_HOST_MAX} connections from this address`;
      return this.#options.troubled('many', `disconnected ${host}: ${limit}`);
    }
    this.#hosts.set(host, count + 1);
    this.#sockets.add(socket);
    socket.on('close', () => {
      this.#sockets.delete(socket);
      const left = (this.#hosts.get(host) ?? 1) - 1;
      if (left === 0) this.#hosts.delete(host);
      else this.#hosts.set(host, left);
    });
  }

  #read(socket: Socket) {
    const host = socket.remoteAddress;
    if (host === undefined) return void socket.destroy(); // Already closed.
    const refuse = (fault: string) => {
      socket.destroy();
      this.#options.troubled('peer', `disconnected ${host}: ${fault}`);
    };
    const reader = new FrameReader();
    const hear = (frame: Uint8Array) => this.#options.heard(frame, host);
    socket.setTimeout(FIRST_FRAME_MS_MAX, () => refuse('timed out waiting for the first frame'));
    socket
      .on('data', (chunk) => {
        let frames = 0;
        const isReadable = reader.read(chunk, (frame) => {
          frames += 1;
          hear(frame);
        });
        if (!isReadable) return refuse(`frame exceeds ${FRAME_BYTES_MAX} bytes`);
        if (frames === 0) return;
        socket.setTimeout(0);
        if (socket.writableLength > ANSWERS_BYTES_MAX)
          return refuse('the peer is not reading acknowledgements');
        if (socket.writable) socket.write('\n'.repeat(frames));
      })
      .on('error', () => {}); // Ignored: the sending side detects and reports the loss.
  }
}

/**
 * Tries consecutive ports, because another node on this machine may already be using the first one.
 */
const listen = async (server: Server, { host, port: first }: Address): Promise<Address> => {
  const last = Math.min(first + PORT_TRIES_MAX - 1, 65_535);
  for (let port = first; port <= last; port += 1) {
    const error = await listenOn(server, { host, port });
    if (!error) return { host, port };
    if (error.code !== 'EADDRINUSE') throw new Error(explained(error, { host, port }));
  }
  throw new Error(`all TCP ports from ${first} to ${last} on ${host} are in use`);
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

const explained = (error: NodeJS.ErrnoException, { host, port }: Address): string => {
  const cause = `cannot listen on ${host}:${port}: ${error.message}`;
  return error.code === 'EADDRNOTAVAIL' ? (absence(host) ?? cause) : cause;
};

const codeOf = (error: NodeJS.ErrnoException): string => error.code ?? error.message;
