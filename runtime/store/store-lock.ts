/**
 * Excludes every other process from a store, without changing it. The operating system releases
 * both of these locks when the process dies:
 *
 * - **LevelDB's lock** on the file `LOCK` is the one that other LevelDB programs and containers
 *   respect. Node.js has no file locks, so an empty database takes it, through a symbolic link. It
 *   cannot be taken on a read-only disk, and it lapses while it passes to the store's own database.
 * - **A listening socket**, which is named after the directory's inode, covers those two cases. It
 *   needs no disk. macOS has no such sockets, so there the name only excludes this process.
 *
 * The socket excludes only the processes in the same network namespace.
 * A process that lacks LevelDB's lock may read the store, but must not change it.
 */
import type { Dir } from 'node:fs';
import { open, opendir, stat, symlink } from 'node:fs/promises';
import { createServer } from 'node:net';
import { join, resolve } from 'node:path';
import { changeOwner, findOtherOwner } from '../../platform/file-owner.ts';
import { loadLevel } from './level-module.ts';
import { removeScratchFolders, type ScratchOwner, withScratchFolder } from './scratch-folder.ts';
import { isLocked, StoreInUseError } from './store-errors.ts';

type Release = () => Promise<void>;

const SOCKET_PREFIXES: Partial<Record<NodeJS.Platform, string>> = {
  linux: '\0',
  win32: '\\\\.\\pipe\\',
};

/** The keys of the directories that this process has locked. */
const locked = new Set<string>();

/** Resolves to undefined if the name is taken. */
const listen = (name: string) =>
  new Promise<Release | undefined>((resolve, reject) => {
    const prefix = SOCKET_PREFIXES[process.platform];
    if (prefix === undefined) return resolve(async () => {});
    const server = createServer((socket) => socket.destroy()).unref();
    server.on('error', (error: NodeJS.ErrnoException) =>
      error.code === 'EADDRINUSE' ? resolve(undefined) : reject(error),
    );
    server.listen({ path: prefix + name, exclusive: true }, () =>
      resolve(() => new Promise((closed) => server.close(() => closed()))),
    );
  });

const lockName = async ({ directory, key }: ScratchOwner): Promise<Release> => {
  if (locked.has(key)) throw new StoreInUseError(directory);
  locked.add(key);
  let stopListening: Release | undefined;
  const release = async () => {
    await stopListening?.();
    locked.delete(key);
  };
  try {
    stopListening = await listen(`greenwave-store-${key}`);
    if (!stopListening) throw new StoreInUseError(directory);
    return release;
  } catch (error) {
    await release();
    throw error;
  }
};

const lockFile = async (owner: ScratchOwner): Promise<Release> => {
  const path = resolve(owner.directory, 'LOCK');
  const handle = await open(path, 'a').catch((error: NodeJS.ErrnoException) => {
    throw error.code === 'EBUSY' ? new StoreInUseError(owner.directory) : error;
  });
  // On Windows, LevelDB's lock is the file's only open handle.
  if (process.platform === 'win32') return () => handle.close();
  await handle.close();
  changeOwner(path, findOtherOwner(owner.directory));
  const Database = await loadLevel();
  const holder = await withScratchFolder(owner, async (folder) => {
    await symlink(path, join(folder, 'LOCK'));
    const database = new Database(folder);
    try {
      await database.open();
      return database;
    } catch (error) {
      if (isLocked(error)) return undefined;
      throw error;
    }
  });
  if (!holder) throw new StoreInUseError(owner.directory);
  return () => holder.close();
};

export class StoreLock implements ScratchOwner {
  readonly directory: string;
  key = '';
  /** The reason why this process lacks LevelDB's lock, after `acquire`. */
  #obstacle: unknown;
  /** While the directory is open, no other gets its inode, and with it the socket's name. */
  #handle: Dir | undefined;
  #releaseName: Release | undefined;
  #releaseFile: Release | undefined;
  #holderCount = 0;

  constructor(directory: string) {
    this.directory = directory;
  }

  /** Registers a user of the lock. The locks are released once every user has called the result. */
  hold(): Release {
    this.#holderCount += 1;
    let released: Promise<void> | undefined;
    return () => {
      released ??= --this.#holderCount === 0 ? this.#release() : Promise.resolve();
      return released;
    };
  }

  /**
   * Takes whichever of the locks this process lacks. The store's own database must be closed.
   *
   * @throws `StoreInUseError`, or a system error if the directory cannot be read.
   */
  async acquire(): Promise<void> {
    const { dev, ino } = await stat(this.directory, { bigint: true });
    // Another disk may have been mounted there.
    if (this.key !== `${dev}-${ino}`) await this.#release();
    this.key = `${dev}-${ino}`;
    if (this.#releaseFile) return;
    this.#handle ??= await opendir(this.directory);
    this.#releaseName ??= await lockName(this);
    try {
      this.#releaseFile = await lockFile(this);
    } catch (error) {
      if (error instanceof StoreInUseError) throw error;
      this.#obstacle = error;
    }
    await removeScratchFolders(this);
  }

  /** Throws the reason unless this process holds LevelDB's lock. */
  assertWritable(): void {
    if (!this.#releaseFile) throw this.#obstacle;
  }

  /** Releases LevelDB's lock, so that the store's own database can take it. */
  async handOver(): Promise<void> {
    const release = this.#releaseFile;
    this.#releaseFile = undefined;
    await release?.().catch(() => {});
  }

  /**
   * Lets a disk be unmounted for its repair, if `error` shows that it has failed. The socket remains,
   * and such a disk gives the inode to no other directory.
   */
  async releaseFailedDisk(error: unknown): Promise<void> {
    const { code } = error as NodeJS.ErrnoException;
    if (!this.#releaseFile && (code === 'EROFS' || code === 'EIO')) await this.#closeDirectory();
  }

  async #closeDirectory(): Promise<void> {
    const handle = this.#handle;
    this.#handle = undefined;
    // Under Bun, `close` returns no promise.
    await Promise.resolve(handle?.close()).catch(() => {});
  }

  async #release(): Promise<void> {
    await this.handOver();
    const release = this.#releaseName;
    this.#releaseName = undefined;
    await release?.();
    await this.#closeDirectory();
  }
}
