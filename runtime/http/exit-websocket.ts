/**
 * Delivers messages from the `exit` event of a process that had no time to connect. The event loop
 * no longer runs by then, so a worker thread opens the WebSocket while the main thread blocks.
 *
 * Rejected alternative: delaying the crash with a listener for `uncaughtException`. The program would
 * keep running after its error, and `process.exit` cannot be delayed that way.
 */
import { MessageChannel, receiveMessageOnPort, Worker } from 'node:worker_threads';
import type { SendingOptions } from './sending-websocket.ts';

/** Starting the thread takes much of this on a busy host. A refused connection ends the wait at once. */
const WAIT_MS_MAX = 2_000;
/** The time is counted in polls, because the program's tests may have replaced the clocks. */
const POLL_INTERVAL_MS = 5;

/**
 * The worker is a string, so that a user's bundler need not find its file. It posts the server's first
 * message, and then receives the texts. It posts null once the connection has closed, which the
 * server confirms only after it has read them.
 */
const WORKER_SOURCE = `
  const { url, headers, port } = require('node:worker_threads').workerData;
  const socket = new WebSocket(url, { headers });
  socket.addEventListener('message', ({ data }) => port.postMessage(data), { once: true });
  socket.addEventListener('close', () => port.postMessage(null));
  port.on('message', (texts) => {
    for (const text of texts) socket.send(text);
    socket.close();
  });`;

/** Blocks until the server has read the texts, has failed the check, or has taken too long. */
export const sendBlocking = (
  url: URL,
  texts: readonly string[],
  { headers, accepts }: Pick<SendingOptions, 'headers' | 'accepts'>,
): void => {
  const { port1: own, port2: port } = new MessageChannel();
  // The program's options, such as `--import` and those in NODE_OPTIONS, must not run its code again.
  new Worker(WORKER_SOURCE, {
    eval: true,
    execArgv: [],
    env: {},
    workerData: { url: url.href, headers, port },
    transferList: [port],
  }).unref();
  const sleeper = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  for (let waitedMs = 0; waitedMs < WAIT_MS_MAX; waitedMs += POLL_INTERVAL_MS) {
    Atomics.wait(sleeper, 0, 0, POLL_INTERVAL_MS);
    const received = receiveMessageOnPort(own);
    if (!received) continue;
    if (typeof received.message !== 'string' || !accepts(received.message)) return;
    own.postMessage(texts);
  }
};
