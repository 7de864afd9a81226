/** Finds SUMO's programs on this host, and says how to install them. */
import { execFile } from 'node:child_process';
import { accessSync, constants, statSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import { SumoError } from './error.ts';

/** Without a window, with one, and the tools that make networks. */
export type SumoProgram = 'sumo' | 'sumo-gui' | 'netconvert' | 'netgenerate';

export type Environment = Readonly<Record<string, string | undefined>>;

/** On Debian and Ubuntu. */
const INSTALL = 'apt-get install sumo';

/**
 * The path of a program: in SUMO_HOME if it is there, else the first on PATH. Throws a `SumoError`
 * that says how to install it, or that it has no display.
 */
export const findSumo = (program: SumoProgram, environment: Environment): string => {
  const { SUMO_HOME, PATH, DISPLAY } = environment;
  const homes = SUMO_HOME ? [join(SUMO_HOME, 'bin')] : [];
  const folders = [...homes, ...(PATH ?? '').split(delimiter).filter(Boolean)];
  const found = folders.map((folder) => join(folder, program)).find(isProgram);
  if (found !== undefined) {
    if (program !== 'sumo-gui' || process.platform !== 'linux' || DISPLAY) return found;
    throw new SumoError('sumo-gui needs an X display, and DISPLAY names none; leave out --gui');
  }
  throw new SumoError(
    `${program} was not found on PATH${SUMO_HOME ? ` nor in SUMO_HOME (${SUMO_HOME})` : ''}; ` +
      `install Eclipse SUMO: ${INSTALL}`,
  );
};

/** Whether a program is installed. */
export const hasSumo = (program: SumoProgram, environment: Environment): boolean => {
  try {
    return findSumo(program, environment) !== '';
  } catch {
    return false;
  }
};

/** The version of the installed SUMO, such as 1.15.0. */
const installedVersion = async (environment: Environment): Promise<string | undefined> => {
  const { stdout } = await promisify(execFile)(findSumo('sumo', environment), ['--version']);
  return / Version v?(\d+(?:\.\d+)*)/.exec(stdout)?.[1];
};

/** Says so if a network is newer than the installed SUMO, which may then fail on it. */
export const newerThanSumo = async (
  version: string | undefined,
  environment: Environment,
): Promise<string | undefined> => {
  const installed = await installedVersion(environment).catch(() => undefined);
  if (version === undefined || installed === undefined) return undefined;
  const isNewer = version.localeCompare(installed, 'en', { numeric: true }) > 0;
  return isNewer
    ? `the network is of SUMO ${version}, and SUMO ${installed} is installed; install a newer one`
    : undefined;
};

/** Says what helps if SUMO did not know an option of the scenario. */
export const unknownToSumo = async (
  error: string,
  environment: Environment,
): Promise<string | undefined> => {
  if (!error.includes('No option with the name')) return undefined;
  const installed = await installedVersion(environment).catch(() => 'another version');
  return `SUMO ${installed} is installed; remove the option, or install the SUMO that has it`;
};

const isProgram = (path: string): boolean => {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile();
  } catch {
    return false;
  }
};
