/** picocolors assumes that all output on Windows goes to a terminal. This module corrects that. */
import { isatty } from 'node:tty';

/** Must be called before picocolors is loaded, because it reads the environment only once. */
export const disableColoursWithoutTerminal = (): void => {
  if (process.platform === 'win32' && !isatty(1) && !process.env['FORCE_COLOR'])
    process.env['NO_COLOR'] = '1';
};
