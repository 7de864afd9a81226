/**
 * Splits a byte stream into lines. The line length is limited, because a client could otherwise
 * send gigabytes without a newline.
 */
import type { Socket } from 'node:net';
import { LAMP_LINE_BYTES_MAX } from '../../protocol/cabinet/lamp-driver-lines.ts';

const NEWLINE = 0x0a;

/**
 * Calls `onLine` for each non-empty line received on `socket`. Destroys the socket if a line
 * exceeds `maxBytes`.
 */
export const readSocketLines = (
  socket: Socket,
  onLine: (line: string) => void,
  maxBytes = LAMP_LINE_BYTES_MAX,
): void => {
  let buffer: Buffer = Buffer.alloc(0);
  socket.on('data', (bytes: Buffer) => {
    buffer = buffer.length === 0 ? bytes : Buffer.concat([buffer, bytes]);
    let from = 0;
    for (let end = buffer.indexOf(NEWLINE); end >= 0; end = buffer.indexOf(NEWLINE, from)) {
      if (end - from > maxBytes) break;
      if (end > from) onLine(buffer.toString('utf8', from, end));
      from = end + 1;
      if (socket.destroyed) return;
    }
    buffer = buffer.subarray(from);
    if (buffer.length > maxBytes) {
      socket.destroy(new Error(`line exceeds ${maxBytes} bytes`));
    }
  });
};
