/**
 * Raises the scheduling priority of a lamp driver that feeds a watchdog. A low nice value alone is
 * not enough: Linux applies it only within a session or control group, and under load such a driver
 * has waited more than 200 ms for a CPU. Node.js has no API for real-time scheduling, so the `chrt`
 * utility sets it.
 */
import { execFile } from 'node:child_process';
import { constants, setPriority } from 'node:os';

/** Below the kernel's interrupt threads (50). `LimitRTPRIO` in the systemd unit allows it. */
const REAL_TIME_PRIORITY = 10;

let isRequested = false;

/** Requests real-time priority for all threads, once. Calls `onDenied` if that is not possible. */
export const raisePriority = (onDenied: () => void): void => {
  if (isRequested) return;
  isRequested = true;
  const options = ['--rr', '--all-tasks', '--reset-on-fork', '--pid'];
  execFile('chrt', [...options, `${REAL_TIME_PRIORITY}`, `${process.pid}`], (error) => {
    if (!error) return;
    try {
      setPriority(constants.priority.PRIORITY_HIGHEST);
    } catch {
      // Not permitted either.
    }
    onDenied();
  });
};
