/**
 * A snapshot of an intersection in the terms of the signal exchange list (SXL), from which the
 * gateway derives all statuses. Signal groups, detector logics, inputs and plans are identified by
 * their external numbers. An absent field means that the value is currently unknown.
 */
import type { Lamp } from '../../../protocol/cabinet/lamp.ts';

/**
 * The operating mode of the whole intersection. `startup` is the red period between flashing or
 * dark mode and the first green. `flash` and `dark` result from an override; `failure` is flashing
 * or dark mode without an override.
 */
export type FunctionalPosition = 'control' | 'startup' | 'flash' | 'dark' | 'failure';

/** The predicted time of a signal change, in milliseconds since the Unix epoch. */
export interface Forecast {
  readonly minMs: number;
  readonly maxMs?: number;
  readonly likelyMs?: number;
  /**
   * The confidence of the prediction for the most likely time of a signal change, from 0 to 100.
   */
  readonly confidence?: number;
}

export interface SignalGroup {
  readonly number: number;
  readonly lamp?: Lamp;
  /** Time since the signal group's lamp last changed, in seconds. */
  readonly sinceS: number;
  readonly minGreenS: number;
  /** True if the signal group has demand: traffic is either waiting at red or passing on green. */
  readonly hasDemand: boolean;
  readonly nextGreen?: Forecast;
  readonly nextRed?: Forecast;
}

/** A binary signal: a detector logic, an input or an output. */
export interface BinarySignal {
  readonly number: number;
  readonly isOn?: boolean;
  readonly isForced: boolean;
  /** Loop detector sensitivity, if an override has set it. */
  readonly sensitivity?: number;
}

/** Traffic data of one detector logic. Values that could not be measured are absent. */
export interface TrafficData {
  readonly vehicles?: number;
  /** Average speed in km/h. */
  readonly speedKmh?: number;
  /** Percentage of the time during which the detector was occupied. */
  readonly occupancy?: number;
}

/** The period of a traffic count, on the site's clock. */
export interface CountInterval {
  readonly startMs: number;
  readonly endMs: number;
}

/** Traffic totals are retained for each second of the last 15 minutes, and each minute of a day. */
export const COUNT_RESOLUTIONS = [
  { stepMs: 1_000, longestMs: 900_000 },
  { stepMs: 60_000, longestMs: 86_400_000 },
] as const;

export const isCountIntervalSupported = (intervalMs: number): boolean =>
  COUNT_RESOLUTIONS.some(
    ({ stepMs, longestMs }) => intervalMs % stepMs === 0 && intervalMs <= longestMs,
  );

/** Traffic data since `startMs`, keyed by detector logic number. */
export interface TrafficCount {
  readonly startMs: number;
  readonly byDetector: ReadonlyMap<number, TrafficData>;
}

export interface TimePlan {
  readonly number: number;
  /** 0 if the intersection runs free. */
  readonly cycleS: number;
  /** The time by which the local cycle is ahead of the base cycle. */
  readonly offsetS: number;
  /** Green extension (dynamic band) of each stage, in seconds and in stage order. */
  readonly extensionsS: readonly number[];
}

/**
 * A time table entry: the minute after midnight at which a plan starts. If `plan` is absent, the
 * controller selects the plan.
 */
export interface TimeTableEntry {
  readonly minute: number;
  readonly plan?: number;
}

/**
 * The time tables, and the number of the table that applies on each day of the week (Monday first,
 * 0 for no table).
 */
export interface WeekTables {
  readonly week: readonly number[];
  readonly tables: readonly {
    readonly number: number;
    readonly switches: readonly TimeTableEntry[];
  }[];
}

export interface PriorityRequest {
  readonly id: string;
  readonly changedMs: number;
  readonly state:
    | 'received'
    | 'queued'
    | 'activated'
    | 'completed'
    | 'timeout'
    | 'stale'
    | 'rejected';
}

export const isFinalPriorityState = (state: PriorityRequest['state']): boolean =>
  state !== 'received' && state !== 'queued' && state !== 'activated';

export interface Controller {
  /** Current time on the site's clock, in milliseconds since the Unix epoch. */
  readonly nowMs: number;
  /** True while a node of the intersection responds to the gateway. */
  readonly isInContact: boolean;
  /** False until the gateway has received the replicated state, which requires a leader. */
  readonly hasDistrictState: boolean;
  readonly position?: FunctionalPosition;
  /** Set if no signal group is in normal control, whether by an override or because of a fault. */
  readonly outage?: 'yellowFlash' | 'redFlash' | 'dark';
  readonly groups: readonly SignalGroup[];
  readonly detectors: readonly BinarySignal[];
  readonly inputs: readonly BinarySignal[];
  readonly outputs: readonly BinarySignal[];
  /**
   * True if a manual control override (`isManual`) or a fixed-time override (`isFixed`) is active.
   */
  readonly isManual?: boolean;
  readonly isFixed?: boolean;
  /**
   * True if the intersection runs the district's plan in coordination with the other intersections.
   */
  readonly isCoordinated?: boolean;
  /** One-based index of the current stage. */
  readonly stage?: number;
  readonly plan?: number;
  readonly isPlanForced: boolean;
  readonly cycleS?: number;
  /**
   * Base cycle counter (common to the district) and local cycle counter (the base counter plus the
   * offset), in seconds.
   */
  readonly baseCycleS?: number;
  readonly ownCycleS?: number;
  readonly plans: readonly TimePlan[];
  readonly timetable: WeekTables;
  /**
   * The numbers of the active emergency routes (preemptions), and the number of the route that was
   * active most recently.
   */
  readonly routes: readonly number[];
  readonly lastRoute: number;
  readonly priorities: readonly PriorityRequest[];
  /**
   * If the supervisor is disconnected for this many minutes, its signal timing changes expire. 0
   * disables the timeout.
   */
  readonly bandTimeoutMinutes: number;
  readonly version: string;
  /** The configuration of the intersection and its plans, with its SHA-256 checksum. */
  readonly parameters: {
    readonly base64: string;
    readonly sha256: string;
    readonly sinceMs: number;
  };
  /**
   * Returns the traffic counts of an interval, or undefined if the gateway has not observed all of
   * it. Without an interval, returns the counts since the start of the current minute.
   */
  readonly count: (interval?: CountInterval) => TrafficCount | undefined;
}
