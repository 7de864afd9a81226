/**
 * Test clients for the inspector server: the `@statelyai/inspect` receiver, and raw WebSockets for
 * simulating misbehaving clients.
 */
import { once } from 'node:events';
import { createWebSocketReceiver, type StatelyInspectionEvent } from '@statelyai/inspect';
import WebSocket from 'ws';

export type ReceivedMessage = StatelyInspectionEvent;
export type ReceivedMessageOf<K extends ReceivedMessage['type']> = Extract<
  ReceivedMessage,
  { type: K }
>;

/** A generous timeout costs nothing, because each wait ends as soon as its message arrives. */
const WAIT_MS = 30_000;

/**
 * Wraps the `@statelyai/inspect` receiver. Records all messages until the server closes the
 * connection.
 */
export class Receiver {
  readonly messages: ReceivedMessage[] = [];
  #onMessage: () => void = () => {};

  constructor(url: string) {
    createWebSocketReceiver({ server: url }).subscribe((message) => {
      this.messages.push(message);
      this.#onMessage();
    });
  }

  /**
   * Waits for the first message of the given type, at or after index `from`, that satisfies the
   * predicate.
   */
  async until<K extends ReceivedMessage['type']>(
    type: K,
    predicate: (message: ReceivedMessageOf<K>) => boolean = () => true,
    from = 0,
  ): Promise<ReceivedMessageOf<K>> {
    const deadline = AbortSignal.timeout(WAIT_MS);
    for (let next = from; ;) {
      for (; next < this.messages.length; next += 1) {
        const message = this.messages[next] as ReceivedMessageOf<K>;
        if (message.type === type && predicate(message)) return message;
      }
      await new Promise<void>((resolve, reject) => {
        this.#onMessage = resolve;
        deadline.onabort = () => reject(new Error(`timed out waiting for ${type}: ${predicate}`));
      });
    }
  }

  messagesOf<K extends ReceivedMessage['type']>(type: K): ReceivedMessageOf<K>[] {
    return this.messages.filter(
      (message): message is ReceivedMessageOf<K> => message.type === type,
    );
  }
}

export const openSocket = async (
  url: string,
  options?: WebSocket.ClientOptions,
): Promise<WebSocket> => {
  const socket = new WebSocket(url, options);
  await once(socket, 'open');
  return socket;
};

/** Returns the HTTP status with which the server rejects a connection. */
export const rejectionStatus = async (
  url: string,
  options: WebSocket.ClientOptions,
): Promise<number> => {
  const socket = new WebSocket(url, options);
  socket.on('error', () => {});
  const [, response] = (await once(socket, 'unexpected-response')) as [
    unknown,
    { statusCode: number },
  ];
  socket.terminate();
  return response.statusCode;
};
