/**
 * Connections between the processes of one host, on every operating system.
 *
 * Linux and macOS use Unix sockets, which file permissions protect. On Windows, Node.js offers only
 * named pipes, and cannot set their access lists. A lamp driver there serves only clients whose
 * first line is its secret, which it stores in the user's profile. Each start has a new secret:
 * anyone may create a pipe under the name of a stopped driver, and would receive the old one.
 */
import { createHash, randomBytes, timingSafeEqual } from 'node:crypto';
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect, Socket } from 'node:net';
import { homedir } from 'node:os';
import { basename, dirname, join, resolve } from 'node:path';
import { checkRuntimeFolder, locateRuntimeFolder, makePrivateFolder } from './private-folder.ts';

const PIPE_NAME = /^[\\/]{2}[.?][\\/]pipe[\\/]/i;
const SECRET_BYTES = 32;

/**
 * The address at which a lamp driver listens: a Unix socket path, or a TCP host and port on
 * loopback. On Windows, a path stands for a named pipe.
 */
export type SocketAddress =
  { readonly path: string } | { readonly host: string; readonly port: number };

/** False on Windows, where a named pipe has no file and disappears with its process. */
export const hasSocketFiles = (): boolean => process.platform !== 'win32';

const sha256 = (text: string): Buffer => createHash('sha256').update(text).digest();
const hashName = (name: string): string => sha256(name.toLowerCase()).toString('hex', 0, 16);

/** Returns the name under which `node:net` reaches a socket path. */
export const toEndpoint = (path: string): string =>
  hasSocketFiles() || PIPE_NAME.test(path)
    ? path
    : `\\\\.\\pipe\\greenwave-${hashName(resolve(path))}`;

export const toNetAddress = (address: SocketAddress): SocketAddress =>
  'path' in address ? { path: toEndpoint(address.path) } : address;

const secretFolder = (): string => join(homedir(), 'AppData', 'Local', 'greenwave', 'secrets');

/** Lists the named pipes for which this user has a secret. Throws if there has never been one. */
export const listSecretPipes = (): string[] =>
  readdirSync(secretFolder()).map((file) => `\\\\.\\pipe\\${decodeURIComponent(file)}`);

const secretFileOf = (address: SocketAddress): string => {
  const name =
    'path' in address ? toEndpoint(address.path).replace(PIPE_NAME, '') : `port-${address.port}`;
  return join(secretFolder(), encodeURIComponent(name));
};

/** Returns the error for a default socket at which another user could be listening. */
const findUntrustedError = (path: string): Error | undefined => {
  const folder = dirname(path);
  if (!hasSocketFiles() || basename(folder) !== basename(locateRuntimeFolder())) return undefined;
  const createError = (code: string | undefined, message = `connect ${code} ${path}`) =>
    Object.assign(new Error(message), { code });
  try {
    const problem = checkRuntimeFolder(folder);
    return problem === undefined ? undefined : createError('ECONNREFUSED', problem);
  } catch (error) {
    // Another user could create a missing directory between this check and the connection.
    return createError((error as NodeJS.ErrnoException).code);
  }
};

/**
 * Connects to a process on this host, and presents its secret if it has one. The connection to a
 * default socket fails unless its directory is this user's own.
 */
export const connectLocal = (address: SocketAddress): Socket => {
  const error = 'path' in address && findUntrustedError(address.path);
  if (error) return new Socket().destroy(error);
  const socket = connect(toNetAddress(address));
  if (hasSocketFiles()) return socket;
  try {
    socket.write(`${readFileSync(secretFileOf(address), 'utf8')}\n`);
  } catch {
    // Either the server needs no secret, or it refuses this client and gives the reason.
  }
  return socket;
};

export interface SocketSecret {
  matches(line: string): boolean;
  /** Call before the server stops listening, so that the secret of a successor is not deleted. */
  remove(): void;
}

/**
 * Stores a new secret for a server that has just started to listen at `address`. Returns undefined
 * on systems that need none.
 */
export const issueSecret = (address: SocketAddress): SocketSecret | undefined => {
  if (hasSocketFiles()) return undefined;
  const file = secretFileOf(address);
  const secret = randomBytes(SECRET_BYTES).toString('hex');
  makePrivateFolder(dirname(file));
  writeFileSync(file, secret);
  return {
    matches: (line) => timingSafeEqual(sha256(line.trim()), sha256(secret)),
    remove: () => {
      try {
        rmSync(file);
      } catch {
        // No server accepts this secret again.
      }
    },
  };
};
