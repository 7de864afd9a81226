/**
 * What a performance measure is. Names, columns and meaning are those of Oregon DOT's `atspm`
 * package, so that results can be compared with it and replace it.
 */
import type { Detector, Purpose } from '../detectors.ts';
import type { LogEvent } from '../log-event.ts';

/** A table cell. A `Date` holds the local time at the intersection as if it were UTC. */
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
  | 'ped_delay'
  | 'full_ped'
  | 'detector_health'
  | 'timeline';

/** Describes the table of a performance measure. */
export interface MeasureInfo {
  readonly name: MeasureName;
  /** A short description of the measure. */
  readonly title: string;
  /** The column names, in display order. */
  readonly columns: readonly string[];
}

/** The cabinet whose events are counted. */
export interface Cabinet {
  readonly device: string;
  readonly detectors: readonly Detector[];
  /** When the last event of all logs was. */
  readonly to: number;
  /** The length of an interval. */
  readonly binMs: number;
  /** The beginnings of the intervals without gaps, in order. To be called after the last event. */
  readonly completeBins: () => readonly number[];
}

/** Counts the events of one cabinet. */
export interface Count {
  /** Events come in order of time, then of code and parameter, and each once. */
  readonly add: (event: LogEvent) => void;
  /** After the last event: gives the rows that were not given yet. */
  readonly end: () => void;
}

export interface Measure extends MeasureInfo {
  /** It counts only detectors of this purpose. */
  readonly purpose?: Purpose;
  /** It cannot be computed from logs without this code. */
  readonly code?: number;
  /** It has no rows for logs of fewer days. */
  readonly daysMin?: number;
  /** Rows are of intervals, and left out where the log has gaps. */
  readonly isBinned: boolean;
  readonly count: (cabinet: Cabinet, give: (row: Row) => void) => Count;
}
