/**
 * Splits a byte stream into RSMP messages, which are delimited by form feeds. Limits the message
 * size and the message rate.
 */
import type { Socket } from 'node:net';
import { MESSAGE_BYTES_MAX } from '../messages/messages.ts';

const FORM_FEED = 0x0c;

interface RateLimit {
  /**
   * Maximum number of messages delivered per interval. Further messages are delayed, which applies
   * backpressure to the sender.
   */
  readonly maxMessages: number;
  readonly intervalMs: number;
}

export const readFrames = (
  socket: Socket,
  onMessage: (text: string) => void,
  { maxMessages, intervalMs }: RateLimit,
): void => {
  /** Complete messages awaiting delivery, followed by the start of the next message. */
  let buffered: Buffer = Buffer.alloc(0);
  /**
   * Further chunks of the incomplete message. They are concatenated only when its delimiter
   * arrives.
   */
  let chunks: Buffer[] = [];
  let chunkBytes = 0;
  let quota = maxMessages;
  let timer: NodeJS.Timeout | undefined;
  const deliver = () => {
    let from = 0;
    for (let end = buffered.indexOf(FORM_FEED); end >= 0; end = buffered.indexOf(FORM_FEED, from)) {
      if (quota <= 0 || socket.destroyed) break;
      if (end - from > MESSAGE_BYTES_MAX) return rejectOversized();
      if (end > from) {
        onMessage(buffered.toString('utf8', from, end));
        quota -= 1;
      }
      from = end + 1;
    }
    buffered = buffered.subarray(from);
  };
  const rejectOversized = () => {
    socket.destroy(new Error(`received a message larger than ${MESSAGE_BYTES_MAX} bytes`));
  };
  const refillQuota = () => {
    timer = undefined;
    quota = maxMessages;
    deliver();
    if (quota > 0) socket.resume();
    else throttle();
  };
  const throttle = () => {
    socket.pause();
    timer ??= setTimeout(refillQuota, intervalMs);
  };
  socket.on('data', (bytes: Buffer) => {
    chunks.push(bytes);
    chunkBytes += bytes.length;
    if (!bytes.includes(FORM_FEED)) {
      if (chunkBytes > MESSAGE_BYTES_MAX) rejectOversized();
      return;
    }
    buffered = Buffer.concat([buffered, ...chunks]);
    chunks = [];
    chunkBytes = 0;
    timer ??= setTimeout(refillQuota, intervalMs);
    deliver();
    if (quota <= 0) throttle();
  });
  socket.on('close', () => clearTimeout(timer));
};
