/**
 * Ends the processes that a test file leaves behind, such as the lamp driver of a killed node. They
 * would keep its ports, and the socket paths derived from them, while a later file owns that block
 * of ports. An orphan has lost its parent, so it is recognised by an environment variable that it
 * has inherited. Only Linux reveals that; elsewhere, no process is found.
 */
import { randomUUID } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { expect } from 'vitest';
import { waitFor } from './wait-for.ts';

/** Returns the name of an environment variable that no process has yet. */
export const createMarker = (): string => `GREENWAVE_TEST_${randomUUID().replaceAll('-', '')}`;

/** Sends SIGKILL to each process that was started with the variable, and returns their pids. */
const signalMarked = (marker: string): string[] =>
  readdirSync('/proc').filter((pid) => {
    try {
      return (
        /^\d+$/.test(pid) &&
        readFileSync(`/proc/${pid}/environ`).includes(`${marker}=`) &&
        process.kill(Number(pid), 'SIGKILL')
      );
    } catch {
      return false; // The process has exited, or belongs to another user.
    }
  });

/** Kills the processes that were started with the variable, and waits until none is left. */
export const killMarked = async (marker: string): Promise<void> => {
  if (process.platform !== 'linux') return;
  await waitFor(() => expect(signalMarked(marker)).toEqual([]));
};
