/**
 * Rate-limits log messages about errors that untrusted peers can trigger. Otherwise anyone could
 * flood the log and hide important messages.
 */
import { LOG_THROTTLE_INTERVAL_MS } from './limits.ts';

/**
 * Logs an error. `kind` is the throttling key and must come from a small fixed set; `message`
 * describes this occurrence.
 */
export type ThrottledLog = (kind: string, message: string) => void;

/**
 * Creates a logger that passes on the first message of each kind, and then at most one per
 * `LOG_THROTTLE_INTERVAL_MS`, with a count of the suppressed messages. `now` must be monotonic.
 */
export const throttleLog = (
  log: (message: string) => void,
  now: () => number = () => performance.now(),
): ThrottledLog => {
  const kinds = new Map<string, { loggedAtMs: number; suppressed: number }>();
  return (kind, message) => {
    const previous = kinds.get(kind);
    if (previous && now() - previous.loggedAtMs < LOG_THROTTLE_INTERVAL_MS) {
      previous.suppressed += 1;
      return;
    }
    kinds.set(kind, { loggedAtMs: now(), suppressed: 0 });
    log(
      previous?.suppressed
        ? `${message} (${previous.suppressed} similar messages suppressed)`
        : message,
    );
  };
};
