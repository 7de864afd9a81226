/**
 * Clears the fault latch that keeps an intersection flashing. If a lamp driver is running, it
 * performs the reset and reports the result. Otherwise the latch file is removed.
 */

import { cabinetSocket, isListening } from '../../cabinet/address.ts';
import { latchFile, readLatch, writeLatch } from '../../cabinet/file-latch.ts';
import { readSocketLines } from '../../cabinet/lines.ts';
import { connectLocal } from '../../cabinet/local-socket.ts';
import {
  formatClearChallenge,
  parseLineFromDriver,
  serialiseLampLine,
} from '../../protocol/cabinet/lamp-driver-lines.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { OperatorError } from '../files/operator-error.ts';
import { latchFolder } from '../files/state-folder.ts';
import type { Keyring } from '../keys/authentication/keyring.ts';
import { assertUnlimited, type KeyOptions, loadOptionalKeyring } from '../keys/keyring.ts';

/** Timeout for the lamp driver's response. */
const RESPONSE_TIMEOUT_MS = 5_000;

export interface ClearOptions extends KeyOptions {
  /** The Unix socket of the lamp driver. If omitted, the intersection's default socket is used. */
  readonly socket?: string;
  /**
   * The directory of the file that records the latched fault. Used only if no lamp driver is
   * running.
   */
  readonly latch?: string;
}

/** The result of clearing a latch, as printed with `--json`. */
export interface ClearResult {
  readonly intersection: string;
  /** True if a lamp driver is running and accepted the connection. */
  readonly isRunning: boolean;
  /** The reason why the intersection was latched to flashing, or null if it was not latched. */
  readonly reason: string | null;
  readonly isCleared: boolean;
  /** The reason why the latch could not be cleared. */
  readonly refused?: string;
}

/**
 * Sends a request to the lamp driver to clear the latch, or removes the latch file if no driver is
 * running.
 */
export const clearLatch = async (
  district: District,
  id: string,
  options: ClearOptions,
): Promise<ClearResult> => {
  const path = options.socket ?? cabinetSocket(district, id);
  const keyring = loadOptionalKeyring(district.name, options);
  assertUnlimited(keyring, options);
  if (await isListening(path)) return requestClear(path, id, keyring);
  const latchPath = latchFile(options.latch ?? latchFolder(district), id);
  const reason = await readLatch(latchPath);
  if (reason === undefined) {
    const notFound = `no lamp driver for ${id} is listening at ${path}, and the latch file ${latchPath} does not exist`;
    throw new OperatorError(`${notFound}; use the same --socket or --latch as the driver`);
  }
  const common = { intersection: id, isRunning: false, reason };
  return writeLatch(latchPath, undefined).then(
    () => ({ ...common, isCleared: true }),
    ({ message }: Error) => {
      const refused = `${latchPath} cannot be removed: ${message}`;
      return { ...common, isCleared: false, refused };
    },
  );
};

const requestClear = (
  path: string,
  intersection: string,
  keyring?: Keyring,
): Promise<ClearResult> =>
  new Promise((resolve) => {
    const socket = connectLocal({ path });
    const end = (result: Omit<ClearResult, 'intersection' | 'isRunning'>) => {
      socket.destroy();
      resolve({ intersection, isRunning: true, ...result });
    };
    const fail = (refused: string) => end({ reason: null, isCleared: false, refused });
    const remedy = 'its process may be suspended; restart it, then clear the latch again';
    socket.setTimeout(RESPONSE_TIMEOUT_MS, () =>
      fail(`the lamp driver is not responding; ${remedy}`),
    );
    socket.on('error', ({ message }) => fail(`the lamp driver is not responding: ${message}`));
    socket.on('close', () => fail('the lamp driver closed the connection'));
    readSocketLines(socket, (text) => {
      const line = parseLineFromDriver(text);
      if (line?.type === 'lamps.refused') fail(line.reason);
      if (line?.type === 'lamps.prove') {
        if (!keyring?.isOperator)
          fail('clearing a latch requires the operator key: pass it with --key-file');
        else sendProof(keyring.signText(formatClearChallenge(intersection, line.nonce)));
      }
      if (line?.type !== 'lamps.cleared') return;
      const { reason = null, refused } = line;
      const isCleared = reason !== null && refused === undefined;
      end({ reason, isCleared, ...(refused !== undefined && { refused }) });
    });
    const sendProof = (proof: string) =>
      socket.write(serialiseLampLine({ type: 'lamps.clear', intersection, proof }));
    socket.write(serialiseLampLine({ type: 'lamps.clear', intersection }));
  });
