/** Waiting in real time, for tests of sockets and processes. */
import { vi } from 'vitest';

/** Vitest's default of one second is too short on a busy host. */
const WAIT_MS = 30_000;

/** Repeats `check` until it no longer throws. */
export const waitFor = <T>(check: () => T | Promise<T>): Promise<T> => vi.waitFor(check, WAIT_MS);
