/**
 * Performs I/O for a process that must never block, such as a lamp driver. A write blocks if the
 * terminal is paused (by Ctrl-S or a text selection), or if a pipe is full and another process has
 * set it to blocking mode. Node.js does that to standard output whenever it spawns a child that
 * inherits it. A disk can hang as well. All I/O is therefore delegated to a child process
 * (`io-program.ts`) over non-blocking sockets. A single child handles all kinds of I/O, because
 * cabinet computers have little memory.
 *
 * Rejected alternatives: threads and asynchronous calls, because `process.exit` waits for those
 * that hang; and non-blocking writes to the terminal itself, because the blocking mode is shared by
 * all processes that use the terminal.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import type { Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import type { DiskJob } from './disk-job.ts';

/** Delay before restarting an I/O process that has exited. */
const PAUSE_MS = 1_000;

const PROGRAM = fileURLToPath(new URL('./io-program.js', import.meta.url));

/** The file descriptors of the I/O process. */
const [OUT, ERR, JOBS] = [0, 3, 4] as const;

/** An output stream whose `write` never blocks. */
export interface Outlet {
  /** Number of buffered bytes. Infinite while the I/O process is not running. */
  readonly writableLength: number;
  /** Number of times the I/O process has exited. Each exit may have lost buffered text. */
  readonly breaks: number;
  write(text: string): void;
}

/** The response to a disk job, sent as one line of JSON. */
export interface Answer {
  readonly id: number;
  readonly result?: string | undefined;
  readonly error?: { readonly message: string; readonly code?: string | undefined };
}

interface OpenJob {
  readonly job: DiskJob;
  readonly answered: (answer: Answer) => void;
}

/**
 * With `inherit`, the I/O process writes this process's standard output and standard error. With
 * `ignore`, it only runs disk jobs, and output is written directly.
 */
type Output = 'inherit' | 'ignore';

export class IoProcess {
  readonly out: Outlet = this.#outlet(OUT);
  readonly err: Outlet = this.#outlet(ERR);
  readonly output: Output;
  readonly #jobs = new Map<number, OpenJob>();
  #child: ChildProcess | undefined;
  #lastId = 0;
  #breaks = 0;
  #isEnding = false;

  constructor(output: Output) {
    this.output = output;
    this.#start();
  }

  /** Submits a disk job, and settles when it completes or fails. There is no timeout. */
  ask(job: DiskJob): Promise<string | undefined> {
    this.#lastId += 1;
    const id = this.#lastId;
    return new Promise((resolve, reject) => {
      const answered = ({ result, error }: Answer) => {
        this.#jobs.delete(id);
        if (error) reject(Object.assign(new Error(error.message), { code: error.code }));
        else resolve(result);
      };
      this.#jobs.set(id, { job, answered });
      this.#send(id, job);
    });
  }

  /**
   * Closes the connection to the I/O process. Resolves when all output is written, or after
   * `timeoutMs`. The I/O process keeps writing any remaining output for a few seconds.
   */
  async end(mostMs: number): Promise<void> {
    this.#isEnding = true;
    const child = this.#child;
    if (!child) return;
    const sockets = socketsOf(child);
    for (const socket of sockets) socket.end();
    await new Promise<void>((resolve) => {
      const limit = setTimeout(resolve, mostMs);
      child.once('exit', () => {
        clearTimeout(limit);
        resolve();
      });
    });
    // Data still buffered in the sockets would keep this process alive.
    for (const socket of sockets) socket.destroy();
    this.#child = undefined;
  }

  #start(): void {
    const child = spawn(process.execPath, [PROGRAM, `${process.pid}`], {
      stdio: ['pipe', this.output, this.output, 'pipe', 'pipe'],
      // Ctrl-C and Ctrl-Z must not reach the I/O process.
      detached: true,
      // The I/O process opens no network connections, and loading certificates would dominate its
      // startup time.
      env: { ...process.env, NODE_OPTIONS: '', NODE_EXTRA_CA_CERTS: '', UV_THREADPOOL_SIZE: '5' },
    });
    this.#child = child;
    child.unref();
    for (const socket of socketsOf(child)) {
      socket.on('error', () => {}); // Handled by the child's `exit` event.
      socket.unref();
    }
    child.once('exit', () => this.#replace(child));
    child.once('error', () => this.#replace(child));
    const answers = socketOf(child, JOBS);
    if (!answers) return;
    createInterface({ input: answers }).on('line', (line) => {
      const answer = JSON.parse(line) as Answer;
      this.#jobs.get(answer.id)?.answered(answer);
    });
    for (const [id, { job }] of this.#jobs) this.#send(id, job);
  }

  #replace(child: ChildProcess): void {
    if (this.#child !== child) return;
    this.#child = undefined;
    this.#breaks += 1;
    if (!this.#isEnding) setTimeout(() => this.#start(), PAUSE_MS).unref();
  }

  #send(id: number, job: DiskJob): void {
    socketOf(this.#child, JOBS)?.write(`${JSON.stringify({ id, job })}\n`);
  }

  #outlet(fd: number): Outlet {
    const socket = () => socketOf(this.#child, fd);
    const breaks = () => this.#breaks;
    return {
      get writableLength() {
        return socket()?.writableLength ?? Number.POSITIVE_INFINITY;
      },
      get breaks() {
        return breaks();
      },
      write: (text) => void socket()?.write(text),
    };
  }
}

/**
 * Returns the socket for a file descriptor of the child, or undefined if the child failed to start.
 */
const socketOf = (child: ChildProcess | undefined, fd: number): Socket | undefined =>
  (child?.stdio[fd] ?? undefined) as Socket | undefined;

const socketsOf = (child: ChildProcess): Socket[] =>
  [OUT, ERR, JOBS].flatMap((fd) => socketOf(child, fd) ?? []);

const opened: IoProcess[] = [];

/**
 * Returns an I/O process that supports the given output mode, and starts one if necessary. Returns
 * undefined if `io-program.js` is missing, which happens when Greenwave is bundled into a single
 * file.
 */
export const openIo = (output: Output): IoProcess | undefined => {
  if (!existsSync(PROGRAM)) return undefined;
  const found = opened.find((one) => output === 'ignore' || one.output === output);
  if (found) return found;
  const io = new IoProcess(output);
  opened.push(io);
  return io;
};

/** Returns the I/O process that runs disk jobs, if one has been started. */
export const openedIo = (): IoProcess | undefined => opened[0];
