/** The conditions under which Greenwave must not steer, and how long it waits after each. */
import { MANUAL_CONTROL, NOT_FLASH, PATTERN, PREEMPT_STATE } from '../controller/objects.ts';
import type { Status } from '../controller/status.ts';

/** The time for which a cause must have been absent before steering resumes. */
export const RESUME_DELAYS_MS = {
  stale: 5_000,
  slow: 10_000,
  /** The controller was lost and may have been replaced, so its configuration is being read. */
  unverified: 0,
  missingObjects: 5_000,
  mismatch: 5_000,
  backupTimer: 5_000,
  flash: 30_000,
  preemption: 10_000,
  manual: 30_000,
  otherWriter: 60_000,
  writeFailed: 60_000,
  guard: 300_000,
  /** A call has exceeded its limit under the controller's own program, as in a long preemption. */
  overdueCall: 5_000,
  /** The backup timer has not yet cleared the last write, Greenwave's own or another system's. */
  settling: 0,
} as const;
export type Cause = keyof typeof RESUME_DELAYS_MS;

export interface Suspension {
  readonly cause: Cause;
  readonly reason: string;
}

/** The age at which a status is stale. */
export const STATUS_AGE_MS_MAX = 1_500;
export const BACKUP_TIME_S = { min: 1, max: 10 } as const;

/** With fewer polls a second, more than one actuation in ten is missed. */
const POLL_RATE_MIN = 4;

export interface LinkState {
  /** Polls a second, once they have been measured. */
  readonly rate: number | undefined;
  /** False if the configuration has not been read since the controller was last lost. */
  readonly isVerified: boolean;
}

/** Returns the condition of the link that rules out steering, if there is one. */
export const findLinkCondition = ({ rate, isVerified }: LinkState): Suspension | undefined => {
  if (!isVerified) return { cause: 'unverified', reason: 'reading the configuration again' };
  if (rate === undefined) return { cause: 'settling', reason: 'measuring the poll rate' };
  if (rate >= POLL_RATE_MIN) return undefined;
  return {
    cause: 'slow',
    reason: `the controller answers ${rate} polls a second, and steering needs ${POLL_RATE_MIN}`,
  };
};

/** Returns the condition of the controller that rules out steering, if there is one. */
export const findControllerCondition = (
  status: Status | undefined,
  nowMs: number,
): Suspension | undefined => {
  if (!status || nowMs - status.oldestMs > STATUS_AGE_MS_MAX) {
    return { cause: 'stale', reason: 'the status of the controller is stale' };
  }
  const { missing, backupTimeS = 0, flashStatus, pattern, preemptStates, controlStatus } = status;
  if (missing.length > 0) {
    return { cause: 'missingObjects', reason: `the controller lacks ${missing.join(', ')}` };
  }
  if (flashStatus !== NOT_FLASH || pattern === PATTERN.flash) {
    return { cause: 'flash', reason: 'the controller is in flash' };
  }
  const preempt = preemptStates.findIndex((state) => state !== PREEMPT_STATE.notActive) + 1;
  if (preempt > 0) return { cause: 'preemption', reason: `preempt ${preempt} is active` };
  if (MANUAL_CONTROL.includes(controlStatus ?? 0)) {
    return { cause: 'manual', reason: 'the controller is under manual control' };
  }
  const { min, max } = BACKUP_TIME_S;
  if (backupTimeS >= min && backupTimeS <= max) return undefined;
  return {
    cause: 'backupTimer',
    reason:
      `the effective backup time is ${backupTimeS} s; on the controller, set unitBackupTime to ` +
      `between ${min} and ${max} s and unitUserDefinedBackupTime to 0`,
  };
};
