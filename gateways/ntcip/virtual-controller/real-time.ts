/** Steps a virtual controller in real time. */

const STEP_MS = 100;

/**
 * Calls `step` once for every 100 ms of monotonic time, and catches up after a delay, so that the
 * controller's time does not drift. A failed step ends the run. Returns a function that stops it.
 */
export const runInRealTime = (
  step: () => void | Promise<void>,
  onError: (error: unknown) => void = (error) => {
    throw error;
  },
): (() => void) => {
  let dueMs = performance.now();
  let isStopped = false;
  let timer: NodeJS.Timeout | undefined;
  const schedule = () => {
    dueMs += STEP_MS;
    if (!isStopped) timer = setTimeout(run, Math.max(0, dueMs - performance.now()));
  };
  const run = () => Promise.resolve().then(step).then(schedule, onError);
  schedule();
  return () => {
    isStopped = true;
    clearTimeout(timer);
  };
};
