/** Locates SUMO's executables on this host, and provides installation and version hints. */

import { execFile } from 'node:child_process';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { promisify } from 'node:util';
import { findExecutable } from '../../../runtime/files/executables.ts';
import { quotePath } from '../../import/map-format.ts';
import { SumoError } from './error.ts';
import { isPlainPath } from './folder-links.ts';

/** The command-line simulator, the GUI simulator, and the tools that build networks. */
export type SumoExecutable = 'sumo' | 'sumo-gui' | 'netconvert' | 'netgenerate';

export type Environment = Readonly<Record<string, string | undefined>>;

const describeInstallation = (): string =>
  process.platform === 'linux'
    ? 'apt-get install sumo'
    : 'run the installer from https://sumo.dlr.de/docs/Downloads.php, and set SUMO_HOME';

/**
 * Returns the path of a SUMO executable, searching `SUMO_HOME` and then `PATH`. Throws `SumoError`
 * if it is not installed, or if `sumo-gui` has no display.
 */
export const findSumo = (program: SumoExecutable, environment: Environment): string => {
  // A copy of the environment has the spelling that Windows uses.
  const { SUMO_HOME, Path, PATH = Path, DISPLAY } = environment;
  const found = findExecutable(program, SUMO_HOME && join(SUMO_HOME, 'bin'), PATH);
  if (found !== undefined) {
    if (program !== 'sumo-gui' || process.platform !== 'linux' || DISPLAY) return found;
    throw new SumoError('sumo-gui needs an X display, but DISPLAY is not set; omit --gui');
  }
  throw new SumoError(
    `${program} was not found on PATH${SUMO_HOME ? ` or in SUMO_HOME (${SUMO_HOME})` : ''}; ` +
      `install Eclipse SUMO: ${describeInstallation()}`,
  );
};

/** True if a SUMO executable is installed and can run. */
export const hasSumo = (program: SumoExecutable, environment: Environment): boolean => {
  try {
    return findSumo(program, environment) !== '';
  } catch {
    return false;
  }
};

/** Returns the version of the installed SUMO, such as 1.15.0. */
export const readInstalledVersion = async (
  environment: Environment,
): Promise<string | undefined> => {
  const { stdout } = await promisify(execFile)(findSumo('sumo', environment), ['--version']);
  return / (?:Version|sumo) v?(\d+(?:\.\d+)*)/.exec(stdout)?.[1];
};

/** The path of a scenario's network, and the version that the network states. */
interface NetworkSource {
  readonly network: string;
  readonly roads: { readonly version?: string | undefined };
}

/** Returns the error for a scenario on which SUMO failed, with every remedy that may apply. */
export const explainFailure = async (
  message: string,
  scenario: NetworkSource,
  environment: Environment,
): Promise<SumoError> => {
  const hints = [
    await explainUnknownOption(message, environment),
    await explainNewerNetwork(scenario, environment),
  ];
  return new SumoError([message, ...hints].filter(Boolean).join('\n'));
};

/** Returns a hint if the network is newer than the installed SUMO, and SUMO cannot load it. */
export const explainNewerNetwork = async (
  { network, roads: { version } }: NetworkSource,
  environment: Environment,
): Promise<string | undefined> => {
  const installed = await readInstalledVersion(environment).catch(() => undefined);
  if (version === undefined || installed === undefined) return undefined;
  const isNewer = version.localeCompare(installed, 'en', { numeric: true }) > 0;
  if (!isNewer || (await canLoad(network, environment))) return undefined;
  const converted = `converted-${basename(network)}`;
  return (
    `the network was built for SUMO ${version}, but SUMO ${installed} is installed; upgrade SUMO, ` +
    `or run this command and name ${converted} in the scenario's net-file:\n` +
    `  ${formatConversion(network, converted)}`
  );
};

/** Loads the network alone, because SUMO's errors do not always name their file. */
const canLoad = (network: string, environment: Environment): Promise<boolean> =>
  promisify(execFile)(
    resolve(findSumo('sumo', environment)),
    ['-n', basename(network), '--end', '0', '--no-warnings', '--xml-validation', 'never'],
    { cwd: dirname(network) },
  ).then(
    () => true,
    () => false,
  );

/** `--ignore-errors` makes netconvert drop the vehicle classes that it does not know. */
const formatConversion = (network: string, converted: string): string => {
  const format = (folder: string) =>
    `netconvert -s ${quotePath(join(folder, basename(network)))} ` +
    `-o ${quotePath(join(folder, converted))} --ignore-errors --xml-validation never`;
  const folder = relative('', dirname(network));
  return isPlainPath(folder) ? format(folder) : `(cd ${quotePath(folder)} && ${format('')})`;
};

/** Returns a hint if SUMO's error message reports an unknown option in the scenario. */
export const explainUnknownOption = async (
  error: string,
  environment: Environment,
): Promise<string | undefined> => {
  if (!error.includes('No option with the name')) return undefined;
  const installed = await readInstalledVersion(environment).catch(() => '(unknown version)');
  return `SUMO ${installed} is installed; remove the option, or install a version that supports it`;
};
