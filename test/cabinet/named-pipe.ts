/**
 * A named pipe for the output of a process. Its reader can pause, close and reopen, like a
 * terminal, a pager or a log collector.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { closeSync, constants, openSync, writeSync } from 'node:fs';
import { Socket } from 'node:net';

export class NamedPipe {
  /** All text read so far, across all readers. */
  text = '';
  /** File descriptor of the write end, to pass to the child process. */
  readonly fd: number;
  readonly #path: string;
  #reader: Socket | undefined;

  constructor(path: string) {
    execFileSync('mkfifo', [path]);
    this.#path = path;
    this.open();
    this.fd = openSync(path, constants.O_WRONLY);
  }

  /**
   * Makes writes to a full pipe block, even if the child process has chosen non-blocking mode. Call
   * it once the child is running. This relies on Node.js setting the blocking mode of every
   * descriptor that a new child inherits, which affects all processes that share the descriptor.
   */
  share(): void {
    spawnSync('true', { stdio: ['ignore', this.fd, 'ignore'] });
    closeSync(this.fd);
  }

  /** Fills the pipe's buffer and returns the number of bytes written. */
  fill(): number {
    const fd = openSync(this.#path, constants.O_WRONLY | constants.O_NONBLOCK);
    let bytes = 0;
    try {
      for (;;) bytes += writeSync(fd, '\n');
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') throw error;
      return bytes;
    } finally {
      closeSync(fd);
    }
  }

  open(): void {
    const fd = openSync(this.#path, constants.O_RDONLY | constants.O_NONBLOCK);
    this.#reader = new Socket({ fd, readable: true, writable: false });
    this.#reader.on('data', (bytes) => {
      this.text += bytes;
    });
  }

  pause(): void {
    this.#reader?.pause();
  }

  resume(): void {
    this.#reader?.resume();
  }

  close(): void {
    this.#reader?.destroy();
  }
}
