/**
 * Temporary directories and free ports for benchmark processes. The directories are removed when
 * this process exits, even if the benchmark fails.
 */
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { createServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** Memory-backed file system (tmpfs) on Linux. */
const TMPFS_PATH = '/dev/shm';

const folders = new Set<string>();
process.on('exit', () => {
  for (const folder of folders) removeTempFolder(folder);
});

/**
 * Creates a temporary directory on disk if `isDurable`, otherwise in memory. Falls back to disk if
 * `/dev/shm` does not exist.
 */
export const createTempFolder = (isDurable: boolean): string => {
  const parent = isDurable || !existsSync(TMPFS_PATH) ? tmpdir() : TMPFS_PATH;
  const folder = mkdtempSync(join(parent, 'greenwave-bench-'));
  folders.add(folder);
  return folder;
};

export const removeTempFolder = (folder: string): void => {
  // Retries the removal, because a process that was just killed may still be writing.
  rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  folders.delete(folder);
};

const listenOnFreePort = (server: Server) =>
  new Promise<number>((resolve, reject) => {
    server.once('error', reject);
    server.listen(0, '127.0.0.1', () => resolve((server.address() as { port: number }).port));
  });

/** Returns `count` distinct unused TCP ports on 127.0.0.1. */
export const findFreePorts = async (count: number): Promise<number[]> => {
  const servers = Array.from({ length: count }, () => createServer());
  const ports = await Promise.all(servers.map(listenOnFreePort));
  await Promise.all(servers.map((server) => new Promise((closed) => server.close(closed))));
  return ports;
};
