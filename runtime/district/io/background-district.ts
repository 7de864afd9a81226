/**
 * Reads a district file without pausing this process. Validating a large file takes seconds on a
 * cabinet computer, which would cost a leader its leadership. A child process does the work, because
 * it returns its memory afterwards, and a hung disk cannot keep this process from exiting.
 */
import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import { resolveProgram } from '../../files/installation.ts';
import { LEAN_CHILD_ENV, WITHOUT_CTRL_C } from '../../io/child-processes.ts';
import {
  type DistrictPiece,
  joinDistrictPieces,
  readDistrictPieces,
} from '../files/district-pieces.ts';

const PROGRAM = resolveProgram('runtime/district/io/district-program.ts');

/**
 * Resolves to the district or the file's problems, or to undefined if the process failed or was
 * aborted. If Greenwave is bundled into a single file, this process reads the file itself.
 */
export const readDistrictInBackground = async (file: string, signal: AbortSignal) =>
  joinDistrictPieces(
    existsSync(PROGRAM) ? await runProgram(file, signal).catch(() => []) : readDistrictPieces(file),
  );

const runProgram = async (file: string, signal: AbortSignal): Promise<DistrictPiece[]> => {
  const child = spawn(process.execPath, [PROGRAM, file], {
    stdio: ['ignore', 'pipe', 'ignore'],
    env: { ...process.env, ...LEAN_CHILD_ENV },
    signal,
    ...WITHOUT_CTRL_C,
  });
  // A failure shows as missing output.
  child.on('error', () => {});
  const pieces: DistrictPiece[] = [];
  for await (const line of createInterface({ input: child.stdout })) {
    pieces.push(JSON.parse(line));
    await yieldToEventLoop();
  }
  return pieces;
};
