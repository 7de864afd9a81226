/**
 * Sends frames to one peer over one TCP connection. The connection ends at the first sign that
 * frames do not arrive, and the next frame opens a new one: bytes that may have been lost cannot be
 * sent again without the risk that the peer receives them twice.
 *
 * The peer acknowledges every frame with a newline. TCP alone is not enough: with a pulled cable it
 * accepts bytes for many minutes, and after the cable is back its own retries come at ever longer
 * intervals. A frame that is not acknowledged in time ends the connection.
 */
import { connect, isIP, type Socket } from 'node:net';
import { framed } from './frames.ts';
import type { SharedKeys } from './keyring.ts';
import {
  ANSWER_MS_MAX,
  CONNECT_MS_MAX,
  KEEP_ALIVE_MS,
  QUEUE_BYTES_MAX,
  QUEUE_SPARE_BYTES_MAX,
} from './limits.ts';
import { wrapInTls } from './tls.ts';
import type { Address, Loss } from './transport.ts';

export interface ConnectionOptions {
  readonly to: Address;
  /** The local address that the connection comes from. */
  readonly from: string;
  /**
   * With keys, the connection is encrypted, and a peer without them can neither read nor answer.
   */
  readonly keys: SharedKeys | undefined;
  /** Called once, possibly during `send`. Nothing that is sent from now on arrives. */
  ended(why: Loss, wasAnswered: boolean): void;
}

export class Connection {
  /** The socket that frames are written to. With keys it is a TLS socket over `#raw`. */
  readonly #socket: Socket;
  readonly #raw: Socket;
  /** True until the handshake is complete. */
  #isConnecting = true;
  readonly #ended: (why: Loss, wasAnswered: boolean) => void;
  /** Frames sent and not yet acknowledged. */
  #unanswered = 0;
  #timeout: NodeJS.Timeout | undefined;
  #wasAnswered = false;
  #isCorked = false;
  #hasEnded = false;

  constructor({ to, from, keys, ended }: ConnectionOptions) {
    this.#ended = ended;
    this.#raw = connect({
      ...to,
      localAddress: from,
      noDelay: true,
      keepAlive: true,
      keepAliveInitialDelay: KEEP_ALIVE_MS,
    });
    this.#raw.on('error', ({ code }: NodeJS.ErrnoException) => this.#end(lossOf(code)));
    this.#socket = keys === undefined ? this.#raw : wrapInTls(this.#raw, keys);
    this.#socket
      .on(keys === undefined ? 'connect' : 'secureConnect', () => {
        this.#isConnecting = false;
        this.#wait(ANSWER_MS_MAX);
      })
      .on('data', (answers) => this.#answered(answers.length))
      .on('error', ({ code }: NodeJS.ErrnoException) => this.#end(lossOf(code)))
      .on('end', () => this.#end('reset'))
      .on('close', () => this.#end('reset'));
    this.#wait(CONNECT_MS_MAX);
  }

  /**
   * Queues a frame. The socket's own buffer is the queue: it holds what the peer has not yet taken.
   */
  send(bytes: Uint8Array, isSpare = false) {
    const socket = this.#socket;
    if (isSpare && socket.writableLength + bytes.length >= QUEUE_SPARE_BYTES_MAX) return;
    if (socket.writableLength + bytes.length >= QUEUE_BYTES_MAX) return this.#end('overflow');
    this.#cork();
    socket.write(framed(bytes));
    if (this.#unanswered === 0 && !this.#isConnecting) this.#wait(ANSWER_MS_MAX);
    this.#unanswered += 1;
  }

  /** Sends what is queued and closes the connection. Resolves when the peer has read everything. */
  async finish(): Promise<void> {
    if (this.#hasEnded) return;
    await new Promise<void>((resolve) => {
      this.#socket.once('close', () => resolve());
      this.#socket.end();
    });
  }

  /** Drops what is queued. */
  drop() {
    this.#hasEnded = true;
    clearTimeout(this.#timeout);
    // A reset instead of an orderly close: otherwise the kernel would go on trying to deliver these
    // bytes beside a newer connection.
    this.#raw.resetAndDestroy();
    this.#socket.destroy();
  }

  /** Frames that are sent in one turn of the event loop leave in one packet. */
  #cork() {
    if (this.#isCorked) return;
    this.#isCorked = true;
    this.#socket.cork();
    setImmediate(() => {
      this.#isCorked = false;
      this.#socket.uncork();
    });
  }

  #answered(count: number) {
    this.#wasAnswered = true;
    this.#unanswered = Math.max(0, this.#unanswered - count);
    if (this.#unanswered > 0) this.#wait(ANSWER_MS_MAX);
    else clearTimeout(this.#timeout);
  }

  /**
   * Gives the peer up after `ms`, unless a later call or an acknowledgement comes first. Data that
   * has already arrived is read before, because the pause may have been in this process.
   */
  #wait(ms: number) {
    clearTimeout(this.#timeout);
    const patience = setTimeout(() => {
      setImmediate(() => {
        if (this.#timeout === patience && this.#unanswered > 0) this.#end('unreachable');
      });
    }, ms);
    this.#timeout = patience;
  }

  #end(why: Loss) {
    if (this.#hasEnded) return;
    this.drop();
    this.#ended(why, this.#wasAnswered);
  }
}

/**
 * Whether `to` is an address that one can connect to. Announcements of strangers may contain
 * anything.
 */
export const canConnectTo = ({ host, port }: Address): boolean =>
  isIP(host) !== 0 && Number.isInteger(port) && port > 0 && port <= 65_535;

const lossOf = (code: string | undefined): Loss => {
  if (code === 'ECONNREFUSED') return 'refused';
  return code === 'ECONNRESET' || code === 'EPIPE' ? 'reset' : 'unreachable';
};
