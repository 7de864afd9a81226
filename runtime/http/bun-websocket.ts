/**
 * The counterpart of `SendingWebSocket` for Bun, which replaces `ws` by its own `WebSocket`. That has
 * no `unref`, so it runs in a worker thread, which has one.
 */
// The program's tests may replace the global timers with fake ones.
import { clearTimeout, setTimeout } from 'node:timers';
import { Worker } from 'node:worker_threads';
import { LINGER_MS, type SendingOptions } from './sending-websocket.ts';

/** The worker is a string, so that a user's bundler need not find its file. A pong confirms a message. */
const WORKER_SOURCE = `
  const { parentPort, workerData: { url, unconfirmed } } = require('node:worker_threads');
  const socket = new WebSocket(url);
  socket.addEventListener('message', ({ data }) => parentPort.postMessage(data), { once: true });
  socket.addEventListener('close', () => process.exit());
  socket.addEventListener('pong', ({ data }) => Atomics.sub(unconfirmed, 0, Number(data)));
  parentPort.on('message', (text) => {
    if (text === null) return socket.terminate();
    socket.send(text);
    socket.ping(String(text.length));
  });`;

export class BunWebSocket {
  readonly #worker: Worker;
  /** The number of characters that the server has not confirmed. */
  readonly #unconfirmed = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));

  constructor(url: URL, { greeting, onOpen, onClose }: SendingOptions) {
    const workerData = { url: url.href, unconfirmed: this.#unconfirmed };
    // A program that ends at once must still receive the greeting.
    const linger = setTimeout(() => {}, LINGER_MS);
    const onExit = () => {
      const endMs = performance.now() + LINGER_MS;
      while (this.bufferedAmount > 0 && performance.now() < endMs)
        Atomics.wait(this.#unconfirmed, 0, this.bufferedAmount, 10);
    };
    this.#worker = new Worker(WORKER_SOURCE, { eval: true, workerData })
      .once('message', (data) => {
        clearTimeout(linger);
        if (data !== greeting) return this.#worker.postMessage(null);
        process.on('exit', onExit);
        onOpen();
      })
      // `exit` follows every error.
      .on('error', () => {})
      .once('exit', () => {
        clearTimeout(linger);
        process.off('exit', onExit);
        onClose();
      });
    this.#worker.unref();
  }

  get bufferedAmount(): number {
    return Atomics.load(this.#unconfirmed, 0);
  }

  send(text: string): void {
    Atomics.add(this.#unconfirmed, 0, text.length);
    this.#worker.postMessage(text);
  }
}
