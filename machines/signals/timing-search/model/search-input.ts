/**
 * The input and the result of the timing search. They describe signals, traffic and streets, and
 * belong to no file format.
 *
 * A signal is a ring-and-barrier controller (NEMA TS 2). One with stages has a single ring, in which
 * each stage is a phase, and a lane group lists every stage in which it has green.
 */
import type { ReportActivity } from '../../../../protocol/activity.ts';

/** A phase in a ring. Its split is its green, followed by its amber and its red clearance. */
export interface Phase {
  readonly number: number;
  readonly barrier: number;
  readonly ring: number;
  /** Its place among the phases of its ring in its barrier. */
  readonly position: number;
  /** The start of its green, in the signal's local time. */
  readonly startS: number;
  readonly splitS: number;
  readonly minGreenS: number;
  readonly amberS: number;
  readonly redClearanceS: number;
  /** The walk and the pedestrian clearance. Both are 0 without a crossing. */
  readonly walkS: number;
  readonly flashingDontWalkS: number;
  /** This and the following fields apply only to an actuated signal. */
  readonly recall?: 'minimum' | 'pedestrian' | 'maximum' | 'rest-in-walk' | undefined;
  /** The passage time. */
  readonly gapS?: number | undefined;
  /** True for a fixed force-off: the phase may use the time that earlier phases leave. */
  readonly isForcedOffByClock?: boolean;
  readonly hasDualEntry?: boolean;
  /** The push button calls. */
  readonly pedestriansPerHour?: number;
}

/** The local time of a signal is the common time minus `offsetS`. */
export interface Timing {
  readonly cycleS: number;
  readonly offsetS: number;
  readonly phases: readonly Phase[];
}

/** Lanes that share a queue and their greens. Without a phase, they bypass the signal. */
export interface LaneGroup {
  /** Unique within its signal. */
  readonly id: string;
  /** The movement to which the lanes belong. Other movements may share them. */
  readonly turn: 'left' | 'through' | 'right';
  readonly flowVph: number;
  /** The saturation flow of all its lanes in a protected green. */
  readonly saturationVph: number;
  readonly lanes: number;
  /** The number of lanes, reduced for their unequal use. */
  readonly effectiveLanes: number;
  /** The numbers of its phases. */
  readonly protectedBy: readonly number[];
  readonly permittedBy: readonly number[];
  /** The part of the flow that goes straight on at a speed with a dilemma zone (`DILEMMA_ZONE`). */
  readonly fastVph: number;
  /** Its left turns, if they yield in some green. `opposing` has ids of lane groups. */
  readonly leftTurn?:
    | {
        readonly share: number;
        readonly protectedBy: readonly number[];
        readonly opposing: readonly string[];
      }
    | undefined;
  /** Its right turns that may turn on red, and the lane groups into which they merge. */
  readonly turnOnRed?:
    | { readonly flowVph: number; readonly merging: readonly string[] }
    | undefined;
  /** The lost time of a green, minus its amber and red clearance. The default is 0. */
  readonly lostTimeAdjustS?: number;
  /** The part of a permitted green that pedestrians leave to a turn. The default is 1. */
  readonly pedestrianFactor?: number;
  /** The length and the number of its turn bays. Undefined for lanes of full length. */
  readonly storageM?: number | undefined;
  readonly storageLanes?: number | undefined;
}

/** The street from the previous signal. */
export interface LinkInput {
  readonly from: string;
  readonly lengthM: number;
  readonly travelS: number;
  /** The lane groups of `from` that feed the street, each with the share of its flow that does. */
  readonly sources: readonly { readonly group: string; readonly share: number }[];
}

export interface ApproachInput {
  readonly groups: readonly LaneGroup[];
  readonly link?: LinkInput | undefined;
}

/** A split that every new timing must reach, even if that adds delay. */
export interface RequiredSplit {
  readonly phase: number;
  readonly code: 'min-green' | 'crossing';
  readonly neededS: number;
}

/** The caller's own rules for a signal. Each check returns the first violation, if there is one. */
export interface TimingRules {
  /** Runs during the search. Its result may depend only on how the rings overlap. */
  check(timing: Timing): string | undefined;
  /** Runs once, on the result. */
  checkResult(timing: Timing): string | undefined;
  /** Returns the timing as the controller would take it, for example with a rounded offset. */
  normalise(timing: Timing): Timing;
}

export interface SignalDescription {
  readonly id: string;
  /** `coordinated` and `free` signals are actuated. A free one has no cycle, and never changes. */
  readonly control: 'fixed' | 'coordinated' | 'free';
  /** The configured timing. Its risks are the limits of the search. */
  readonly timing: Timing;
  /** The coordinated phases, which end on time and get the time that the others leave. */
  readonly referencePhases: readonly number[];
  readonly approaches: readonly ApproachInput[];
  /** False if flows are missing. Platoons then go straight on, and its delay does not count. */
  readonly hasCounts: boolean;
  /** True if the main street of a free signal has no detectors. */
  readonly isSemiActuated?: boolean;
  /** True if a count exceeds what its lanes can carry. The signal is then left out of the search. */
  readonly hasImpossibleCounts?: boolean;
}

export interface SignalInput extends SignalDescription {
  /** With `cycle`, the offset may change too, and the greens keep their proportions. */
  readonly mayChange: 'nothing' | 'offset' | 'cycle' | 'everything';
  /** If all connected signals change, this one keeps its offset, or else the first of them. */
  readonly isMaster?: boolean;
  /** The shortest split of each phase. The default holds its minimum green and its crossing. */
  readonly floorsS?: readonly number[];
  readonly requiredSplits?: readonly RequiredSplit[];
  /** The signals whose cycle must still fit this one's. They need not be in the input. */
  readonly partners?: readonly { readonly id: string; readonly cycleS: number }[];
  /** The pairs of phases that may change places, by their indices and grouped by barrier. */
  readonly swappable?: readonly (readonly (readonly [number, number])[])[];
  readonly rules?: TimingRules;
}

/** One direction of a street through several signals. */
export interface RouteInput {
  readonly stops: readonly {
    readonly signal: string;
    /** The lane group and the phases of the through traffic. */
    readonly group: string | undefined;
    readonly phases: readonly number[];
    /** The time from the first stop line, at the speed limit. */
    readonly travelS: number;
    /** True if this signal is coordinated with the previous one today. */
    readonly isCoordinated: boolean;
  }[];
  /** True if its through traffic has priority over all other traffic. */
  readonly isFavoured?: boolean;
}

export interface CycleRange {
  readonly minS: number;
  readonly maxS: number;
}

export interface SearchInput {
  readonly signals: readonly SignalInput[];
  /** The one or two directions of each street. The search also tries their widest green bands. */
  readonly streets?: readonly (readonly RouteInput[])[];
  /** True if through traffic on `streets` must not get clearly worse. */
  readonly keepsProgression?: boolean;
  /** The cycles that are allowed. A signal with another cycle must change, whatever that costs. */
  readonly cycles?: CycleRange | undefined;
  readonly onProgress?: ReportActivity | undefined;
}

/** The expected events in an hour. */
export interface Risks {
  /** The drivers who are in the dilemma zone when their amber begins. */
  readonly dilemmaDrivers: number;
  /** The permitted left turns that still wait at their amber, for an oncoming vehicle. */
  readonly caughtTurns: number;
}

/** The risks include platoons at signals without counts, and the other figures do not. */
export interface Prediction extends Risks {
  readonly flowVph: number;
  /** The means of one vehicle at one signal. */
  readonly delayS: number;
  readonly stops: number;
}

/** Why a signal that may change keeps its timing. */
export interface KeptReason {
  readonly code: 'no-allowed-timing' | 'no-clear-gain' | 'adds-risk';
  readonly message: string;
}

export interface SearchResult {
  /** The new timings by signal. The phases are in the order of the input. */
  readonly retimed: ReadonlyMap<string, Timing>;
  readonly kept: ReadonlyMap<string, KeptReason>;
  readonly before: Prediction;
  readonly after: Prediction;
  /** The new timings if progression did not count. */
  readonly leastDelay: ReadonlyMap<string, Timing>;
}
