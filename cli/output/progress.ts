/** Reports the progress of long-running work on standard error. */

import { styleText } from 'node:util';
import type { ReportActivity } from '../../protocol/activity.ts';
import { printError } from '../../runtime/io/live-output.ts';

/**
 * Minimum interval between progress reports. The interval grows in proportion to the elapsed time.
 */
const INTERVAL_MS_MIN = 2_000;
const INTERVAL_RATIO = 0.05;

/**
 * Creates a throttled progress reporter. The interval between reports grows with the elapsed time.
 */
export const createProgressReporter = (): ((text: () => string) => void) => {
  const startedMs = performance.now();
  let dueMs = startedMs + INTERVAL_MS_MIN;
  return (text) => {
    const nowMs = performance.now();
    if (nowMs < dueMs) return;
    dueMs = nowMs + Math.max(INTERVAL_MS_MIN, INTERVAL_RATIO * (nowMs - startedMs));
    printError(styleText('dim', text()));
  };
};

const POLL_INTERVAL_MS = 250;

/** Runs a job, and shows its latest activity, both while it computes and while it waits. */
export const withProgress = async <T>(
  firstActivity: string,
  job: (onProgress: ReportActivity) => Promise<T>,
): Promise<T> => {
  const report = createProgressReporter();
  let latest = firstActivity;
  const show = () => report(() => latest);
  const timer = setInterval(show, POLL_INTERVAL_MS);
  try {
    return await job((activity) => {
      latest = activity;
      show();
    });
  } finally {
    clearInterval(timer);
  }
};
