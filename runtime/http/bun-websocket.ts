/**
 * The counterpart of `SendingWebSocket` for Bun, which replaces `ws` by its own `WebSocket`. That has
 * no `unref`, so it runs in a worker thread, which has one.
 */
// The program's tests may replace the global timers with fake ones.
import { clearTimeout, setTimeout } from 'node:timers';
import { Worker } from 'node:worker_threads';
import { LINGER_MS, type SendingOptions } from './sending-websocket.ts';

/**
 * The worker is a string, so that a user's bundler need not find its file. It receives an object to
 * connect, a text to send, or null to disconnect. It posts the server's first message, and null once
 * the connection has closed. A pong confirms a text.
 */
const WORKER_SOURCE = `
  const { parentPort } = require('node:worker_threads');
  let socket;
  const connect = ({ url, headers, unconfirmed }) => {
    socket = new WebSocket(url, { headers });
    socket.addEventListener('message', ({ data }) => parentPort.postMessage(data), { once: true });
    socket.addEventListener('pong', ({ data }) => Atomics.sub(unconfirmed, 0, Number(data)));
    socket.addEventListener('close', () => parentPort.postMessage(null));
  };
  parentPort.on('message', (message) => {
    if (message === null) socket.terminate();
    else if (typeof message !== 'string') connect(message);
    else if (socket.readyState === WebSocket.OPEN) {
      socket.send(message);
      socket.ping(String(message.length));
    }
  });`;

/** Each address keeps its worker for all attempts to connect. Bun 1.3 can crash if the worker exits. */
const workers = new Map<string, Worker>();

export class BunWebSocket {
  readonly #worker: Worker;
  /** The number of characters that the server has not confirmed. */
  readonly #unconfirmed = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));

  constructor(url: URL, { headers, accepts, onOpen, onClose }: SendingOptions) {
    const worker = workers.getOrInsertComputed(
      url.href,
      () => new Worker(WORKER_SOURCE, { eval: true }),
    );
    this.#worker = worker;
    // A program that ends at once must still receive the greeting.
    const linger = setTimeout(() => {}, LINGER_MS);
    const onExit = () => {
      const endMs = performance.now() + LINGER_MS;
      while (this.bufferedAmount > 0 && performance.now() < endMs)
        Atomics.wait(this.#unconfirmed, 0, this.bufferedAmount, 10);
    };
    const onMessage = (data: unknown) => {
      clearTimeout(linger);
      if (typeof data === 'string' && accepts(data)) {
        process.on('exit', onExit);
        onOpen();
      } else if (data === null) {
        worker.off('message', onMessage);
        process.off('exit', onExit);
        onClose();
      } else worker.postMessage(null);
    };
    worker.on('message', onMessage).unref();
    worker.postMessage({ url: url.href, headers, unconfirmed: this.#unconfirmed });
  }

  get bufferedAmount(): number {
    return Atomics.load(this.#unconfirmed, 0);
  }

  send(text: string): void {
    Atomics.add(this.#unconfirmed, 0, text.length);
    this.#worker.postMessage(text);
  }
}
