/**
 * Clears the fault latch that keeps an intersection flashing. If a lamp driver is running, it
 * performs the reset and reports the result. Otherwise the latch file is removed, if the key records
 * that the driver has stored allow it.
 */

import { OPERATOR_KEY_NEEDED } from '../../../cabinet/connected-client.ts';
import { latchFile, readLatch, writeLatch } from '../../../cabinet/file-latch.ts';
import { cabinetSocket, isListening } from '../../../cabinet/host/address.ts';
import { formatClearChallenge } from '../../../protocol/cabinet/lamp-driver-lines.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { OperatorError } from '../../files/operator-error.ts';
import type { Keyring } from '../../keys/authentication/keyring.ts';
import { findHolderProblem, findHostProblem, readHostRecords } from '../../keys/host-records.ts';
import { assertUnlimited, type KeyOptions, loadOptionalKeyring } from '../../keys/keyring.ts';
import { latchFolder } from '../io/disk-latch.ts';
import { clearPermissionAt } from '../keys/clear-permission.ts';
import { locateDriverKeys } from '../lamp-driver/driver-keys.ts';
import { DriverLink } from './driver-link.ts';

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
  if (await isListening(path)) return requestClear(new DriverLink(path, id), id, keyring);
  const folder = options.latch ?? latchFolder(district);
  const latchPath = latchFile(folder, id);
  const reason = await readLatch(latchPath);
  if (reason === undefined) {
    const notFound = `no lamp driver for ${id} is listening at ${path}, and the latch file ${latchPath} does not exist`;
    throw new OperatorError(
      `${notFound}; run this command at the cabinet, with the same --socket or --latch as the driver`,
    );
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

const requestClear = async (
  driver: DriverLink,
  intersection: string,
  keyring?: Keyring,
): Promise<ClearResult> => {
  const request = { type: 'lamps.clear', intersection } as const;
  const grant = keyring?.holder && keyring.grant;
  const common = { intersection, isRunning: true };
  try {
    await driver.join();
    let line = await driver.request(request);
    if (line.type === 'lamps.prove') {
      if (!keyring?.isOperator)
        throw new OperatorError(`${OPERATOR_KEY_NEEDED}: pass it with --key-file`);
      const proof = keyring.signText(formatClearChallenge(intersection, line.nonce));
      line = await driver.request({ ...request, proof, ...(grant && { grant }) });
    }
    if (line.type !== 'lamps.cleared')
      throw new OperatorError(
        line.type === 'lamps.refused' ? line.reason : `unexpected ${line.type}`,
      );
    const { reason = null, refused } = line;
    const isCleared = reason !== null && refused === undefined;
    return { ...common, reason, isCleared, ...(refused !== undefined && { refused }) };
  } catch (error) {
    if (!(error instanceof OperatorError)) throw error;
    return { ...common, reason: null, isCleared: false, refused: error.message };
  } finally {
    driver.close();
  }
};
