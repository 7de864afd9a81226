/**
 * Folders and ports that a measurement uses for its processes. The folders are removed when this
 * process exits, however its measurement ended.
 */
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { createServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** Linux keeps the files of this folder in memory. */
const MEMORY = '/dev/shm';

const folders = new Set<string>();
process.on('exit', () => {
  for (const folder of folders) removeFolder(folder);
});

/** A new folder, on disk or in memory. Without a folder in memory both are on disk. */
export const newFolder = (isDurable: boolean): string => {
  const parent = isDurable || !existsSync(MEMORY) ? tmpdir() : MEMORY;
  const folder = mkdtempSync(join(parent, 'greenwave-bench-'));
  folders.add(folder);
  return folder;
};

export const removeFolder = (folder: string): void => {
  // A process that was killed just now may still be writing.
  rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  folders.delete(folder);
};

const portOf = (server: Server) =>
  new Promise<number>((resolve, reject) => {
    server.once('error', reject);
    server.listen(0, '127.0.0.1', () => resolve((server.address() as { port: number }).port));
  });

/** Different TCP ports of 127.0.0.1 that nobody uses. */
export const freePorts = async (count: number): Promise<number[]> => {
  const servers = Array.from({ length: count }, () => createServer());
  const ports = await Promise.all(servers.map(portOf));
  await Promise.all(servers.map((server) => new Promise((closed) => server.close(closed))));
  return ports;
};
