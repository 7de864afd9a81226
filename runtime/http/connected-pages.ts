/** Tracks the WebSocket clients that subscribe to a stream, and disconnects slow clients. */
import type { WebSocket } from 'ws';

/** Maximum number of bytes buffered for a client before it is disconnected. */
const WAITING_BYTES_MAX = 32 * 1024 * 1024;
const PAGES_MAX = 16;
/** WebSocket close codes (RFC 6455, section 7.4.1): "policy violation" and "try again later". */
export const BROKEN_RULE = 1008;
const LATER = 1013;

export class ConnectedPages {
  readonly #pages = new Set<WebSocket>();

  get size(): number {
    return this.#pages.size;
  }

  /**
   * Returns true if another client can be accepted. Otherwise closes the connection with a reason.
   */
  admits(page: WebSocket): boolean {
    if (this.#pages.size < PAGES_MAX) return true;
    page.close(LATER, `too many clients: ${PAGES_MAX} are already connected`);
    return false;
  }

  /** Subscribes a client to all further broadcasts. */
  add(page: WebSocket): void {
    this.#pages.add(page);
    page.on('close', () => this.#pages.delete(page));
    // No handling is needed, because an `error` event is always followed by `close`.
    page.on('error', () => {});
  }

  sendAll(text: string): void {
    for (const page of this.#pages) this.send(page, text);
  }

  send(page: WebSocket, text: string): void {
    if (page.bufferedAmount <= WAITING_BYTES_MAX) page.send(text);
    else {
      // Terminate without a close frame, because the client is not reading and would not receive
      // it.
      page.terminate();
      this.#pages.delete(page);
    }
  }

  close(): void {
    for (const page of this.#pages) page.terminate();
  }
}
