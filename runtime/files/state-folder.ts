/**
 * Returns the default directory for a district's latch files, which record that an intersection is
 * locked in flashing mode. The lamp driver and operator commands derive the same path, and the
 * directory survives a reboot. Districts with different discovery addresses get different
 * directories.
 */
import { homedir } from 'node:os';
import { join } from 'node:path';
import { digestOf } from '../../protocol/digest.ts';
import type { District } from '../../protocol/district/resolved-district.ts';

export const stateFolder = (): string => {
  const { XDG_STATE_HOME: state } = process.env;
  const home = state !== undefined && state !== '' ? state : join(homedir(), '.local', 'state');
  return join(home, 'greenwave');
};

export const latchFolder = ({ name, discovery }: District): string =>
  join(stateFolder(), digestOf([name, discovery.address, discovery.port]));
