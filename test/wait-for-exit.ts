/** Waits for a child process in such a way that its output is complete. */
import type { ChildProcess } from 'node:child_process';
import { setImmediate as nextTurn } from 'node:timers/promises';

/**
 * Resolves with the exit code once everything that the child wrote has been read.
 *
 * Node.js may emit `exit` before the last output, and emits `close` only when the child's own
 * children, such as a lingering lamp driver, have closed the pipes too. At the exit, the output is
 * already in the pipes, so one complete turn of the event loop reads it.
 */
export const waitForExit = async (child: ChildProcess): Promise<number | null> => {
  const code = await new Promise<number | null>((resolve) => child.on('exit', resolve));
  await nextTurn(); // Ends the current turn.
  await nextTurn();
  return code;
};
