/**
 * Encodes the SPAT message of SAE J2735 and ETSI TS 103 301 (module ETSI-ITS-DSRC) in UPER, with one
 * intersection and one event for each signal group. Both standards share the body and differ in
 * the header. Field names are those of the ASN.1. A general ASN.1 compiler would be far larger than
 * these five structures.
 */
import { BitWriter } from './bits.ts';

/** `MovementPhaseState`. */
export const PHASE_STATE = {
  unavailable: 0,
  dark: 1,
  stopThenProceed: 2,
  stopAndRemain: 3,
  preMovement: 4,
  permissiveMovementAllowed: 5,
  protectedMovementAllowed: 6,
  permissiveClearance: 7,
  protectedClearance: 8,
  cautionConflictingTraffic: 9,
} as const;

/** The positions of the bits of `IntersectionStatusObject`. */
export const STATUS_BIT = {
  manualControlIsEnabled: 0,
  failureFlash: 2,
  preemptIsActive: 3,
  signalPriorityIsActive: 4,
  fixedTimeOperation: 5,
  trafficDependentOperation: 6,
  standbyOperation: 7,
  failureMode: 8,
  off: 9,
  noValidSPATisAvailableAtThisTime: 13,
} as const;
export type StatusName = keyof typeof STATUS_BIT;

/** `TimeChangeDetails`. Times are tenths of a second in the current or next UTC hour. */
export interface Timing {
  readonly startTime?: number;
  readonly minEndTime: number;
  readonly maxEndTime?: number;
  readonly likelyTime?: number;
  readonly confidence?: number;
  readonly nextTime?: number;
}

export interface MovementState {
  readonly signalGroup: number;
  readonly eventState: number;
  readonly timing: Timing;
}

export interface Spat {
  /** The minute of the year, at the level of the message. */
  readonly minute?: number;
  readonly region?: number | undefined;
  readonly id: number;
  readonly revision: number;
  readonly status: readonly StatusName[];
  /** The minute of the year, at the level of the intersection. */
  readonly moy?: number;
  /** Milliseconds in the minute. */
  readonly timeStamp: number;
  readonly states: readonly MovementState[];
}

/** Widths of the constrained types. A list's length is written minus 1. */
export const WIDTH = {
  minuteOfTheYear: 20,
  dSecond: 16,
  timeMark: 16,
  confidence: 4,
  roadRegulatorId: 16,
  intersectionId: 16,
  msgCount: 7,
  status: 16,
  signalGroupId: 8,
  phaseState: 4,
  intersectionList: 5,
  movementList: 8,
  eventList: 4,
};

/** Marks a field that is never sent, and the extension bit that opens an extensible sequence. */
const [ABSENT, NO_EXTENSION] = [undefined, undefined];

export const encodeSpat = (spat: Spat): Buffer => {
  const bits = new BitWriter();
  // SPAT: timeStamp, name, regional.
  bits.writePresence(NO_EXTENSION, spat.minute, ABSENT, ABSENT);
  bits.writeOptional(spat.minute, WIDTH.minuteOfTheYear);
  bits.write(0, WIDTH.intersectionList);
  // IntersectionState: name, moy, timeStamp, enabledLanes, maneuverAssistList, regional.
  bits.writePresence(NO_EXTENSION, ABSENT, spat.moy, spat.timeStamp, ABSENT, ABSENT, ABSENT);
  bits.writePresence(spat.region);
  bits.writeOptional(spat.region, WIDTH.roadRegulatorId);
  bits.write(spat.id, WIDTH.intersectionId);
  bits.write(spat.revision, WIDTH.msgCount);
  const status = spat.status.reduce((sum, name) => sum | (0x8000 >> STATUS_BIT[name]), 0);
  bits.write(status, WIDTH.status);
  bits.writeOptional(spat.moy, WIDTH.minuteOfTheYear);
  bits.write(spat.timeStamp, WIDTH.dSecond);
  bits.write(spat.states.length - 1, WIDTH.movementList);
  for (const state of spat.states) writeMovementState(bits, state);
  return bits.toBuffer();
};

const writeMovementState = (bits: BitWriter, state: MovementState): void => {
  // MovementState: movementName, maneuverAssistList, regional.
  bits.writePresence(NO_EXTENSION, ABSENT, ABSENT, ABSENT);
  bits.write(state.signalGroup, WIDTH.signalGroupId);
  bits.write(0, WIDTH.eventList);
  // MovementEvent: timing, speeds, regional.
  bits.writePresence(NO_EXTENSION, state.timing, ABSENT, ABSENT);
  bits.write(state.eventState, WIDTH.phaseState);
  const { startTime, minEndTime, maxEndTime, likelyTime, confidence, nextTime } = state.timing;
  bits.writePresence(startTime, maxEndTime, likelyTime, confidence, nextTime);
  for (const mark of [startTime, minEndTime, maxEndTime, likelyTime]) {
    bits.writeOptional(mark, WIDTH.timeMark);
  }
  bits.writeOptional(confidence, WIDTH.confidence);
  bits.writeOptional(nextTime, WIDTH.timeMark);
};
