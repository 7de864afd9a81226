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
import { connect, type Server } from 'node:net';
import { dirname } from 'node:path';
import { lineOf, readLineFromDriver } from '../protocol/cabinet/lamp-driver-lines.ts';
import { CabinetError, type Door, isAnswered, takenError } from './address.ts';
import { hearLines } from './lines.ts';

/** Default interval between checks that the socket file still exists. */
const LOOK_MS = 2_000;
/** Timeout for a driver's reply to a `lamps.process` query. */
const ANSWER_MS_MAX = 1_000;
/** Poll interval and timeout with which a starting driver waits for the previous driver to exit. */
const ENDING_LOOK_MS = 250;
const ENDING_MS_MAX = 60_000;

export interface KeptSocketOptions {
  readonly server: Server;
  readonly door: Door;
  /** The name of what the server provides, such as intersection ids, for use in messages. */
  readonly served: string;
  /** Called with warnings for the operator. */
  readonly report: (message: string) => void;
  /** Interval between checks that the socket file still exists, in milliseconds. */
  readonly lookMs?: number;
}

/**
 * Listens for local connections and recreates its socket file if it is deleted. `open` throws a
 * `CabinetError` if another process is listening at the address.
 */
export class KeptSocket {
  readonly #options: KeptSocketOptions;
  /**
   * The stats of the socket file that this server created, read shortly after creation. `gone` if
   * the file had already been deleted by then.
   */
  #own: BigIntStats | 'gone' | undefined;
  /** The last reported error, so that a persistent error is reported only once. */
  #told: string | undefined;
  #timer: NodeJS.Timeout | undefined;
  #isClosed = false;

  static async open(options: KeptSocketOptions): Promise<KeptSocket> {
    const { door, server, served } = options;
    const kept = new KeptSocket(options);
    // An error on a single connection must not crash the process.
    server.on('error', () => {});
    if ('path' in door) {
      await removeStaleSocket(door.path, served);
      await kept.#listen();
      kept.#arm();
    } else {
      if (!/^(127(\.\d+){3}|::1|localhost)$/.test(door.host)) {
        throw new CabinetError(`${door.host}: a lamp driver can only listen on a loopback address`);
      }
      await kept.#listen();
    }
    return kept;
  }

  private constructor(options: KeptSocketOptions) {
    this.#options = options;
  }

  /** Stops listening immediately. Resolves when all connections have closed. */
  close(): Promise<void> {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    const { server, door } = this.#options;
    const found = 'path' in door && lstatSync(door.path, { bigint: true, throwIfNoEntry: false });
    if (found && !this.#isOwn(found)) {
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
    const { server, door, served } = this.#options;
    this.#own = undefined;
    server.listen(door);
    try {
      await once(server, 'listening');
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      if (code !== 'EADDRINUSE') throw new CabinetError(message);
      throw takenError(served, 'path' in door ? door.path : `port ${door.port}`, undefined);
    }
    // Not awaited, so that the caller can finish its setup before the first connection event is
    // handled.
    void this.#find().then((found) => {
      this.#own = found ?? 'gone';
    });
  }

  #arm(): void {
    const { lookMs = LOOK_MS } = this.#options;
    if (!this.#isClosed) this.#timer = setTimeout(() => void this.#look(), lookMs).unref();
  }

  async #look(): Promise<void> {
    const found = await this.#find();
    try {
      if (!this.#isClosed && !(found && this.#isOwn(found))) await this.#listenAgain();
      this.#told = undefined;
    } catch (error) {
      this.#tell(`the socket no longer accepts connections: ${(error as Error).message}`);
    }
    this.#arm();
  }

  async #listenAgain(): Promise<void> {
    const { server, door, served, report } = this.#options;
    if (!('path' in door)) return;
    await makeFolder(dirname(door.path));
    await removeStaleSocket(door.path, served);
    if (this.#isClosed) return;
    // This only stops listening. Existing connections stay open.
    server.close();
    await this.#listen();
    report(
      `the socket ${door.path} was deleted and has been recreated; exclude its directory from cleanup`,
    );
  }

  #tell(message: string): void {
    if (message === this.#told) return;
    this.#told = message;
    this.#options.report(message);
  }

  async #find(): Promise<BigIntStats | undefined> {
    const { door } = this.#options;
    return 'path' in door ? lstat(door.path, { bigint: true }).catch(() => undefined) : undefined;
  }

  #isOwn({ dev, ino }: BigIntStats): boolean {
    if (this.#own === 'gone') return false;
    return !this.#own || (dev === this.#own.dev && ino === this.#own.ino);
  }
}

/**
 * Recreates the socket directory and verifies its owner. Another user could have created the
 * deleted directory and could then replace the socket.
 */
const makeFolder = async (folder: string): Promise<void> => {
  await mkdir(folder, { recursive: true, mode: 0o700 });
  const { uid } = await lstat(folder);
  if (process.getuid && uid !== process.getuid() && uid !== 0) {
    throw new CabinetError(`${folder} belongs to another user`);
  }
};

/**
 * Removes a stale socket that a dead process left at `path`. Throws if a process is still listening
 * on it.
 */
const removeStaleSocket = async (path: string, served: string): Promise<void> => {
  const found = await lstat(path).catch(() => undefined);
  if (!found) return;
  if (!found.isSocket()) throw new CabinetError(`${path} exists but is not a socket`);
  if (await isAnswered(path)) throw takenError(served, path, (await processAt(path))?.pid);
  // Another driver may have replaced the socket since the check, so move it aside and probe it
  // again before deleting it.
  const aside = `${path}.${process.pid}`;
  await rename(path, aside);
  if (await isAnswered(aside)) {
    await rename(aside, path);
    throw takenError(served, path, (await processAt(path))?.pid);
  }
  await unlink(aside);
};

/**
 * Waits while the lamp driver at `path` shuts down and ends its greens. A driver shuts down when it
 * is asked to stop, or after the node that started it has exited.
 */
export const waitForEnding = async (
  path: string,
  served: string,
  report: (message: string) => void,
): Promise<void> => {
  const untilMs = performance.now() + ENDING_MS_MAX;
  let hasReported = false;
  while (performance.now() < untilMs) {
    const driver = await processAt(path);
    if (!driver?.isEnding) return;
    if (!hasReported) {
      report(
        `waiting for the previous lamp driver of ${served} (process ${driver.pid}) to show red`,
      );
    }
    hasReported = true;
    await new Promise((resolve) => setTimeout(resolve, ENDING_LOOK_MS));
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
export const processAt = (path: string): Promise<DriverProcess | undefined> =>
  new Promise((resolve) => {
    const socket = connect({ path });
    const end = (found?: DriverProcess) => {
      socket.destroy();
      resolve(found);
    };
    socket.setTimeout(ANSWER_MS_MAX, () => end());
    socket.on('error', () => end());
    socket.on('close', () => end());
    hearLines(socket, (text) => {
      const line = readLineFromDriver(text);
      end(line?.type === 'lamps.process' ? line : undefined);
    });
    socket.write(lineOf({ type: 'lamps.process' }));
  });
