/**
 * Sets an input of a cabinet on this host, emulating a hard-wired preemption input or pedestrian
 * push button. This requires only the lamp driver, not a running district.
 */

import { cabinetSocket } from '../../cabinet/host/address.ts';
import { readSocketLines } from '../../cabinet/host/lines.ts';
import { connectLocal } from '../../cabinet/host/local-socket.ts';
import type { Lamps } from '../../protocol/cabinet/lamp.ts';
import {
  type LampsInput,
  parseLineFromDriver,
  serialiseLampLine,
} from '../../protocol/cabinet/lamp-driver-lines.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { OperatorError } from '../files/operator-error.ts';

/** Timeout for the lamp driver's response. */
const RESPONSE_TIMEOUT_MS = 3_000;

interface InputRequest {
  readonly district: District;
  readonly input: Omit<LampsInput, 'type'>;
  /** Returns true when the lamps show the expected state. */
  readonly isDone: (lamps: Lamps) => boolean;
  readonly limitMs: number;
}

/**
 * Sets a cabinet input. Returns the time in milliseconds until the lamps showed the expected state,
 * or null if they did not do so within `limitMs`.
 */
export const setCabinetInput = ({
  district,
  input,
  isDone,
  limitMs,
}: InputRequest): Promise<number | null> => {
  const path = cabinetSocket(district, input.intersection);
  return new Promise((resolve, reject) => {
    const socket = connectLocal({ path });
    let startMs = performance.now();
    const end = (finish: () => void) => {
      clearTimeout(timer);
      socket.destroy();
      finish();
    };
    const fail = (message: string) => end(() => reject(new OperatorError(message)));
    let timer = setTimeout(
      () => fail(`the lamp driver at ${path} is not responding`),
      RESPONSE_TIMEOUT_MS,
    );
    let isAccepted = false;
    let isInFallback = false;
    // A green of the fallback cycle must not be reported as a served preemption.
    let awaitsStatus = input.input === 'preempt' && input.active;
    socket.on('error', ({ message }) =>
      fail(
        `no lamp driver for ${input.intersection} is running on this host (${message}). ` +
          'If one is running, run this command as the same user and with the same TMPDIR',
      ),
    );
    socket.on('close', () =>
      fail(`the lamp driver of ${input.intersection} closed the connection`),
    );
    socket.on('connect', () => {
      startMs = performance.now();
      if (awaitsStatus) socket.write(serialiseLampLine({ type: 'lamps.status' }));
      socket.write(serialiseLampLine({ type: 'lamps.input', ...input }));
    });
    readSocketLines(socket, (text) => {
      const line = parseLineFromDriver(text);
      // A driver of an earlier release rejects the status request.
      if (line?.type === 'lamps.refused' && !awaitsStatus) fail(line.reason);
      awaitsStatus = false;
      if (line?.type === 'lamps.status') {
        const status = line.intersections.find((one) => one.intersection === input.intersection);
        isInFallback = status?.fallback === 'playing';
      }
      if (line?.type !== 'lamps.showing') return;
      if (isInFallback) {
        return fail(
          `${input.intersection} is running its fallback cycle, which ignores preemption. ` +
            'The input is set, but has no effect until the node takes over',
        );
      }
      if (!isAccepted) {
        isAccepted = true;
        clearTimeout(timer);
        timer = setTimeout(() => end(() => resolve(null)), limitMs);
      }
      if (isDone(line.lamps)) end(() => resolve(performance.now() - startMs));
    });
  });
};
