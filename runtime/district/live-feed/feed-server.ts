/**
 * Serves a node's live feed to `greenwave watch` and `greenwave inspect` on the same host, as JSON
 * lines. Only the node's user can connect: the socket is in a private directory, and on Windows a
 * client must first send the secret from the user's profile. All other input is discarded.
 *
 * The node never waits for a client. One that falls behind is unsubscribed until it has read its
 * backlog, and then gets the current state.
 */
import { createServer, type Socket } from 'node:net';
import type { LiveFeed } from '../../../actors/district/observability/live-feed.ts';
import { readSocketLines } from '../../../cabinet/host/lines.ts';
import { issueSecret, type SocketSecret } from '../../../platform/local-socket.ts';
import { listenLocally } from '../sockets/local-server.ts';

/** Each client costs the node one serialisation of the feed. */
const CLIENTS_MAX = 8;
const BACKLOG_BYTES_MAX = 2 ** 20;
const SECRET_TIMEOUT_MS = 2_000;

/** The first line that a client receives. */
export interface FeedGreeting {
  readonly kind: 'greeting';
  readonly district: string;
  readonly node: string;
}

export interface FeedServerOptions extends Omit<FeedGreeting, 'kind'> {
  readonly path: string;
  readonly feed: Pick<LiveFeed, 'subscribe' | 'flush'>;
  readonly report: (message: string) => void;
}

const stream = (socket: Socket, { feed, district, node }: FeedServerOptions): void => {
  let unsubscribe = () => {};
  const subscribe = () => {
    // The first batch is the whole state, which a large node cannot fit in the backlog limit.
    let firstLength: number | undefined;
    unsubscribe = feed.subscribe((records) => {
      if (records.length === 0) return;
      const bytes = Buffer.from(`${records.join('\n')}\n`);
      firstLength ??= bytes.length;
      socket.write(bytes);
      if (socket.writableLength <= firstLength + BACKLOG_BYTES_MAX) return;
      unsubscribe();
      socket.once('drain', subscribe);
    });
  };
  const greeting: FeedGreeting = { kind: 'greeting', district, node };
  socket.write(`${JSON.stringify(greeting)}\n`);
  socket.on('close', () => unsubscribe());
  socket.resume();
  subscribe();
};

const authenticate = (socket: Socket, isSecret: (line: string) => boolean, accept: () => void) => {
  const timer = setTimeout(() => socket.destroy(), SECRET_TIMEOUT_MS).unref();
  let isAccepted = false;
  readSocketLines(socket, (line) => {
    if (isAccepted) return;
    isAccepted = isSecret(line);
    clearTimeout(timer);
    if (isAccepted) accept();
    else socket.destroy();
  });
};

export const serveFeed = (options: FeedServerOptions): { close(): void } => {
  const { path, node, feed, report } = options;
  const served = `the live feed of ${node}`;
  const clients = new Set<Socket>();
  let secret: SocketSecret | undefined;
  const server = createServer((socket) => {
    clients.add(socket);
    socket.on('close', () => clients.delete(socket));
    // Socket errors need no handling, because a `close` event always follows.
    socket.on('error', () => {});
    if (secret) authenticate(socket, secret.matches, () => stream(socket, options));
    else stream(socket, options);
  });
  server.maxConnections = CLIENTS_MAX;
  server.on('listening', () => {
    try {
      secret = issueSecret({ path });
    } catch (error) {
      listener.close();
      report(`cannot serve ${served}: ${(error as Error).message}`);
    }
  });
  const listener = listenLocally(server, { path, served, report });
  return {
    close: () => {
      feed.flush();
      for (const client of clients) client.destroy();
      secret?.remove();
      listener.close();
    },
  };
};
