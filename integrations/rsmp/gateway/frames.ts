/**
 * Splits a byte stream into RSMP messages, which are delimited by form feeds. Limits the message
 * size and the message rate.
 */
import type { Socket } from 'node:net';
import { MESSAGE_BYTES_MAX } from '../messages/messages.ts';

const FORM_FEED = 0x0c;

interface Pace {
  /**
   * Maximum number of messages delivered per interval. Further messages are delayed, which applies
   * backpressure to the sender.
   */
  readonly most: number;
  readonly everyMs: number;
}

export const readFrames = (
  socket: Socket,
  heard: (text: string) => void,
  { most, everyMs }: Pace,
): void => {
  /** Complete messages awaiting delivery, followed by the start of the next message. */
  let held: Buffer = Buffer.alloc(0);
  /**
   * Further chunks of the incomplete message. They are concatenated only when its delimiter
   * arrives.
   */
  let parts: Buffer[] = [];
  let partBytes = 0;
  let room = most;
  let timer: NodeJS.Timeout | undefined;
  const hear = () => {
    let from = 0;
    for (let end = held.indexOf(FORM_FEED); end >= 0; end = held.indexOf(FORM_FEED, from)) {
      if (room <= 0 || socket.destroyed) break;
      if (end - from > MESSAGE_BYTES_MAX) return refuse();
      if (end > from) {
        heard(held.toString('utf8', from, end));
        room -= 1;
      }
      from = end + 1;
    }
    held = held.subarray(from);
  };
  const refuse = () => {
    socket.destroy(new Error(`received a message larger than ${MESSAGE_BYTES_MAX} bytes`));
  };
  const renew = () => {
    timer = undefined;
    room = most;
    hear();
    if (room > 0) socket.resume();
    else wait();
  };
  const wait = () => {
    socket.pause();
    timer ??= setTimeout(renew, everyMs);
  };
  socket.on('data', (bytes: Buffer) => {
    parts.push(bytes);
    partBytes += bytes.length;
    if (!bytes.includes(FORM_FEED)) {
      if (partBytes > MESSAGE_BYTES_MAX) refuse();
      return;
    }
    held = Buffer.concat([held, ...parts]);
    parts = [];
    partBytes = 0;
    timer ??= setTimeout(renew, everyMs);
    hear();
    if (room <= 0) wait();
  });
  socket.on('close', () => clearTimeout(timer));
};
