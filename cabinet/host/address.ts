/**
 * Default socket addresses of the lamp drivers on this host. A node and its driver derive the same
 * Unix socket path from the district name, the discovery address and the intersection id, so
 * neither needs configuration: a restarted node finds its driver, and a second driver for the same
 * intersection refuses to start. Ports are not configured in the district file, because that file
 * describes streets, not hosts.
 */
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import {
  connectLocal,
  hasSocketFiles,
  type SocketAddress,
  toEndpoint,
} from '../../platform/local-socket.ts';
import { createRuntimeFolder, locateRuntimeFolder } from '../../platform/private-folder.ts';
import type { Discovery } from '../../protocol/cluster/timing.ts';
import { digestOf } from '../../protocol/digest.ts';

/**
 * Maximum length of a socket path in bytes, without the terminating NUL of `sockaddr_un`: on every
 * platform, and on this one.
 */
const PORTABLE_PATH_BYTES_MAX = 103;
const SOCKET_PATH_BYTES_MAX = process.platform === 'linux' ? 107 : PORTABLE_PATH_BYTES_MAX;
/** Timeout for the connection attempt that checks whether a lamp driver is listening. */
const CONNECT_TIMEOUT_MS = 2_000;

/**
 * Thrown when a lamp driver cannot start for a reason that an operator can fix, such as a missing
 * bulb file or a socket that is already in use.
 */
export class CabinetError extends Error {
  override readonly name = 'CabinetError';
}

/** Returns an error message if `path` is too long for a Unix socket. */
export const validateSocketPath = (path: string): string | undefined => {
  const bytes = Buffer.byteLength(path);
  return bytes <= SOCKET_PATH_BYTES_MAX || !hasSocketFiles()
    ? undefined
    : `the socket path is too long (${bytes} bytes, but the limit is ${SOCKET_PATH_BYTES_MAX}); ` +
        'choose a shorter one, such as /run/greenwave/x1.sock';
};

/** Throws a `CabinetError` if the address is a path that is too long for a Unix socket. */
export const assertSocketAddress = (address: SocketAddress): void => {
  if (!('path' in address)) return;
  const problem = validateSocketPath(address.path);
  if (problem !== undefined) throw new CabinetError(`${address.path}: ${problem}`);
};

interface DistrictIdentity {
  readonly name: string;
  readonly discovery: Discovery;
}

/**
 * Creates the error for a lamp driver that finds another driver already running. `pid` is undefined
 * if the operating system does not reveal it, for example for a process in another container.
 */
export const createInUseError = (
  served: string,
  at: string,
  pid: number | undefined,
): CabinetError => {
  const location = pid === undefined ? at : `process ${pid}, ${at}`;
  const kill = process.platform === 'win32' ? 'taskkill /f /pid' : 'kill';
  const remedy = pid === undefined ? '' : `, for example with: ${kill} ${pid}`;
  return new CabinetError(
    `another lamp driver serves ${served} (${location}). Stop one of the two${remedy}`,
  );
};

/**
 * Returns the default Unix socket path of an intersection's lamp driver.
 *
 * @param district - The district. Only its name and discovery address are used.
 * @param intersection - The intersection id.
 * @returns A path in a per-user subdirectory of the temporary directory, or on Windows a named pipe.
 */
export const cabinetSocket = (district: DistrictIdentity, intersection: string): string =>
  deriveSocketPath(district, [intersection]);

/**
 * Returns the default Unix socket path to which an intersection's sensors send their readings.
 *
 * @param district - The district. Only its name and discovery address are used.
 * @param intersection - The intersection id.
 * @returns A path in a per-user subdirectory of the temporary directory, or on Windows a named pipe.
 */
export const sensorSocket = (district: DistrictIdentity, intersection: string): string =>
  deriveSocketPath(district, [intersection, 'sensors']);

/** Returns the Unix socket path at which a node serves its status to `greenwave metrics`. */
export const statusSocket = (district: DistrictIdentity, node: string): string =>
  deriveSocketPath(district, [node, 'node', 'status']);

/** Returns the Unix socket path at which a node serves its forecast to `greenwave spat`. */
export const forecastSocket = (district: DistrictIdentity, node: string): string =>
  deriveSocketPath(district, [node, 'node', 'forecast']);

/** Returns the Unix socket path at which a node serves its start-up status to `greenwave clear`. */
export const startupSocket = (district: DistrictIdentity, node: string): string =>
  deriveSocketPath(district, [node, 'node', 'startup']);

const deriveSocketPath = (
  { name, discovery }: DistrictIdentity,
  parts: readonly string[],
): string => {
  const { address, port } = discovery;
  const digest = digestOf([name, address, port, ...parts]);
  if (!hasSocketFiles()) return toEndpoint(join(homedir(), digest));
  const file = `${digest}.sock`;
  const path = join(locateRuntimeFolder(), file);
  return Buffer.byteLength(path) <= PORTABLE_PATH_BYTES_MAX
    ? path
    : join(locateRuntimeFolder('/tmp'), file);
};

/** Creates the directory of a default socket. Throws unless only the current user can access it. */
export const createSocketDirectory = (path: string): void => {
  if (!hasSocketFiles()) return;
  const problem = createRuntimeFolder(dirname(path));
  if (problem !== undefined) throw new CabinetError(problem);
};

/** Resolves to true if a process is listening on the Unix socket at `path`. */
export const isListening = (path: string): Promise<boolean> =>
  new Promise((resolve) => {
    const socket = connectLocal({ path });
    // A connection timeout means that the driver is busy or paused, so the driver is still
    // considered running.
    socket.setTimeout(CONNECT_TIMEOUT_MS, () => finish(true));
    const finish = (isAlive: boolean) => {
      socket.destroy();
      resolve(isAlive);
    };
    socket.once('connect', () => finish(true));
    socket.once('error', ({ code }: NodeJS.ErrnoException) =>
      finish(code !== 'ECONNREFUSED' && code !== 'ENOENT'),
    );
  });
