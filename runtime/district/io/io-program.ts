/**
 * The I/O process. It performs I/O on behalf of its parent, so that the parent never blocks on a
 * terminal, a pipe or a disk. `io-process.ts` starts it. It copies its standard input to standard
 * output, and file descriptor 3 to standard error. It reads disk jobs from file descriptor 4, one
 * per line, and writes the responses to the same descriptor.
 *
 * The thread pool has five threads, one for each operation that can hang: writing to a terminal, to
 * a pipe, to a disk, reading a key file and appending to an event log. A hung operation therefore
 * never delays the others.
 *
 * A failed write is retried until it succeeds, because a full disk may regain space and a named
 * pipe may get a new reader. This process never drops output. Unwritten output stays buffered in
 * the parent, which enforces the buffer limit and counts dropped lines.
 *
 * Imports are kept to a minimum, because every lamp driver starts this process.
 */
import { write } from 'node:fs';
import { Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { pipeline } from 'node:stream/promises';
import { setTimeout as wait } from 'node:timers/promises';
import { isatty } from 'node:tty';
import { promisify } from 'node:util';
import { type DiskJob, flushDiskJobs, runDiskJob } from '../../io/disk-job.ts';
import type { JobResponse } from '../../io/io-process.ts';
import type { IntersectionJob } from './intersection-job.ts';
import { runIntersectionJob } from './intersection-job.ts';

/** Delay before a failed write is retried. */
const RETRY_DELAY_MS = 50;
/** Maximum time that this process keeps running after its parent has exited. */
const ORPHAN_TIMEOUT_MS = 5_000;
const POLL_INTERVAL_MS = 250;
const NEWLINE = 10;

const parentPid = Number(process.argv[2]);
const isOrphaned = () => process.ppid !== parentPid;

const writeAll = async (to: number, bytes: Buffer): Promise<void> => {
  for (let offset = 0; offset < bytes.length;) {
    try {
      // Write from the thread pool, because a write to a paused terminal blocks.
      const { bytesWritten } = await promisify(write)(to, bytes, offset);
      offset += bytesWritten;
    } catch (error) {
      if (isOrphaned() && (error as NodeJS.ErrnoException).code === 'EPIPE') return;
      await wait(RETRY_DELAY_MS);
    }
  }
};

/**
 * Copies one file descriptor to another. Partial lines are forwarded only to a terminal. All other
 * outputs receive whole lines, so that killing this process never leaves a truncated line.
 */
const copy = async (from: number, to: number): Promise<void> => {
  const isTerminal = isatty(to);
  if (isTerminal && process.platform === 'win32') {
    // A Windows console decodes plain writes with its code page, and may not interpret colours.
    return pipeline(new Socket({ fd: from }), to === 1 ? process.stdout : process.stderr);
  }
  let rest: Buffer = Buffer.alloc(0);
  for await (const chunk of new Socket({ fd: from })) {
    const bytes = Buffer.concat([rest, chunk as Buffer]);
    const writeEnd = isTerminal ? bytes.length : bytes.lastIndexOf(NEWLINE) + 1;
    rest = bytes.subarray(writeEnd);
    await writeAll(to, bytes.subarray(0, writeEnd));
  }
  await writeAll(to, rest);
};

const runJob = (id: number, job: DiskJob | IntersectionJob): Promise<JobResponse> =>
  (job.kind === 'readIntersection' ? runIntersectionJob(job) : runDiskJob(job)).then(
    (result) => ({ id, result }),
    ({ message, code }) => ({ id, error: { message, code } }),
  );

/**
 * Runs the disk operations that the parent process requests. Resolves when the parent has
 * disconnected and all its writes have completed.
 */
const serveJobs = async (fd: number): Promise<void> => {
  const socket = new Socket({ fd });
  // Ignore socket errors, which only mean that the parent process has exited.
  socket.on('error', () => {});
  // Readline emits the errors of its input again.
  const lines = createInterface({ input: socket }).on('error', () => {});
  lines.on('line', async (line) => {
    const { id, job } = JSON.parse(line) as { id: number; job: DiskJob };
    socket.write(`${JSON.stringify(await runJob(id, job))}\n`);
  });
  await new Promise((resolve) => socket.once('close', resolve));
  await flushDiskJobs();
};

// Ignore stop signals. A service manager signals all processes of a service at once, but the parent
// still produces output while it shuts down.
for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(name, () => {});

/** Exits through SIGKILL, because a normal exit would wait for hung I/O. */
const exit = () => process.kill(process.pid, 'SIGKILL');

let orphanedMs = 0;
setInterval(() => {
  if (isOrphaned()) orphanedMs += POLL_INTERVAL_MS;
  if (orphanedMs > ORPHAN_TIMEOUT_MS) exit();
}, POLL_INTERVAL_MS).unref();

await Promise.all([copy(0, 1), copy(3, 2), serveJobs(4)]);
exit();
