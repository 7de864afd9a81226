/**
 * Non-blocking output for long-running processes: lamp drivers, nodes and monitoring commands.
 * These processes never block on a pipe, a terminal or a disk. Lines that are not consumed in time
 * are dropped, and the number of dropped lines is printed as soon as the buffer has space again.
 */
import { fstatSync } from 'node:fs';
import { Writable } from 'node:stream';
import { isatty } from 'node:tty';
import type { JournalLine } from '../../protocol/journal/journal.ts';
import { type IoProcess, type Outlet, openIo } from './io-process.ts';

/** Maximum number of bytes buffered for a slow reader. Further lines are dropped. */
const WAITING_BYTES_MAX = 4 * 1024 * 1024;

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
  process.on('warning', ({ name, message }) => complain(`${name}: ${message}`));
};

/** Maximum time that a command waits for its output to be flushed before it exits. */
const END_MS_MAX = 2_000;

/** Flushes pending output, waiting at most `timeoutMs`. Nothing can be printed afterwards. */
export const endLog = async (mostMs = END_MS_MAX): Promise<void> => log?.end(mostMs);

let printError: ((line: string) => void) | undefined;

/** Prints a line to standard error. Does not block once `openLog` has been called. */
export const complain = (line: string): void => {
  if (log) printError ??= livePrinter(textNotice, log.err);
  if (printError) printError(line);
  else process.stderr.write(`${line}\n`);
};

/** Formats the notice that reports dropped lines. */
type MissingNotice = (lines: string, why: string) => string;

const textNotice: MissingNotice = (lines, why) => `… ${lines} were dropped: ${why}`;

/** Formats the notice about dropped lines as a journal line. */
export const journalNotice =
  (node: () => string): MissingNotice =>
  (lines, why) => {
    const message = `${lines} of this journal were dropped: ${why}`;
    return JSON.stringify({ t: Date.now(), node: node(), kind: 'error', message });
  };

/**
 * Creates a function that prints lines without blocking. If the reader is too slow, lines are
 * dropped to keep memory bounded. A notice with the number of dropped lines is printed when the
 * reader catches up.
 */
export const livePrinter = (
  missing: MissingNotice = textNotice,
  outlet: Outlet = standardOutlet(),
): ((line: string) => void) => {
  let lost = 0;
  let { breaks } = outlet;
  return (line) => {
    // After dropping lines, resume only when half of the buffer is free, so that the output does
    // not alternate between notices and single lines.
    const most = lost === 0 ? WAITING_BYTES_MAX : WAITING_BYTES_MAX / 2;
    if (outlet.writableLength > most) {
      lost += 1;
      return;
    }
    if (outlet.breaks > breaks) {
      outlet.write(`${missing('some lines', 'the I/O process exited')}\n`);
    }
    if (lost > 0) outlet.write(`${missing(`${lost} lines`, 'the reader was too slow')}\n`);
    lost = 0;
    breaks = outlet.breaks;
    outlet.write(`${line}\n`);
  };
};

let printText: ((line: string) => void) | undefined;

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
  printText ??= livePrinter();
  printText(line);
};

/**
 * Creates a function that prints journal lines as JSON without blocking. Lines are dropped if the
 * reader is too slow.
 */
export const liveJsonPrinter = (): ((line: JournalLine) => void) => {
  let node = '';
  const print = livePrinter(journalNotice(() => node));
  return (line) => {
    node = line.node;
    print(JSON.stringify(line));
  };
};

/**
 * Returns a sink for standard output. It uses the I/O process unless direct writes cannot block.
 */
const standardOutlet = (): Outlet => {
  if (![1, 2].every(isPrompt)) openLog();
  return log?.out ?? directOutlet();
};

/**
 * Returns true if Node.js never blocks when writing to `fd`, which holds for sockets and for
 * character devices other than terminals.
 */
const isPrompt = (fd: number): boolean => {
  const stat = fstatSync(fd);
  return stat.isSocket() || (stat.isCharacterDevice() && !isatty(fd));
};

/**
 * Creates a sink that writes directly to standard output, and discards all text once the reader has
 * closed the stream.
 */
const directOutlet = (): Outlet => {
  const { stdout } = process;
  let isRead = true;
  stdout.on('error', () => {
    isRead = false;
  });
  return {
    get writableLength() {
      return stdout.writableLength;
    },
    breaks: 0,
    write: (text) => {
      if (isRead) stdout.write(text);
    },
  };
};

/** A non-blocking terminal stream for output that is redrawn in place. */
export class Screen extends Writable {
  readonly isTTY = true;
  readonly #outlet = standardOutlet();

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
    return this.#outlet.writableLength === 0;
  }

  override _write(text: unknown, _: string, done: () => void): void {
    this.#outlet.write(String(text));
    done();
  }
}
