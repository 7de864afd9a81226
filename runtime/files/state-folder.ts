/** The directory in which Greenwave keeps the state of one user of a host. */

import { homedir } from 'node:os';
import { join } from 'node:path';
import { makePrivateFolder } from '../../platform/private-folder.ts';
import { checkWritableFolder, formatWriteError } from './system-errors.ts';

export const stateFolder = (): string => {
  const { XDG_STATE_HOME: state } = process.env;
  const home = state !== undefined && state !== '' ? state : join(homedir(), '.local', 'state');
  return join(home, 'greenwave');
};

/** Makes a private directory for state. Returns an error message if it cannot be written. */
export const prepareStateFolder = (folder: string): string | undefined => {
  try {
    makePrivateFolder(folder);
  } catch (error) {
    return formatWriteError(folder, error);
  }
  return checkWritableFolder(folder);
};
