/**
 * Finds out in a child process whether LevelDB aborts on a copy of a store. LevelDB verifies the
 * checksums of its logs and its manifest, but parses a table without doing so, and a corrupt table
 * can end the process.
 *
 * Rejected alternative: verifying the tables ourselves, which needs a second parser for their format.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createRequire } from 'node:module';

const TIMEOUT_MS = 60_000;
/** Failed assertions and invalid memory accesses. `SIGBUS` is a read error in a mapped file. */
const ABORT_SIGNALS = ['SIGABRT', 'SIGSEGV', 'SIGILL', 'SIGTRAP', 'SIGFPE'];
/** On Windows: `abort`, an access violation and a failed runtime check. */
const ABORT_CODES = [3, 0xc0000005, 0xc0000409];

/** Node.js itself aborts if it lacks memory or threads, so the child first shows that it has both. */
const PROGRAM = `
const [level, folder] = process.argv.slice(1);
const { ClassicLevel } = require(level);
const fs = require('node:fs');
fs.promises.stat(folder).then(async () => {
  fs.writeSync(1, 'reading');
  const db = new ClassicLevel(folder);
  await db.open();
  await db.iterator().all();
  await db.close();
}).catch(() => {});
`;

/**
 * Resolves to true if LevelDB aborts while it reads the store in `folder`, which it changes.
 *
 * @throws If the child was killed or ended for another reason, which proves nothing.
 */
export const doesLevelAbort = async (folder: string): Promise<boolean> => {
  const level = createRequire(import.meta.url).resolve('classic-level');
  const child = spawn(process.execPath, ['--eval', PROGRAM, level, folder], {
    env: { ...process.env, NODE_OPTIONS: '' },
    stdio: ['ignore', 'pipe', 'ignore'],
    timeout: TIMEOUT_MS,
    killSignal: 'SIGKILL',
    windowsHide: true,
  });
  let isReading = false;
  child.stdout?.on('data', () => {
    isReading = true;
  });
  const [code, signal] = await once(child, 'close');
  if (code === 0) return false;
  if (isReading && (ABORT_SIGNALS.includes(signal) || ABORT_CODES.includes(code))) return true;
  throw new Error(`the process that checks its tables ended with ${signal ?? `code ${code}`}`);
};
