/** Tracks the WebSocket clients that subscribe to a stream, and disconnects slow clients. */
import type { WebSocket } from 'ws';

/** Maximum number of bytes buffered for a client before it is disconnected. */
const BUFFERED_BYTES_MAX = 32 * 1024 * 1024;
const CLIENTS_MAX = 16;
/** WebSocket close codes (RFC 6455, section 7.4.1): "policy violation" and "try again later". */
export const CLOSE_POLICY_VIOLATION = 1008;
const CLOSE_TRY_AGAIN_LATER = 1013;

export class WebSocketClients {
  readonly #clients = new Set<WebSocket>();

  get size(): number {
    return this.#clients.size;
  }

  [Symbol.iterator](): Iterator<WebSocket> {
    return this.#clients.values();
  }

  /**
   * Returns true if another client can be accepted. Otherwise closes the connection with a reason.
   */
  admit(client: WebSocket): boolean {
    if (this.#clients.size < CLIENTS_MAX) return true;
    client.close(CLOSE_TRY_AGAIN_LATER, `too many clients: ${CLIENTS_MAX} are already connected`);
    return false;
  }

  /** Subscribes a client to all further broadcasts. */
  add(client: WebSocket): void {
    this.#clients.add(client);
    client.on('close', () => this.#clients.delete(client));
    // No handling is needed, because an `error` event is always followed by `close`.
    client.on('error', () => {});
  }

  sendAll(text: string): void {
    for (const client of this.#clients) this.send(client, text);
  }

  send(client: WebSocket, text: string): void {
    if (client.bufferedAmount <= BUFFERED_BYTES_MAX) client.send(text);
    else {
      // Terminate without a close frame, because the client is not reading and would not receive
      // it.
      client.terminate();
      this.#clients.delete(client);
    }
  }

  close(): void {
    for (const client of this.#clients) client.terminate();
  }
}
