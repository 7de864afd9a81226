/**
 * Replaces a session that gets no answers. An SNMP version 3 session is bound to the engine id and
 * the boot counter of its agent (RFC 3414, section 2.2), so it never reaches a spare unit, or one
 * that has lost its counter.
 */
import type { Session } from './session.ts';

/** The time for which every read must have failed. */
const FAILING_MS = 2_000;

export const openRenewingSession = (open: () => Session, now: () => number): Session => {
  let current = open();
  /** Closing a session fails its outstanding requests, so it stays open until the next renewal. */
  let previous: Session | undefined;
  let failingSinceMs: number | undefined;
  let isClosed = false;
  return {
    get: async (oids) => {
      const session = current;
      const response = await session.get(oids);
      if (isClosed || session !== current) return response;
      const hasFailed = 'error' in response && ['timeout', 'refused'].includes(response.error);
      failingSinceMs = hasFailed ? (failingSinceMs ?? now()) : undefined;
      if (failingSinceMs !== undefined && now() - failingSinceMs >= FAILING_MS) {
        previous?.close();
        [previous, current, failingSinceMs] = [current, open(), undefined];
      }
      return response;
    },
    set: (assignments) => current.set(assignments),
    close: () => {
      isClosed = true;
      previous?.close();
      current.close();
    },
  };
};
