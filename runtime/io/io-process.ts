/**
 * Reading and writing by a process that must never wait, such as a lamp driver. A write to a terminal
 * whose output is paused (Ctrl-S, selected text) does not return, nor does one to a full pipe that
 * another process has set to blocking: Node.js does so with standard output whenever it starts a child
 * that inherits it. A disk may hang as well. So a process of its own reads and writes
 * (`io-program.ts`), and is reached through sockets that do not block. It is one for all purposes,
 * because the computer in a cabinet has little memory.
 *
 * Rejected: threads and asynchronous calls, because `process.exit` waits for those that hang;
 * non-blocking writes to the terminal itself, because the mode belongs to all processes that share it.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import type { Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import type { DiskJob } from './disk-job.ts';

/** The pause before an I/O process that ended is replaced. In milliseconds. */
const PAUSE_MS = 1_000;

const PROGRAM = fileURLToPath(new URL('./io-program.js', import.meta.url));

/** The file descriptors of the I/O process. */
const [OUT, ERR, JOBS] = [0, 3, 4] as const;

/** Takes text without waiting. */
export interface Outlet {
  /** How much of it waits, in bytes: infinite while nothing can be taken. */
  readonly writableLength: number;
  /** How often text that was taken may have been lost. */
  readonly breaks: number;
  write(text: string): void;
}

/** The answer to a job, as a line of JSON. */
export interface Answer {
  readonly id: number;
  readonly result?: string | undefined;
  readonly error?: { readonly message: string; readonly code?: string | undefined };
}

interface OpenJob {
  readonly job: DiskJob;
  readonly answered: (answer: Answer) => void;
}

/** What this process prints: nothing, if others write to its standard output directly. */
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

  /** Resolves or rejects when the job is done or has failed: never, if the disk hangs for ever. */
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
   * Resolves when all is written, or after `mostMs`. The I/O process goes on with the rest for some
   * seconds.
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
    // What they still hold would keep this process running.
    for (const socket of sockets) socket.destroy();
    this.#child = undefined;
  }

  #start(): void {
    const child = spawn(process.execPath, [PROGRAM, `${process.pid}`], {
      stdio: ['pipe', this.output, this.output, 'pipe', 'pipe'],
      // Ctrl-C and Ctrl-Z are for this process alone.
      detached: true,
      // It connects to nobody, and reading certificates would be most of its start.
      env: { ...process.env, NODE_OPTIONS: '', NODE_EXTRA_CA_CERTS: '', UV_THREADPOOL_SIZE: '5' },
    });
    this.#child = child;
    child.unref();
    for (const socket of socketsOf(child)) {
      socket.on('error', () => {}); // The child's end follows.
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

/** It has none if it could not be started. */
const socketOf = (child: ChildProcess | undefined, fd: number): Socket | undefined =>
  (child?.stdio[fd] ?? undefined) as Socket | undefined;

const socketsOf = (child: ChildProcess): Socket[] =>
  [OUT, ERR, JOBS].flatMap((fd) => socketOf(child, fd) ?? []);

const opened: IoProcess[] = [];

/**
 * Starts the I/O process of this process, unless it has one that writes this output. Returns undefined
 * where all of Greenwave is one bundled file, and the program of the I/O process is missing.
 */
export const openIo = (output: Output): IoProcess | undefined => {
  if (!existsSync(PROGRAM)) return undefined;
  const found = opened.find((one) => output === 'ignore' || one.output === output);
  if (found) return found;
  const io = new IoProcess(output);
  opened.push(io);
  return io;
};

/** The I/O process for a disk, if one was started. */
export const openedIo = (): IoProcess | undefined => opened[0];
