/**
 * The NTCIP objects that Greenwave uses, by their names in the MIB. The numbers are those of NTCIP
 * 1202 v02 and v03, "Object Definitions for Actuated Signal Controllers" (AASHTO, ITE and NEMA).
 */
const ASC = '1.3.6.1.4.1.1206.4.2.1';

/** Scalars, without their instance. */
export const SCALARS = {
  maxPhases: `${ASC}.1.1`,
  maxVehicleDetectors: `${ASC}.2.1`,
  maxPedestrianDetectors: `${ASC}.2.6`,
  unitBackupTime: `${ASC}.3.3`,
  unitControlStatus: `${ASC}.3.5`,
  unitFlashStatus: `${ASC}.3.6`,
  unitUserDefinedBackupTime: `${ASC}.3.19`,
  coordPatternStatus: `${ASC}.4.10`,
  systemPatternControl: `${ASC}.4.14`,
  maxPreempts: `${ASC}.6.1`,
  maxOverlaps: `${ASC}.9.1`,
} as const;
export type Scalar = keyof typeof SCALARS;

const COLUMNS = {
  phaseWalk: '1.2.1.2',
  phasePedestrianClear: '1.2.1.3',
  phaseMinimumGreen: '1.2.1.4',
  phasePassage: '1.2.1.5',
  phaseMaximum1: '1.2.1.6',
  phaseYellowChange: '1.2.1.8',
  phaseRedClear: '1.2.1.9',
  phaseTimeToReduce: '1.2.1.15',
  phaseDynamicMaxLimit: '1.2.1.18',
  phaseOptions: '1.2.1.21',
  phaseRing: '1.2.1.22',
  phaseConcurrency: '1.2.1.23',
  phaseStatusGroupYellows: '1.4.1.3',
  phaseStatusGroupGreens: '1.4.1.4',
  phaseStatusGroupPedClears: '1.4.1.6',
  phaseStatusGroupWalks: '1.4.1.7',
  phaseStatusGroupVehCalls: '1.4.1.8',
  phaseStatusGroupPedCalls: '1.4.1.9',
  phaseStatusGroupPhaseOns: '1.4.1.10',
  phaseStatusGroupPhaseNexts: '1.4.1.11',
  phaseControlGroupPhaseOmit: '1.5.1.2',
  phaseControlGroupPedOmit: '1.5.1.3',
  phaseControlGroupHold: '1.5.1.4',
  phaseControlGroupForceOff: '1.5.1.5',
  phaseControlGroupVehCall: '1.5.1.6',
  phaseControlGroupPedCall: '1.5.1.7',
  vehicleDetectorOptions: '2.2.1.2',
  vehicleDetectorCallPhase: '2.2.1.4',
  vehicleDetectorSwitchPhase: '2.2.1.5',
  vehicleDetectorDelay: '2.2.1.6',
  vehicleDetectorExtend: '2.2.1.7',
  vehicleDetectorQueueLimit: '2.2.1.8',
  vehicleDetectorFailTime: '2.2.1.12',
  vehicleDetectorStatusGroupActive: '2.4.1.2',
  vehicleDetectorStatusGroupAlarms: '2.4.1.3',
  pedestrianDetectorStatusGroupActive: '2.9.1.2',
  pedestrianDetectorStatusGroupAlarms: '2.9.1.3',
  preemptState: '6.2.1.16',
  sequenceData: '7.3.1.3',
  ringStatus: '7.6.1.1',
  overlapType: '9.2.1.2',
  overlapIncludedPhases: '9.2.1.3',
  overlapModifierPhases: '9.2.1.4',
  overlapStatusGroupYellows: '9.4.1.3',
  overlapStatusGroupGreens: '9.4.1.4',
} as const;
export type Column = keyof typeof COLUMNS;

/** Returns the OID of a table cell. */
export const oidOf = (column: Column, ...index: readonly number[]): string =>
  `${ASC}.${COLUMNS[column]}.${index.join('.')}`;

/** The bits of `phaseOptions`, from bit 0. */
export const PHASE_OPTIONS = [
  'enabled',
  'flashEntry',
  'flashExit',
  'nonActuated1',
  'nonActuated2',
  'nonLocking',
  'minimumRecall',
  'maximumRecall',
  'pedestrianRecall',
  'softRecall',
  'dualEntry',
  'simultaneousGapDisable',
  'guaranteedPassage',
  'restInWalk',
  'conditionalService',
  'addedInitialCalculation',
] as const;
export type PhaseOption = (typeof PHASE_OPTIONS)[number];
/** The bits of `vehicleDetectorOptions`, from bit 0. */
export const DETECTOR_OPTIONS = [
  'volume',
  'occupancy',
  'yellowLock',
  'redLock',
  'passage',
  'addedInitial',
  'queue',
  'call',
] as const;
export type DetectorOption = (typeof DETECTOR_OPTIONS)[number];

/** Values of `systemPatternControl` and `coordPatternStatus`. */
export const PATTERN = { standby: 0, free: 254, flash: 255 } as const;
/** The value of `unitFlashStatus` during normal operation. */
export const NOT_FLASH = 2;
/** Values of `preemptState`. */
export const PREEMPT_STATE = {
  notActive: 2,
  notActiveWithCall: 3,
  entryStarted: 4,
  trackService: 5,
  dwell: 6,
  exitStarted: 8,
  maxPresence: 9,
} as const;
/** The value of `unitControlStatus` after the backup timer has fired. */
export const BACKUP_MODE = 4;
/** Values of `unitControlStatus`: manual, remoteManualControl and localManualControl. */
export const MANUAL_CONTROL: readonly number[] = [5, 9, 10];
/** Values of `unitControlStatus`: systemControl and systemStandby. */
export const SYSTEM_CONTROL: readonly number[] = [2, 3];

/** Returns the numbers from 1 to `count`. */
export const numbersUpTo = (count: number): number[] =>
  Array.from({ length: count }, (_, k) => k + 1);

/** Returns the group, a bit mask of eight phases or detectors, that contains a number. */
export const groupOf = (number: number): number => Math.ceil(number / 8);

/** Returns the numbers whose bits are set in a group. */
export const decodeMask = (mask: number, group: number): number[] => {
  const numbers: number[] = [];
  for (let bit = 0; mask >> bit > 0; bit += 1) {
    if ((mask >> bit) & 1) numbers.push(8 * (group - 1) + bit + 1);
  }
  return numbers;
};

/** Returns the bit mask of those numbers that belong to a group. */
export const encodeMask = (numbers: readonly number[], group: number): number =>
  numbers.reduce((mask, n) => (groupOf(n) === group ? mask | (1 << ((n - 1) % 8)) : mask), 0);
