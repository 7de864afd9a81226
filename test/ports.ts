/**
 * Allocates ports for tests, so that test files that run at the same time never receive each other's
 * messages, even if they belong to different Vitest runs.
 *
 * Each test process owns one block of ports. It claims the block by listening on its first port, so
 * the operating system decides between competing processes and releases the block on exit. All
 * blocks lie below the ephemeral ranges of Linux (from 32768), macOS and Windows (from 49152), so
 * no outgoing connection and no `listen(0)` takes a port between its allocation and its use.
 */
import { createServer } from 'node:net';

const FIRST_PORT = 20_000;
const BLOCK_COUNT = 42;
const BLOCK_SIZE = 300;
/** A block holds its lock and the nodes' TCP ports, then `discoveryPort`'s, then `nextPort`'s. */
const INDEXED_OFFSET = 60;
const NEXT_OFFSET = 120;
/** Nodes on one host take consecutive TCP ports, so `nextPort` leaves three free after each port. */
const STRIDE = 4;
const NEXT_COUNT = (BLOCK_SIZE - NEXT_OFFSET) / STRIDE;

const tryLock = (port: number): Promise<boolean> =>
  new Promise((resolve) => {
    createServer((socket) => socket.destroy())
      .once('error', () => resolve(false))
      .listen(port, '127.0.0.1', () => resolve(true))
      .unref();
  });

/** Starts at a block that depends on the pid, so that a released block is not reused at once. */
const claimBlock = async (): Promise<number> => {
  for (let attempt = 0; attempt < BLOCK_COUNT; attempt += 1) {
    const port = FIRST_PORT + ((process.pid + attempt) % BLOCK_COUNT) * BLOCK_SIZE;
    if (await tryLock(port)) return port;
  }
  throw new Error(`all ${BLOCK_COUNT} blocks of test ports from ${FIRST_PORT} are in use`);
};

const lockPort = await claimBlock();
let allocatedCount = 0;

/**
 * The first TCP port for this process's nodes. In the default range, a node could inherit the port of
 * another test's killed node, to which that node's peers still connect.
 */
export const firstNodePort = lockPort + 1;

/** Returns a port of this process. The same index always gives the same port. */
export const discoveryPort = (index: number): number => {
  if (INDEXED_OFFSET + index >= NEXT_OFFSET) throw new RangeError(`no port has index ${index}`);
  return lockPort + INDEXED_OFFSET + index;
};

/** Returns another port of this process at each call. Ports repeat after `NEXT_COUNT` calls. */
export const nextPort = (): number =>
  lockPort + NEXT_OFFSET + (allocatedCount++ % NEXT_COUNT) * STRIDE;
