/** The programming of a virtual controller, and a built-in eight-phase intersection. */

export interface PhaseTiming {
  readonly number: number;
  readonly ring: number;
  /** The concurrency group. Phases of different rings in one group can run together. */
  readonly barrier: number;
  readonly minGreenS: number;
  readonly maxGreenS: number;
  readonly passageS: number;
  readonly yellowS: number;
  readonly redClearS: number;
  /** 0 for a phase without a pedestrian movement. */
  readonly walkS: number;
  readonly pedClearS: number;
  readonly recall: 'none' | 'minimum' | 'maximum';
  readonly hasPedRecall: boolean;
  /** True if a walk lasts until there is a serviceable conflicting call. */
  readonly restsInWalk?: boolean;
  /** True if the phase starts without a call when its ring has no other call in its group. */
  readonly isDualEntry: boolean;
}

export interface Pattern {
  readonly number: number;
  readonly cycleS: number;
  /** The time from system time zero to the start of the first coordinated green. */
  readonly offsetS: number;
  /** The split of each phase, including yellow and red clearance, keyed by phase number. */
  readonly splitsS: Readonly<Record<number, number>>;
  readonly coordinatedPhases: readonly number[];
  /** True if a phase may exceed its maximum green to use time that earlier phases left over. */
  readonly isMaxInhibited: boolean;
}

export interface Channel {
  readonly type: 'vehicle' | 'pedestrian' | 'overlap';
  /** The number of the phase or overlap. */
  readonly source: number;
}

/** In the lists without a `number`, the first entry is number 1. */
export interface ControllerDatabase {
  /** The phases of each ring are in sequence order. */
  readonly phases: readonly PhaseTiming[];
  /** The phase that each vehicle detector calls and extends. Calls are not locked. */
  readonly vehicleDetectors: readonly number[];
  /** Departures from that, by detector number. A delay applies while the phase is not green. */
  readonly detectorSettings?: Readonly<Record<number, { isCountOnly?: boolean; delayS?: number }>>;
  /** The phase that each push button calls. */
  readonly pedestrianDetectors: readonly number[];
  /** The included phases of each overlap. */
  readonly overlaps: readonly (readonly number[])[];
  readonly channels: readonly Channel[];
  /** The dwell phases of each preempt. A lower number has priority. */
  readonly preempts: readonly (readonly number[])[];
  readonly patterns: readonly Pattern[];
  /** The pattern that runs without a system command. 0 means free operation. */
  readonly localPattern: number;
  readonly backupTimeS: number;
  /** Replaces `backupTimeS` unless it is 0. */
  readonly userDefinedBackupTimeS: number;
}

/** Assigns channels to vehicle phases, pedestrian phases and overlaps, in that order. */
export const assignChannels = (
  phases: readonly PhaseTiming[],
  overlaps: ControllerDatabase['overlaps'],
): Channel[] => {
  const sorted = phases.toSorted((a, b) => a.number - b.number);
  return [
    ...sorted.map(({ number }): Channel => ({ type: 'vehicle', source: number })),
    ...sorted
      .filter(({ walkS }) => walkS > 0)
      .map(({ number }): Channel => ({ type: 'pedestrian', source: number })),
    ...overlaps.map((_, k): Channel => ({ type: 'overlap', source: k + 1 })),
  ];
};

const LEFT_TURN = { minGreenS: 5, maxGreenS: 15, passageS: 2, yellowS: 3, redClearS: 1 };
const MAIN_STREET = { minGreenS: 10, maxGreenS: 40, passageS: 3, yellowS: 4, redClearS: 1.5 };
const SIDE_STREET = { minGreenS: 7, maxGreenS: 25, passageS: 2.5, yellowS: 3.5, redClearS: 2 };

const createStandardPhase = (number: number): PhaseTiming => {
  const isThrough = number % 2 === 0;
  const barrier = (number - 1) % 4 < 2 ? 1 : 2;
  const through = barrier === 1 ? MAIN_STREET : SIDE_STREET;
  return {
    number,
    ring: number <= 4 ? 1 : 2,
    barrier,
    ...(isThrough ? through : LEFT_TURN),
    walkS: isThrough ? 7 : 0,
    pedClearS: isThrough ? 12 : 0,
    recall: isThrough && barrier === 1 ? 'minimum' : 'none',
    hasPedRecall: false,
    isDualEntry: isThrough,
  };
};

/** The standard NEMA intersection: leading left turns, with phases 2 and 6 on the main street. */
export const defaultDatabase = (
  overrides: Partial<ControllerDatabase> = {},
): ControllerDatabase => {
  const numbers = [1, 2, 3, 4, 5, 6, 7, 8];
  const phases = overrides.phases ?? numbers.map(createStandardPhase);
  // Right turns that also run with the complementary left turn.
  const overlaps = overrides.overlaps ?? [
    [2, 3],
    [4, 5],
  ];
  return {
    phases,
    vehicleDetectors: numbers,
    pedestrianDetectors: [2, 4, 6, 8],
    overlaps,
    channels: assignChannels(phases, overlaps),
    preempts: [
      [2, 6],
      [4, 8],
    ],
    patterns: [
      {
        number: 1,
        cycleS: 90,
        offsetS: 0,
        splitsS: { 1: 14, 2: 36, 3: 14, 4: 26, 5: 14, 6: 36, 7: 14, 8: 26 },
        coordinatedPhases: [2, 6],
        isMaxInhibited: true,
      },
    ],
    localPattern: 0,
    backupTimeS: 5,
    userDefinedBackupTimeS: 0,
    ...overrides,
  };
};

/** Converts seconds to the controller's unit of time. */
export const toTenths = (seconds: number): number => Math.round(seconds * 10);

/** Returns the distinct rings or barriers of some phases, in ascending order. */
export const listDistinct = (phases: readonly PhaseTiming[], key: 'ring' | 'barrier'): number[] =>
  [...new Set(phases.map((phase) => phase[key]))].sort((a, b) => a - b);
