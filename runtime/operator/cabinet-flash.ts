/** Asks the lamp driver on this host to end its greens and latch to flashing. Needs no node. */

import { readSocketLines } from '../../cabinet/host/lines.ts';
import { connectLocal } from '../../cabinet/host/local-socket.ts';
import {
  parseLineFromDriver,
  serialiseLampLine,
} from '../../protocol/cabinet/lamp-driver-lines.ts';

const RESPONSE_TIMEOUT_MS = 5_000;
const POLL_INTERVAL_MS = 250;
/** Allows five minutes for the minimum greens and clearances. */
const POLLS_MAX = 1_200;

/** The result of `greenwave flash`, as printed with `--json`. */
export interface CabinetFlashResult {
  readonly intersection: string;
  readonly isFlashing: boolean;
  /** The reason why the signals may not be flashing. */
  readonly refused?: string;
}

/** Resolves when the signals flash, or when the request has failed. */
export const flashAtCabinet = (path: string, intersection: string): Promise<CabinetFlashResult> =>
  new Promise((resolve) => {
    const socket = connectLocal({ path });
    let polls = 0;
    let timer: NodeJS.Timeout | undefined;
    const end = (refused?: string) => {
      clearTimeout(timer);
      socket.destroy();
      resolve({ intersection, isFlashing: refused === undefined, ...(refused && { refused }) });
    };
    const request = () => {
      polls += 1;
      socket.write(serialiseLampLine({ type: 'lamps.latch', intersection }));
    };
    socket.setTimeout(RESPONSE_TIMEOUT_MS, () => end('the lamp driver is not responding'));
    socket.on('error', ({ message }) =>
      end(
        `${message}; run this command on the cabinet’s host, with the user and socket of its lamp driver`,
      ),
    );
    socket.on('close', () => end('the lamp driver closed the connection'));
    readSocketLines(socket, (text) => {
      const line = parseLineFromDriver(text);
      if (line?.type === 'lamps.refused')
        end(`the lamp driver refused, and may need an upgrade: ${line.reason}`);
      if (line?.type !== 'lamps.status') return;
      const status = line.intersections.find((one) => one.intersection === intersection);
      if (status?.mode === 'latched') end();
      else if (polls >= POLLS_MAX) end('the greens have not ended');
      else timer = setTimeout(request, POLL_INTERVAL_MS);
    });
    request();
  });
