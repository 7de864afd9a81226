/** Follows the live feeds of the nodes on this host, as they start and stop. */
import type { Socket } from 'node:net';
import type { FeedRecord } from '../../../actors/district/observability/live-feed.ts';
import { readSocketLines } from '../../../cabinet/host/lines.ts';
import { connectLocal } from '../../../platform/local-socket.ts';
import type { FeedGreeting } from './feed-server.ts';

/** Short enough to attach to a new node before its first election. */
const POLL_INTERVAL_MS = 250;
const LINE_BYTES_MAX = 16 * 2 ** 20;

export interface FeedListener {
  onRecord(record: FeedRecord): void;
  onClose(): void;
}

export interface FeedClientOptions {
  /** Returns the sockets at which feeds may be served now. */
  readonly listPaths: () => readonly string[];
  /** Returns undefined for a node that is of no interest. */
  readonly onOpen: (greeting: FeedGreeting, path: string) => FeedListener | undefined;
}

const parseLine = (text: string): FeedGreeting | FeedRecord | undefined => {
  try {
    return JSON.parse(text) ?? undefined;
  } catch {
    return undefined;
  }
};

export const openFeed = (
  path: string,
  onRecord: (record: FeedGreeting | FeedRecord) => void,
): Socket => {
  const socket = connectLocal({ path });
  const onLine = (text: string) => {
    const record = parseLine(text);
    if (record) onRecord(record);
  };
  readSocketLines(socket, onLine, LINE_BYTES_MAX);
  // The node is not running. A `close` event follows.
  socket.on('error', () => {});
  return socket;
};

export const followFeeds = ({ listPaths, onOpen }: FeedClientOptions): { close(): void } => {
  const sockets = new Map<string, Socket>();
  /** The path of a socket depends only on its district and its node. */
  const ignored = new Set<string>();
  const connect = (path: string) => {
    let listener: FeedListener | undefined;
    const socket = openFeed(path, (record) => {
      if (record.kind === 'journal' || record.kind === 'inspection') listener?.onRecord(record);
      if (record.kind !== 'greeting') return;
      listener = onOpen(record, path);
      if (listener) return;
      ignored.add(path);
      socket.destroy();
    });
    sockets.set(path, socket);
    socket.on('close', () => {
      sockets.delete(path);
      listener?.onClose();
    });
  };
  const poll = () => {
    for (const path of listPaths()) if (!sockets.has(path) && !ignored.has(path)) connect(path);
  };
  poll();
  const timer = setInterval(poll, POLL_INTERVAL_MS);
  return {
    close: () => {
      clearInterval(timer);
      for (const socket of sockets.values()) socket.destroy();
    },
  };
};
