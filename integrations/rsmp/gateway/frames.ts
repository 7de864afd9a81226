/** Splits a connection into messages: each ends with a form feed. Lengths and speed are bounded. */
import type { Socket } from 'node:net';
import { MESSAGE_BYTES_MAX } from '../messages/messages.ts';

const FORM_FEED = 0x0c;

interface Pace {
  /** So many messages are heard in this time. The others wait, and so does who sends them. */
  readonly most: number;
  readonly everyMs: number;
}

export const readFrames = (
  socket: Socket,
  heard: (text: string) => void,
  { most, everyMs }: Pace,
): void => {
  /** Whole messages that wait for their turn, and the beginning of the next one. */
  let held: Buffer = Buffer.alloc(0);
  /** More of that one: put together only when its end has come. */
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
    socket.destroy(new Error(`a message of more than ${MESSAGE_BYTES_MAX} bytes`));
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
