/**
 * Keeps a server reachable at its Unix socket. Tools that clean `/tmp` also delete sockets, and the
 * server is not notified: existing connections survive, but no new client can connect. This module
 * therefore polls for the socket file and recreates it if it is missing.
 *
 * All file operations are asynchronous while lamps are being driven, because a lamp driver must
 * never block on disk I/O.
 */
import { once } from 'node:events';
import { type BigIntStats, lstatSync } from 'node:fs';
import { lstat, mkdir, rename, unlink } from 'node:fs/promises';
import type { Server } from 'node:net';
import { dirname } from 'node:path';
import {
  connectLocal,
  hasSocketFiles,
  type SocketAddress,
  toNetAddress,
} from '../../platform/local-socket.ts';
import { PRIVATE_FOLDER_MODE } from '../../platform/private-folder.ts';
import {
  parseLineFromDriver,
  serialiseLampLine,
} from '../../protocol/cabinet/lamp-driver-lines.ts';
import {
  assertSocketAddress,
  CabinetError,
  createInUseError,
  isListening,
  validateSocketPath,
} from './address.ts';
import { readSocketLines } from './lines.ts';

/** Default interval between checks that the socket file still exists. */
const POLL_INTERVAL_MS = 2_000;
/** Timeout for a driver's reply to a `lamps.process` query. */
const REPLY_TIMEOUT_MS = 1_000;
/**
 * The polling interval and the timeout that a new lamp driver uses while waiting for the previous
 * driver to exit.
 */
const SHUTDOWN_POLL_INTERVAL_MS = 250;
const SHUTDOWN_TIMEOUT_MS = 60_000;

export interface MonitoredSocketOptions {
  readonly server: Server;
  readonly address: SocketAddress;
  /** A label for the server in error messages, such as the ids of its intersections. */
  readonly served: string;
  /** Called with warnings for the operator. */
  readonly report: (message: string) => void;
  /** Interval between checks that the socket file still exists, in milliseconds. */
  readonly pollIntervalMs?: number;
}

/**
 * Listens for local connections and recreates its socket file if it is deleted. `open` throws a
 * `CabinetError` if another process is listening at the address.
 */
export class MonitoredSocket {
  readonly #options: MonitoredSocketOptions;
  /**
   * The `stat` result for this server's socket file, taken shortly after the file was created, or
   * `gone` if the file had already been deleted.
   */
  #ownStats: BigIntStats | 'gone' | undefined;
  /** The last reported error, so that a persistent error is reported only once. */
  #lastError: string | undefined;
  #timer: NodeJS.Timeout | undefined;
  #isClosed = false;

  static async open(options: MonitoredSocketOptions): Promise<MonitoredSocket> {
    const { address, server, served } = options;
    const monitored = new MonitoredSocket(options);
    // An error on a single connection must not crash the process.
    server.on('error', () => {});
    assertSocketAddress(address);
    if ('host' in address && !/^(127(\.\d+){3}|::1|localhost)$/.test(address.host)) {
      throw new CabinetError(
        `${address.host}: a lamp driver can only listen on a loopback address`,
      );
    }
    if (isSocketFile(address)) await removeStaleSocket(address.path, served);
    else if ('path' in address) await assertNotInUse(address.path, served);
    await monitored.#listen();
    if (isSocketFile(address)) monitored.#schedulePoll();
    return monitored;
  }

  private constructor(options: MonitoredSocketOptions) {
    this.#options = options;
  }

  /** Stops listening immediately. Resolves when all connections have closed. */
  close(): Promise<void> {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    const { server, address } = this.#options;
    const stats =
      isSocketFile(address) && lstatSync(address.path, { bigint: true, throwIfNoEntry: false });
    if (stats && !this.#isOwn(stats)) {
      // Do not close the server: that would unlink the path, which now belongs to another server's
      // socket.
      server.unref();
      return Promise.resolve();
    }
    return new Promise((resolve) => {
      server.close(() => resolve());
    });
  }

  async #listen(): Promise<void> {
    const { server, address, served } = this.#options;
    this.#ownStats = undefined;
    server.listen(toNetAddress(address));
    try {
      await once(server, 'listening');
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      if (code !== 'EADDRINUSE') throw new CabinetError(message);
      throw createInUseError(
        served,
        'path' in address ? address.path : `port ${address.port}`,
        undefined,
      );
    }
    // The `stat` call is not awaited, so that the caller can finish its setup before the first
    // connection event is handled.
    void this.#statSocket().then((stats) => {
      this.#ownStats = stats ?? 'gone';
    });
  }

  #schedulePoll(): void {
    const { pollIntervalMs = POLL_INTERVAL_MS } = this.#options;
    if (!this.#isClosed) this.#timer = setTimeout(() => void this.#poll(), pollIntervalMs).unref();
  }

  async #poll(): Promise<void> {
    const stats = await this.#statSocket();
    try {
      if (!this.#isClosed && !(stats && this.#isOwn(stats))) await this.#recreateSocket();
      this.#lastError = undefined;
    } catch (error) {
      this.#reportOnce(`the socket no longer accepts connections: ${(error as Error).message}`);
    }
    this.#schedulePoll();
  }

  async #recreateSocket(): Promise<void> {
    const { server, address, served, report } = this.#options;
    if (!('path' in address)) return;
    await ensureSocketDirectory(dirname(address.path));
    await removeStaleSocket(address.path, served);
    if (this.#isClosed) return;
    // Closing the server only stops it from listening. Existing connections stay open.
    server.close();
    await this.#listen();
    report(
      `the socket ${address.path} was deleted and has been recreated; exclude its directory from cleanup`,
    );
  }

  #reportOnce(message: string): void {
    if (message === this.#lastError) return;
    this.#lastError = message;
    this.#options.report(message);
  }

  async #statSocket(): Promise<BigIntStats | undefined> {
    const { address } = this.#options;
    return isSocketFile(address)
      ? lstat(address.path, { bigint: true }).catch(() => undefined)
      : undefined;
  }

  #isOwn({ dev, ino }: BigIntStats): boolean {
    if (this.#ownStats === 'gone') return false;
    return !this.#ownStats || (dev === this.#ownStats.dev && ino === this.#ownStats.ino);
  }
}

const isSocketFile = (address: SocketAddress): address is { path: string } =>
  'path' in address && hasSocketFiles();

/**
 * Recreates the socket directory and verifies its owner. After the directory was deleted, another
 * user could have recreated it, and would then be able to replace the socket.
 */
const ensureSocketDirectory = async (folder: string): Promise<void> => {
  await mkdir(folder, { recursive: true, mode: PRIVATE_FOLDER_MODE });
  const { uid } = await lstat(folder);
  if (process.getuid && uid !== process.getuid() && uid !== 0) {
    throw new CabinetError(`${folder} belongs to another user`);
  }
};

const assertNotInUse = async (path: string, served: string): Promise<void> => {
  if (await isListening(path))
    throw createInUseError(served, path, (await queryDriverProcess(path))?.pid);
};

/**
 * Removes a stale socket that a dead process left at `path`. Throws if a process is still listening
 * on it.
 */
const removeStaleSocket = async (path: string, served: string): Promise<void> => {
  const stats = await lstat(path).catch(() => undefined);
  if (!stats) return;
  if (!stats.isSocket()) throw new CabinetError(`${path} exists but is not a socket`);
  await assertNotInUse(path, served);
  // Another driver may have replaced the socket file since it was probed, so rename the file and
  // probe it again before deleting it.
  const movedPath = `${path}.${process.pid}`;
  // A socket cannot be probed under a name that is too long.
  if (validateSocketPath(movedPath) !== undefined) return unlink(path);
  await rename(path, movedPath);
  if (await isListening(movedPath)) {
    await rename(movedPath, path);
    throw createInUseError(served, path, (await queryDriverProcess(path))?.pid);
  }
  await unlink(movedPath);
};

/**
 * Waits until the lamp driver at `path` has ended its greens and shut down. A driver shuts down on
 * request, or after the node that started it has exited.
 */
export const waitForPreviousDriver = async (
  path: string,
  served: string,
  report: (message: string) => void,
): Promise<void> => {
  const untilMs = performance.now() + SHUTDOWN_TIMEOUT_MS;
  let hasReported = false;
  while (performance.now() < untilMs) {
    const driver = await queryDriverProcess(path);
    if (!driver?.isEnding) return;
    if (!hasReported) {
      report(
        `waiting for the previous lamp driver of ${served} (process ${driver.pid}) to show red`,
      );
    }
    hasReported = true;
    await new Promise((resolve) => setTimeout(resolve, SHUTDOWN_POLL_INTERVAL_MS));
  }
};

interface DriverProcess {
  readonly pid: number;
  readonly isEnding: boolean;
}

/**
 * Queries the process id and shutdown state of the lamp driver at a Unix socket. Resolves to
 * undefined if no driver replies.
 */
export const queryDriverProcess = (path: string): Promise<DriverProcess | undefined> =>
  new Promise((resolve) => {
    const socket = connectLocal({ path });
    const finish = (driver?: DriverProcess) => {
      socket.destroy();
      resolve(driver);
    };
    socket.setTimeout(REPLY_TIMEOUT_MS, () => finish());
    socket.on('error', () => finish());
    socket.on('close', () => finish());
    readSocketLines(socket, (text) => {
      const line = parseLineFromDriver(text);
      finish(line?.type === 'lamps.process' ? line : undefined);
    });
    socket.write(serialiseLampLine({ type: 'lamps.process' }));
  });
