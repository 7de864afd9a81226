/** Tells the user what a long generation is doing. Its output does not affect the tests. */

const INTERVAL_MS = 2_000;

/** Receives the current activity, such as `exploring door, 1,200 steps`. */
export type ReportProgress = (activity: string) => void;

/** Returns a reporter that prints the current activity at most every two seconds. */
export const createProgressPrinter = (print: (line: string) => void): ReportProgress => {
  const startMs = performance.now();
  let dueMs = INTERVAL_MS;
  return (activity) => {
    const elapsedMs = performance.now() - startMs;
    if (elapsedMs < dueMs) return;
    dueMs = elapsedMs + INTERVAL_MS;
    print(`${Math.round(elapsedMs / 1000)} s: ${activity}`);
  };
};
