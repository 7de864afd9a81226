/** The type of a timing warning, shared by the modules that find them. */
import type { Problem } from '../assert.ts';

export type TimingWarningCode =
  | 'unlistedConflict'
  | 'shortBuffer'
  | 'shortPedestrianClearance'
  | 'shortAmber'
  | 'shortSplit'
  | 'yellowTrap'
  | 'avoidedYellowTrap'
  | 'turnBesideRed'
  | 'sharedGreen'
  | 'unsharedFace'
  | 'implausibleValue'
  | 'noConflict'
  | 'lateWalk'
  | 'conflictingFlash'
  | 'ignoredFaultDisplay'
  | 'unusedMainStreet'
  | 'ignoredSchedule'
  | 'unscheduledIntersection'
  | 'unstatedOpposing'
  | 'unstatedLeadingInterval'
  | 'greenTooLong'
  | 'intergreenTooLong'
  | 'waitingLimit';

/**
 * Timing that is valid but that a traffic engineer should review. The path is relative to the
 * intersection, unless it starts with `plans`.
 */
export interface TimingWarning extends Problem {
  /** Identifies the kind of warning. The wording of the message may change between releases. */
  readonly code: TimingWarningCode;
}
