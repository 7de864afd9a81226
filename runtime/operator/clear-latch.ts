/**
 * Clears the fault latch that keeps an intersection flashing. If a lamp driver is running, it
 * performs the reset and reports the result. Otherwise the latch file is removed, if the key records
 * that the driver has stored allow it.
 */

import { OPERATOR_KEY_NEEDED } from '../../cabinet/connected-client.ts';
import { latchFile, readLatch, writeLatch } from '../../cabinet/file-latch.ts';
import { cabinetSocket, isListening } from '../../cabinet/host/address.ts';
import { readSocketLines } from '../../cabinet/host/lines.ts';
import { connectLocal } from '../../cabinet/host/local-socket.ts';
import {
  formatClearChallenge,
  parseLineFromDriver,
  serialiseLampLine,
} from '../../protocol/cabinet/lamp-driver-lines.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { OperatorError } from '../files/operator-error.ts';
import { latchFolder } from '../files/state-folder.ts';
import type { Keyring } from '../keys/authentication/keyring.ts';
import { clearPermissionAt } from '../keys/clear-permission.ts';
import { findHolderProblem, findHostProblem, readHostRecords } from '../keys/host-records.ts';
import { assertUnlimited, type KeyOptions, loadOptionalKeyring } from '../keys/keyring.ts';
import { locateDriverKeys } from '../lamp-driver/driver-keys.ts';

/** Timeout for the lamp driver's response. */
const RESPONSE_TIMEOUT_MS = 5_000;
const OLD_DRIVER_REASON =
  'the lamp driver is too old for the keys of holders; upgrade it, or pass the shared operator key';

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
  assertMayClear(keyring, id, options);
  if (await isListening(path)) return requestClear(path, id, keyring);
  const folder = options.latch ?? latchFolder(district);
  const latchPath = latchFile(folder, id);
  const reason = await readLatch(latchPath);
  if (reason === undefined) {
    const notFound = `no lamp driver for ${id} is listening at ${path}, and the latch file ${latchPath} does not exist`;
    throw new OperatorError(`${notFound}; use the same --socket or --latch as the driver`);
  }
  const common = { intersection: id, isRunning: false, reason };
  const stored = readHostRecords(locateDriverKeys(folder, id));
  const problem = stored && findHostProblem(stored, keyring, clearPermissionAt(id));
  if (problem !== undefined) return { ...common, isCleared: false, refused: problem };
  return writeLatch(latchPath, undefined).then(
    () => ({ ...common, isCleared: true }),
    ({ message }: Error) => {
      const refused = `${latchPath} cannot be removed: ${message}`;
      return { ...common, isCleared: false, refused };
    },
  );
};

/** Throws if the key file itself says that its key may not run `clear` at this intersection. */
export const assertMayClear = (
  keyring: Keyring | undefined,
  id: string,
  options: KeyOptions,
): void => {
  if (!keyring?.holder) assertUnlimited(keyring, options);
  const problem =
    keyring?.holder &&
    findHolderProblem(keyring.registry, keyring.holder.key, clearPermissionAt(id));
  if (problem !== undefined) throw new OperatorError(`${options.keyFile}: ${problem}`);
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
    let hasSentGrant = false;
    readSocketLines(socket, (text) => {
      const line = parseLineFromDriver(text);
      // A driver of an earlier release rejects the certificate as a malformed line.
      if (line?.type === 'lamps.refused') fail(hasSentGrant ? OLD_DRIVER_REASON : line.reason);
      if (line?.type === 'lamps.prove') {
        if (!keyring?.isOperator) fail(`${OPERATOR_KEY_NEEDED}: pass it with --key-file`);
        else sendProof(keyring.signText(formatClearChallenge(intersection, line.nonce)));
      }
      if (line?.type !== 'lamps.cleared') return;
      const { reason = null, refused } = line;
      const isCleared = reason !== null && refused === undefined;
      end({ reason, isCleared, ...(refused !== undefined && { refused }) });
    });
    const sendProof = (proof: string) => {
      const grant = keyring?.holder && keyring.grant;
      hasSentGrant = grant !== undefined;
      const line = { type: 'lamps.clear' as const, intersection, proof, ...(grant && { grant }) };
      socket.write(serialiseLampLine(line));
    };
    socket.write(serialiseLampLine({ type: 'lamps.clear', intersection }));
  });
