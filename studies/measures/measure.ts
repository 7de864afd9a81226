/**
 * Types that define a performance measure. Names, columns and semantics follow Oregon DOT's `atspm`
 * package, so that the results are comparable with its output and can replace it.
 */
import type { Detector, Purpose } from '../../formats/event-log/detectors.ts';
import type { LogEvent } from '../../formats/event-log/log-event.ts';

/** A table cell. For a `Date`, the UTC fields hold the local time at the intersection. */
export type Value = string | number | boolean | Date | null;
export type Row = Readonly<Record<string, Value>>;

/** The name of a performance measure, as in Oregon DOT's `atspm` package. */
export type MeasureName =
  | 'has_data'
  | 'actuations'
  | 'arrival_on_green'
  | 'split_failures'
  | 'yellow_red'
  | 'phase_wait'
  | 'terminations'
  | 'splits'
  | 'coordination'
  | 'coordination_agg'
  | 'communications'
  | 'ped_delay'
  | 'full_ped'
  | 'detector_health'
  | 'timeline';

/** The definition of a performance measure's result table. */
export interface MeasureInfo {
  readonly name: MeasureName;
  /** A short description of the measure. */
  readonly title: string;
  /** The column names, in display order. */
  readonly columns: readonly string[];
}

/** The controller whose events are aggregated, with the aggregation settings. */
export interface Cabinet {
  readonly device: string;
  readonly detectors: readonly Detector[];
  /** Returns the time of the last event in any log. It grows when the local time goes back. */
  readonly lastAt: () => number;
  /** Converts the time of an event, which never goes back, to the time of day at the intersection. */
  readonly toLocalTime: (at: number) => number;
  /** The length of each time bin. */
  readonly binMs: number;
  /** True if `actuations` has a row with a count of zero for each bin in which a detector is idle. */
  readonly fillInMissing?: boolean | undefined;
  /** The delay between a vehicle crossing the stop line and its `Yellow_Red` detection. Default: 0. */
  readonly yellowRedLatencyMs?: number | undefined;
  /**
   * Returns the sorted start times of the time bins in which the log has no gaps. Call this only
   * after all events have been added.
   */
  readonly completeBins: () => readonly number[];
}

/** Aggregates the events of one controller. */
export interface Aggregator {
  /** Adds an event. Events must be unique, and sorted by time, code and parameter. */
  readonly add: (event: LogEvent) => void;
  /** Ends whatever is being timed, because events after `at` are missing from the log. */
  readonly interrupt?: (at: number) => void;
  /** Emits the remaining rows. Called after the last event. */
  readonly end: () => void;
}

export interface Measure extends MeasureInfo {
  /** The event codes that the measure reads. Its aggregator receives no other events. */
  readonly codes: readonly number[];
  /** The detector function that the measure requires. Other detectors are ignored. */
  readonly purpose?: Purpose;
  /** An event code that the logs must contain for the measure to be computed. */
  readonly requiredCode?: number;
  /** Minimum number of days that the logs must cover for the measure to produce rows. */
  readonly daysMin?: number;
  /** True if rows are aggregated by bin. Bins in which the log has gaps are omitted. */
  readonly isBinned: boolean;
  readonly count: (cabinet: Cabinet, emit: (row: Row) => void) => Aggregator;
}
