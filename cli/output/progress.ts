/** Tells how far long work is, on standard error. */
import pc from 'picocolors';

/** The first pause, and how the pauses grow with the time that has passed. */
const PAUSE_MS = 2_000;
const PAUSE_SHARE = 0.05;

/** Prints the latest text now and then: often at first, and seldom when the work takes hours. */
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
