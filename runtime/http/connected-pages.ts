/** The pages that watch a stream. One that does not keep up is disconnected. */
import type { WebSocket } from 'ws';

/** How much may wait for one page before it is disconnected. In bytes. */
const WAITING_BYTES_MAX = 32 * 1024 * 1024;
const PAGES_MAX = 16;
/** WebSocket close codes (RFC 6455, section 7.4.1): policy violation; try again later. */
export const BROKEN_RULE = 1008;
const LATER = 1013;

export class ConnectedPages {
  readonly #pages = new Set<WebSocket>();

  get size(): number {
    return this.#pages.size;
  }

  /** Whether there is room for one more. If not, the page is told so. */
  admits(page: WebSocket): boolean {
    if (this.#pages.size < PAGES_MAX) return true;
    page.close(LATER, `${PAGES_MAX} pages watch already`);
    return false;
  }

  /** From now on the page gets what all pages get. */
  add(page: WebSocket): void {
    this.#pages.add(page);
    page.on('close', () => this.#pages.delete(page));
    // An `error` event is followed by `close`.
    page.on('error', () => {});
  }

  sendAll(text: string): void {
    for (const page of this.#pages) this.send(page, text);
  }

  send(page: WebSocket, text: string): void {
    if (page.bufferedAmount <= WAITING_BYTES_MAX) page.send(text);
    else {
      // A close frame with a reason would not reach it either.
      page.terminate();
      this.#pages.delete(page);
    }
  }

  close(): void {
    for (const page of this.#pages) page.terminate();
  }
}
