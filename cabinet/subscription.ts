/**
 * A gateway's subscription to the lamps of one intersection. The driver reports only changes, so an
 * unreadable line ends the connection: the next one starts with the current lamps. The subscription
 * has no timer, and connects when its owner polls it.
 */
import type { Socket } from 'node:net';
import { connectLocal } from '../platform/local-socket.ts';
import {
  type LineFromDriver,
  type LineFromNode,
  parseLineFromDriver,
  serialiseLampLine,
} from '../protocol/cabinet/lamp-driver-lines.ts';
import { readSocketLines } from './host/lines.ts';

/** A driver that leaves this much unread is disconnected. */
const UNREAD_BYTES_MAX = 16_384;

interface SubscriptionOptions {
  /** The path of the lamp driver's socket. */
  readonly path: string;
  readonly intersection: string;
  /** The minimum time between attempts to connect. */
  readonly reconnectDelayMs: number;
  readonly onLine: (line: LineFromDriver) => void;
  /** Called when a connection ends or an attempt fails. The lamps are then unknown. */
  readonly onDisconnect: () => void;
}

export class DriverSubscription {
  readonly #options: SubscriptionOptions;
  #socket: Socket | undefined;
  #retryAtMs = -Infinity;

  constructor(options: SubscriptionOptions) {
    this.#options = options;
  }

  /** Connects if there is no connection and an attempt is due. */
  poll(nowMs: number): void {
    if (this.#socket || nowMs < this.#retryAtMs) return;
    const { path, intersection, reconnectDelayMs, onLine, onDisconnect } = this.#options;
    const socket = connectLocal({ path });
    this.#socket = socket;
    this.#retryAtMs = nowMs + reconnectDelayMs;
    // Every error is followed by `close`.
    socket.on('error', () => {});
    socket.on('close', () => {
      this.#socket = undefined;
      onDisconnect();
    });
    readSocketLines(socket, (text) => {
      const line = parseLineFromDriver(text);
      if (line) onLine(line);
      else socket.destroy();
    });
    this.send({ type: 'lamps.watch', intersection });
  }

  /** Sends a line. Returns false if there is no connection. */
  send(line: LineFromNode): boolean {
    if (!this.#socket) return false;
    this.#socket.write(serialiseLampLine(line));
    if (this.#socket.writableLength > UNREAD_BYTES_MAX) this.disconnect();
    return true;
  }

  /** Drops the connection at once. */
  disconnect(): void {
    this.#socket?.destroy();
  }

  /** Ends the connection after the pending lines are written. */
  end(): void {
    this.#socket?.end().unref();
  }
}
