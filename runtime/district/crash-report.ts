/**
 * Handles uncaught errors: puts whatever the process controls into a safe state, writes a crash
 * report and exits with a dedicated exit code. The process never continues, because its state
 * cannot be trusted after such an error.
 *
 * Each crash is written to its own file, with enough detail to diagnose it later. A report contains
 * only a fixed set of items: the error, the most recent journal lines and memory usage. It contains
 * no arguments, environment variables or file contents, so it cannot leak a key.
 */

import { join } from 'node:path';
import { PRIVATE_FOLDER_MODE } from '../../platform/private-folder.ts';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { messageOf } from '../../protocol/error-message.ts';
import { ignoreErrors } from '../../protocol/ignore-errors.ts';
import { checkWritableFolder } from '../files/system-errors.ts';
import { storeReport } from '../io/disk.ts';
import { VERSION } from '../version.ts';
import { latchFolder } from './io/disk-latch.ts';

/** The exit code after a crash. */
const CRASH_EXIT_CODE = 4;

/** Returns the default directory for a district's crash reports. */
export const crashFolder = (district: District): string => join(latchFolder(district), 'crashes');

interface CrashHandlerOptions {
  /** The name of the process, used in the crash report and in the error message. */
  readonly name: string;
  readonly folder: string;
  /** Puts the outputs that this process controls, such as lamps, into a safe state. */
  readonly enterSafeState?: (reason: string) => void;
  /** Receives a message that describes the crash and gives the path of the crash report. */
  readonly report: (message: string) => void;
  /**
   * Flushes the crash message. The process exits when the returned promise resolves, so the promise
   * must resolve even if the output is blocked.
   */
  readonly flush?: () => Promise<void>;
}

interface CrashReporter {
  /** Must be called with each journal line, so that a report can include the most recent ones. */
  readonly recordLine: (line: JournalLine) => void;
  /** Writes a report for a node whose machines have failed. Returns a sentence that says where. */
  readonly reportFailure: (reason: string) => Promise<string>;
}

/** Installs handlers that exit the process on an uncaught error. */
export const handleCrashes = ({
  name,
  folder,
  enterSafeState,
  report,
  flush = async () => {},
}: CrashHandlerOptions): CrashReporter => {
  const lines = new RecentLines();
  const folderError = checkWritableFolder(folder, PRIVATE_FOLDER_MODE);
  if (folderError !== undefined) report(`crash reports cannot be saved: ${folderError}`);
  let hasCrashed = false;
  let isExiting = false;
  const exit = () => {
    isExiting = true;
    process.exit(CRASH_EXIT_CODE);
  };
  const save = (how: Crash['how'], error: unknown) =>
    writeReport(folder, {
      atMs: Date.now(),
      name,
      version: VERSION,
      how,
      error,
      lines: lines.last(),
    }).then(
      (path) => `the crash report is in ${path}`,
      () => `the crash report could not be written to ${folder}`,
    );
  const crash = (how: Crash['how'], error: unknown) => {
    // Ignore errors here, so that they cannot prevent the process from exiting.
    if (isExiting) process.exit(CRASH_EXIT_CODE);
    // Handle only the first uncaught error. It may cause further errors before the crash report is
    // written.
    if (hasCrashed) return;
    hasCrashed = true;
    const reason = messageOf(error);
    ignoreErrors(() => enterSafeState?.(`the process crashed: ${reason}`));
    void save(how, error)
      .then((where) => report(`${name} crashed: ${reason}; ${where}`))
      .then(flush)
      .finally(exit);
  };
  process.on('uncaughtException', (error) => crash('uncaughtException', error));
  process.on('unhandledRejection', (error) => crash('unhandledRejection', error));
  return {
    recordLine: (line) => lines.add(line),
    reportFailure: (reason) => save('failSafe', reason),
  };
};

/** Maximum number of journal lines in a crash report. */
const LINES_MAX = 200;
/** Maximum total length of the journal lines in a crash report, because messages can be long. */
const LINES_CHARS_MAX = 1_000_000;
/** Maximum length of the error message, and of the stack trace, in a crash report. */
const TEXT_CHARS_MAX = 20_000;

/** A bounded buffer of the most recent journal lines. */
export class RecentLines {
  readonly #lines: JournalLine[] = [];

  add(line: JournalLine): void {
    this.#lines.push(line);
    if (this.#lines.length > 2 * LINES_MAX) this.#lines.splice(0, LINES_MAX);
  }

  /** Returns the buffered lines, oldest first. Drops the oldest lines to fit `LINES_CHARS_MAX`. */
  last(): readonly JournalLine[] {
    const lines = this.#lines.slice(-LINES_MAX);
    let chars = 0;
    const lastDroppedIndex = lines.findLastIndex((line) => {
      chars += JSON.stringify(line).length;
      return chars > LINES_CHARS_MAX;
    });
    return lines.slice(lastDroppedIndex + 1);
  }
}

/** The details of a crash that are written to its report. */
export interface Crash {
  readonly atMs: number;
  /** The name of the process that crashed. */
  readonly name: string;
  readonly version: string;
  readonly how: 'uncaughtException' | 'unhandledRejection' | 'failSafe';
  readonly error: unknown;
  readonly lines: readonly JournalLine[];
}

/**
 * Writes a crash report that only the file's owner can read, and returns its path. Rejects if the
 * report cannot be written.
 */
export const writeReport = async (
  folder: string,
  { atMs, error, ...crash }: Crash,
): Promise<string> => {
  const time = new Date(atMs).toISOString();
  const report = {
    time,
    ...crash,
    error: serialiseError(error),
    node: process.version,
    pid: process.pid,
    upS: Math.round(process.uptime()),
    memory: process.memoryUsage(),
  };
  const name = `crash-${time.replace(/[:.]/g, '-')}-${process.pid}.json`;
  return storeReport(folder, name, `${JSON.stringify(report, undefined, 1)}\n`);
};

/** Converts a thrown value, which need not be an `Error`, to a JSON object of bounded size. */
const serialiseError = (error: unknown) => {
  if (!(error instanceof Error)) return { name: typeof error, message: truncate(String(error)) };
  const { name, message, stack = '' } = error;
  return { name, message: truncate(message), stack: truncate(stack) };
};

const truncate = (text: string): string => text.slice(0, TEXT_CHARS_MAX);
