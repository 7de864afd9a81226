/**
 * Test clients for the inspector server: the `@statelyai/inspect` receiver, and raw WebSockets for
 * simulating misbehaving clients.
 */
import { once } from 'node:events';
import { createWebSocketReceiver, type StatelyInspectionEvent } from '@statelyai/inspect';
import WebSocket from 'ws';

export type Told = StatelyInspectionEvent;
export type ToldOf<K extends Told['type']> = Extract<Told, { type: K }>;

/** A generous timeout costs nothing, because each wait ends as soon as its message arrives. */
const WAIT_MS = 30_000;

/**
 * Wraps the `@statelyai/inspect` receiver. Records all messages until the server closes the
 * connection.
 */
export class Receiver {
  readonly told: Told[] = [];
  #news: () => void = () => {};

  constructor(url: string) {
    createWebSocketReceiver({ server: url }).subscribe((message) => {
      this.told.push(message);
      this.#news();
    });
  }

  /**
   * Waits for the first message of the given type, at or after index `from`, that satisfies the
   * predicate.
   */
  async until<K extends Told['type']>(
    type: K,
    is: (message: ToldOf<K>) => boolean = () => true,
    from = 0,
  ): Promise<ToldOf<K>> {
    const deadline = AbortSignal.timeout(WAIT_MS);
    for (let next = from; ; ) {
      for (; next < this.told.length; next += 1) {
        const message = this.told[next] as ToldOf<K>;
        if (message.type === type && is(message)) return message;
      }
      await new Promise<void>((resolve, reject) => {
        this.#news = resolve;
        deadline.onabort = () => reject(new Error(`timed out waiting for ${type}: ${is}`));
      });
    }
  }

  toldOf<K extends Told['type']>(type: K): ToldOf<K>[] {
    return this.told.filter((message): message is ToldOf<K> => message.type === type);
  }
}

export const opened = async (
  url: string,
  options?: WebSocket.ClientOptions,
): Promise<WebSocket> => {
  const socket = new WebSocket(url, options);
  await once(socket, 'open');
  return socket;
};

/** Returns the HTTP status with which the server rejects a connection. */
export const refusedBy = async (url: string, options: WebSocket.ClientOptions): Promise<number> => {
  const socket = new WebSocket(url, options);
  socket.on('error', () => {});
  const [, response] = (await once(socket, 'unexpected-response')) as [
    unknown,
    { statusCode: number },
  ];
  socket.terminate();
  return response.statusCode;
};
