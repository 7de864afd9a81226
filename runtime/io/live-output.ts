/**
 * Non-blocking output for long-running processes: lamp drivers, nodes and monitoring commands.
 * These processes never block on a pipe, a terminal or a disk. Lines that are not consumed in time
 * are dropped, and the number of dropped lines is printed as soon as the buffer has space again.
 */
import { fstatSync } from 'node:fs';
import { Writable } from 'node:stream';
import { isatty } from 'node:tty';
import { type IoProcess, type OutputSink, openIo } from './io-process.ts';
import { layOutText, type StreamName } from './text-layout.ts';

/** Maximum number of bytes buffered for a slow reader. Further lines are dropped. */
const BUFFERED_BYTES_MAX = 4 * 1024 * 1024;

let log: IoProcess | undefined;

/**
 * Routes all further standard output and standard error through the I/O process. This includes
 * Node.js warnings, which would otherwise be written with a blocking call.
 */
export const openLog = (): void => {
  if (log) return;
  log = openIo('inherit');
  if (!log) return;
  process.removeAllListeners('warning');
  process.on('warning', ({ name, message }) => printError(`${name}: ${message}`));
};

/** Maximum time that a command waits for its output to be flushed before it exits. */
const FLUSH_TIMEOUT_MS = 2_000;

/** Flushes pending output, waiting at most `timeoutMs`. Nothing can be printed afterwards. */
export const closeLog = async (timeoutMs = FLUSH_TIMEOUT_MS): Promise<void> => log?.end(timeoutMs);

let errorPrinter: ((line: string) => void) | undefined;

/** Prints a line to standard error. Does not block once `openLog` has been called. */
export const printError = (line: string): void => {
  if (log) errorPrinter ??= createLivePrinter(textNotice, log.err, 'stderr');
  if (errorPrinter) errorPrinter(line);
  else process.stderr.write(`${layOutText(line, 'stderr')}\n`);
};

/** Formats the notice that reports dropped lines. */
type DropNotice = (lines: string, reason: string) => string;

const textNotice: DropNotice = (lines, reason) => `… ${lines} were dropped: ${reason}`;

/** Formats the notice about dropped lines as a journal line. */
export const journalNotice =
  (node: () => string): DropNotice =>
  (lines, reason) => {
    const message = `${lines} of this journal were dropped: ${reason}`;
    return JSON.stringify({ t: Date.now(), node: node(), kind: 'error', message });
  };

/**
 * Creates a function that prints lines without blocking. If the reader is too slow, lines are
 * dropped to keep memory bounded. A notice with the number of dropped lines is printed when the
 * reader catches up.
 */
export const createLivePrinter = (
  formatNotice: DropNotice = textNotice,
  sink: OutputSink = createStdoutSink(),
  stream: StreamName = 'stdout',
): ((line: string) => void) => {
  let droppedCount = 0;
  let { exitCount } = sink;
  return (line) => {
    // After dropping lines, resume output only when half of the buffer is free. Otherwise the
    // output would alternate between single lines and notices about dropped lines.
    const limitBytes = droppedCount === 0 ? BUFFERED_BYTES_MAX : BUFFERED_BYTES_MAX / 2;
    if (sink.writableLength > limitBytes) {
      droppedCount += 1;
      return;
    }
    if (sink.exitCount > exitCount) {
      sink.write(`${formatNotice('some lines', 'the I/O process exited')}\n`);
    }
    if (droppedCount > 0)
      sink.write(`${formatNotice(`${droppedCount} lines`, 'the reader was too slow')}\n`);
    droppedCount = 0;
    exitCount = sink.exitCount;
    sink.write(`${layOutText(line, stream)}\n`);
  };
};

let linePrinter: ((line: string) => void) | undefined;

/**
 * Prints a line to standard output without blocking, even if the terminal is paused or the pipe is
 * not being read. Use it in a lamp driver instead of `console.log`, which can block and freeze the
 * lamps. If the reader is too slow, lines are dropped and a notice reports how many.
 *
 * @param line The text to print, without a trailing newline.
 * @example
 * ```ts
 * await runLamps({ district, report: ({ message }) => printLine(message) });
 * ```
 */
export const printLine = (line: string): void => {
  linePrinter ??= createLivePrinter();
  linePrinter(line);
};

/**
 * Creates a function that prints journal lines as JSON without blocking. Lines are dropped if the
 * reader is too slow.
 */
export const liveJsonPrinter = (): ((line: { readonly node: string }) => void) => {
  let node = '';
  const print = createLivePrinter(journalNotice(() => node));
  return (line) => {
    node = line.node;
    print(JSON.stringify(line));
  };
};

/**
 * Returns a sink for standard output. The sink writes directly if writes can never block, and
 * through the I/O child process otherwise.
 */
const createStdoutSink = (): OutputSink => {
  if (![1, 2].every(isNonBlocking)) openLog();
  return log?.out ?? createDirectSink();
};

/**
 * Returns true if Node.js never blocks when writing to `fd`, which holds for sockets and for
 * character devices other than terminals.
 */
const isNonBlocking = (fd: number): boolean => {
  const stat = fstatSync(fd);
  return stat.isSocket() || (stat.isCharacterDevice() && !isatty(fd));
};

/**
 * Creates a sink that writes directly to standard output, and discards all text once the reader has
 * closed the stream.
 */
const createDirectSink = (): OutputSink => {
  const { stdout } = process;
  let hasReader = true;
  stdout.on('error', () => {
    hasReader = false;
  });
  return {
    get writableLength() {
      return stdout.writableLength;
    },
    exitCount: 0,
    write: (text) => {
      if (hasReader) stdout.write(text);
    },
  };
};

/** A non-blocking terminal stream for output that is redrawn in place. */
export class Screen extends Writable {
  readonly isTTY = true;
  readonly #sink = createStdoutSink();

  get columns(): number {
    return process.stdout.columns;
  }

  get rows(): number {
    return process.stdout.rows;
  }

  /**
   * True if all earlier output has been written. Skip drawing while this is false, for example
   * while the terminal is paused.
   */
  get isReady(): boolean {
    return this.#sink.writableLength === 0;
  }

  override _write(text: unknown, _: string, done: () => void): void {
    this.#sink.write(String(text));
    done();
  }
}
