/** Reports the progress of long-running work on standard error. */
import pc from 'picocolors';

/**
 * Minimum interval between progress reports. The interval grows in proportion to the elapsed time.
 */
const PAUSE_MS = 2_000;
const PAUSE_SHARE = 0.05;

/**
 * Creates a throttled progress reporter, which prints often at first and rarely once the work has
 * run for hours.
 */
export const progress = (): ((text: () => string) => void) => {
  const startedMs = performance.now();
  let dueMs = startedMs + PAUSE_MS;
  return (text) => {
    const nowMs = performance.now();
    if (nowMs < dueMs) return;
    dueMs = nowMs + Math.max(PAUSE_MS, PAUSE_SHARE * (nowMs - startedMs));
    process.stderr.write(`${pc.dim(text())}\n`);
  };
};
