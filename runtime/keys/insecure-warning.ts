/** The warning for commands that use a shared network without authentication. */

import { styleText } from 'node:util';
import { printError } from '../io/live-output.ts';
import { INSECURE_WARNING, isInsecure, type KeyOptions } from './keyring.ts';

/** Prints a warning on standard error if unauthenticated hosts could join the district. */
export const warnIfInsecure = (address: string, options: KeyOptions): void => {
  if (isInsecure(address, options)) printError(styleText('yellow', INSECURE_WARNING));
};
