/** `greenwave lamps` as a process of the built program, for tests of what surrounds it. */
import { type ChildProcess, type StdioOptions, spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { onTestFinished, vi } from 'vitest';
import { quickDistrictFile, temporaryFolder } from './quick-district.ts';

export const program = fileURLToPath(new URL('../../dist/bin/greenwave.js', import.meta.url));

/** The flags by which Node.js makes the driver crash, a second after it has sent `at`. */
export const crashAfter = (at: string): string[] => {
  const thrower = new URL('../e2e/uncaught-error.mjs', import.meta.url);
  return ['--import', `${thrower}?how=throw&afterMs=1000&at=${at}&in=lamps`];
};

/** Bounds that a busy machine keeps. */
export const SOON = { timeout: 20_000 };

interface Launch {
  readonly stdio: StdioOptions;
  /** Of Node.js. */
  readonly flags?: readonly string[];
  readonly args?: readonly string[];
  readonly home?: string;
  /** What it prints: journal lines unless this is false. */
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
      program,
      'lamps',
      quickDistrictFile(home),
      'crossing',
      ...(json ? ['--json'] : []),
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
  onTestFinished(() => {
    driver.kill('SIGKILL');
  });
  const exit = new Promise<number | null>((resolve) => driver.on('exit', resolve));
  return { driver, exit, socket, latch };
};

/** More unread answers, and the driver would hang up. */
const BATCH = 100;

/**
 * Sends so many lines of an unknown node, each of which becomes a line of output. Resolves when
 * the driver has answered them all.
 */
export const send = (path: string, lines: number, node = 'x'.repeat(64)): Promise<void> =>
  vi.waitFor(
    () =>
      new Promise<void>((resolve, reject) => {
        const socket = connect({ path });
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

/** The processes that a driver has started. */
export const childrenOf = ({ pid }: ChildProcess): number[] =>
  readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').split(' ').filter(Boolean).map(Number);
