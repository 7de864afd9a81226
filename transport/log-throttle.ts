/**
 * Rate-limits log messages about errors that untrusted peers can trigger. Otherwise anyone could
 * flood the log and hide important messages.
 */
import { TROUBLE_MS_MIN } from './limits.ts';

/**
 * Logs an error. `kind` is the throttling key and must come from a small fixed set; `message`
 * describes this occurrence.
 */
export type ReportTrouble = (kind: string, message: string) => void;

/**
 * Creates a logger that passes on the first message of each kind, and then at most one per
 * `LOG_THROTTLE_INTERVAL_MS`, with a count of the suppressed messages. `now` must be monotonic.
 */
export const throttleLog = (
  tell: (message: string) => void,
  now: () => number = () => performance.now(),
): ReportTrouble => {
  const kinds = new Map<string, { toldAt: number; untold: number }>();
  return (kind, message) => {
    const before = kinds.get(kind);
    if (before && now() - before.toldAt < TROUBLE_MS_MIN) {
      before.untold += 1;
      return;
    }
    kinds.set(kind, { toldAt: now(), untold: 0 });
    tell(before?.untold ? `${message} (${before.untold} similar messages suppressed)` : message);
  };
};
