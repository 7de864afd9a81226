/**
 * Splits a byte stream into lines. The line length is limited, because a client could otherwise
 * send gigabytes without a newline.
 */
import type { Socket } from 'node:net';
import { LAMP_LINE_BYTES_MAX } from '../protocol/cabinet/lamp-driver-lines.ts';

const NEWLINE = 0x0a;

/**
 * Calls `onLine` for each non-empty line received on `socket`. Destroys the socket if a line
 * exceeds `maxBytes`.
 */
export const hearLines = (
  socket: Socket,
  heard: (line: string) => void,
  bytesMax = LAMP_LINE_BYTES_MAX,
): void => {
  let held: Buffer = Buffer.alloc(0);
  socket.on('data', (bytes: Buffer) => {
    held = held.length === 0 ? bytes : Buffer.concat([held, bytes]);
    let from = 0;
    for (let end = held.indexOf(NEWLINE); end >= 0; end = held.indexOf(NEWLINE, from)) {
      if (end - from > bytesMax) break;
      if (end > from) heard(held.toString('utf8', from, end));
      from = end + 1;
      if (socket.destroyed) return;
    }
    held = held.subarray(from);
    if (held.length > bytesMax) {
      socket.destroy(new Error(`line exceeds ${bytesMax} bytes`));
    }
  });
};
