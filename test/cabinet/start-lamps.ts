/** Runs `greenwave lamps` as a child process, for process-level tests. */

import { type ChildProcess, type StdioOptions, spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { onTestFinished, vi } from 'vitest';
import { connectLocal } from '../../platform/local-socket.ts';
import { PROGRAM } from '../program.ts';
import { waitForExit } from '../wait-for-exit.ts';
import { quickDistrictFile, temporaryFolder } from './quick-district.ts';

/**
 * Returns Node.js flags that make the lamp driver crash one second after it outputs the text `at`.
 */
export const crashAfter = (at: string): string[] => {
  const thrower = new URL('../e2e/uncaught-error.mjs', import.meta.url);
  return ['--import', `${thrower}?how=throw&afterMs=1000&at=${at}&in=lamps`];
};

/** `vi.waitFor` options with a timeout that is long enough for a busy machine. */
export const SOON = { timeout: 20_000 };

interface Launch {
  readonly stdio: StdioOptions;
  /** Flags for Node.js itself. */
  readonly flags?: readonly string[];
  readonly args?: readonly string[];
  readonly home?: string;
  /** True to print JSON journal lines. Default: true. */
  readonly json?: boolean;
}

export const startLamps = ({
  stdio,
  flags = [],
  args = [],
  home = temporaryFolder(),
  json = true,
}: Launch) => {
  const socket = join(home, 's');
  const [latch, crashes] = [join(home, 'latch'), join(home, 'crashes')];
  const driver = spawn(
    process.execPath,
    [
      ...flags,
      PROGRAM,
      'lamps',
      quickDistrictFile(home),
      'crossing',
      ...(json ? ['--json'] : []),
      '--timing-warnings',
      'none',
      '--socket',
      socket,
      '--latch',
      latch,
      '--crashes',
      crashes,
      ...args,
    ],
    { stdio },
  );
  const exit = waitForExit(driver);
  onTestFinished(async () => {
    driver.kill('SIGKILL');
    await exit;
  });
  return { driver, exit, socket, latch };
};

/** Number of lines per batch. The driver disconnects a client with too many unread responses. */
const BATCH = 100;

/**
 * Makes the lamp driver print the given number of lines, by sending one registration request for an
 * unknown node per line. Resolves when the driver has responded to all requests.
 */
export const send = (path: string, lines: number, node = 'x'.repeat(64)): Promise<void> =>
  vi.waitFor(
    () =>
      new Promise<void>((resolve, reject) => {
        const socket = connectLocal({ path });
        socket.on('error', reject);
        const line = { type: 'lamps.enter', node, intersection: 'crossing', incarnation: 1 };
        const sendBatch = (left: number) =>
          socket.write(`${JSON.stringify(line)}\n`.repeat(Math.min(BATCH, left)));
        let answers = 0;
        createInterface({ input: socket })
          .on('line', () => {
            answers += 1;
            if (answers === lines) socket.end(resolve);
            else if (answers % BATCH === 0) sendBatch(lines - answers);
          })
          .on('error', reject);
        sendBatch(lines);
      }),
    SOON,
  );

/** Returns the process ids of a driver's child processes. */
export const childrenOf = ({ pid }: ChildProcess): number[] =>
  readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').split(' ').filter(Boolean).map(Number);
