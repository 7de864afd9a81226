/**
 * Summarises the measures of one signal over several days, short enough for one page. It only
 * aggregates the rows of `greenwave measures`, so the two agree. Times are local, as in those rows.
 */
import type { Detector } from '../../formats/event-log/detectors.ts';
import {
  ALARM_ON,
  DETECTOR_ERRATIC,
  DETECTOR_RESTORED,
} from '../../formats/event-log/event-codes.ts';
import type { LogEvent } from '../../formats/event-log/log-event.ts';
import { GAP_ALARMS } from '../../formats/event-log/log-gaps.ts';
import { createEventAggregator } from './count-events.ts';
import { hasData } from './has-data.ts';
import { findPairs, type Interval } from './intervals.ts';
import type { MeasureName, Row } from './measure.ts';
import { pedDelay } from './ped-delay.ts';
import { phaseWait } from './phase-wait.ts';
import { splitFailures } from './split-failures.ts';
import { terminations } from './terminations.ts';

export const REPORT_BIN_MS = 15 * 60_000;
const DAY_MS = 86_400_000;
const FAULT_NAMES = ['Other', 'Watchdog', 'Stuck Off', 'Stuck On', 'Erratic'];

/** A figure is undefined if the log has no data for it, which is not the same as zero. */
export interface PhaseSummary {
  readonly phase: number;
  readonly longestWaitS: number | undefined;
  readonly skips: number | undefined;
  readonly splitFailures: number | undefined;
  /** The start of the hour that has the most split failures, if there are any. */
  readonly worstHourAt: number | undefined;
  readonly terminations: Readonly<Record<'GapOut' | 'MaxOut' | 'ForceOff', number>> | undefined;
  readonly meanPedestrianDelayS: number | undefined;
}

export interface DaySummary {
  /** The time that complete bins cover. */
  readonly coveredMs: number;
  readonly longestWaitS: number | undefined;
  readonly splitFailures: number | undefined;
}

export interface SignalReport {
  readonly phases: readonly PhaseSummary[];
  /** By the start of each day that has a complete bin. */
  readonly days: ReadonlyMap<number, DaySummary>;
  /** The longest wait of each phase in each bin, longest first. */
  readonly waits: readonly { phase: number; binAt: number; waitS: number }[];
  /** Longest first. An interval is invalid if the end of its fault is not in the log. */
  readonly faults: readonly Interval[];
}

/** Collects the faults of detectors. A restarted node does not end those that it logged before. */
export const createFaultFinder = () => {
  const faults: Interval[] = [];
  const pairs = findPairs((interval) => {
    if (FAULT_NAMES.includes(interval.name)) faults.push(interval);
  });
  return {
    add: (event: Omit<LogEvent, 'device'>) => {
      if (event.code === ALARM_ON && event.parameter === GAP_ALARMS.node) pairs.interrupt(event.at);
      else if (event.code >= DETECTOR_RESTORED && event.code <= DETECTOR_ERRATIC)
        pairs.add({ ...event, device: '' });
    },
    end: (at: number): Interval[] => {
      pairs.interrupt(at);
      return faults.sort((a, b) => b.to - b.from - (a.to - a.from));
    },
  };
};

const valuesOf = (rows: readonly Row[], column: string) => rows.map((row) => Number(row[column]));
const reduceColumn = (combine: (a: number, b: number) => number) => {
  return (rows: readonly Row[], column: string): number | undefined =>
    rows.length === 0 ? undefined : valuesOf(rows, column).reduce((a, b) => combine(a, b));
};
const sum = reduceColumn((a, b) => a + b);
const max = reduceColumn(Math.max);
const startOf = ({ TimeStamp }: Row, periodMs: number) =>
  Math.floor(Number(TimeStamp) / periodMs) * periodMs;

type Select = (measure: MeasureName) => readonly Row[];

const summarisePhase = (phase: number, select: Select): PhaseSummary => {
  const own: Select = (measure) => select(measure).filter(({ Phase }) => Phase === phase);
  const hours = [...Map.groupBy(own('split_failures'), (row) => startOf(row, 3_600_000))]
    .map(([at, rows]) => ({ at, failures: sum(rows, 'Split_Failure') ?? 0 }))
    .sort((a, b) => b.failures - a.failures);
  const ends = Map.groupBy(own('terminations'), ({ PerformanceMeasure }) => PerformanceMeasure);
  const count = (reason: string) => sum(ends.get(reason) ?? [], 'Total') ?? 0;
  const delays = own('ped_delay').map(({ AvgPedDelay, Samples = 0 }) => ({
    Samples,
    totalS: Number(AvgPedDelay) * Number(Samples),
  }));
  const samples = sum(delays, 'Samples');
  return {
    phase,
    longestWaitS: max(own('phase_wait'), 'MaxPhaseWait'),
    skips: sum(own('phase_wait'), 'TotalSkips'),
    splitFailures: sum(own('split_failures'), 'Split_Failure'),
    worstHourAt: hours[0]?.failures ? hours[0].at : undefined,
    terminations:
      ends.size === 0
        ? undefined
        : { GapOut: count('GapOut'), MaxOut: count('MaxOut'), ForceOff: count('ForceOff') },
    meanPedestrianDelayS: samples && (sum(delays, 'totalS') ?? 0) / samples,
  };
};

const summariseDay = (dayAt: number, select: Select): DaySummary => {
  const own: Select = (measure) => select(measure).filter((row) => startOf(row, DAY_MS) === dayAt);
  return {
    coveredMs: own('has_data').length * REPORT_BIN_MS,
    longestWaitS: max(own('phase_wait'), 'MaxPhaseWait'),
    splitFailures: sum(own('split_failures'), 'Split_Failure'),
  };
};

/** @param to The local time at which the period ends. */
export const createSignalReport = (
  detectors: readonly Detector[],
  to: number,
): { add(event: LogEvent): void; end(): SignalReport } => {
  const rows = new Map<MeasureName, Row[]>();
  const select: Select = (measure) => rows.get(measure) ?? [];
  const faults = createFaultFinder();
  const aggregator = createEventAggregator({
    measures: [hasData, phaseWait, splitFailures, terminations, pedDelay],
    detectors,
    to,
    binMs: REPORT_BIN_MS,
    onRow: ({ name }, row) => rows.getOrInsert(name, []).push(row),
  });
  return {
    add: (event) => {
      aggregator.add(event);
      faults.add(event);
    },
    end: () => {
      aggregator.end();
      const phases = new Set(valuesOf([...rows.values()].flat(), 'Phase'));
      phases.delete(Number.NaN);
      const days = new Set(select('has_data').map((row) => startOf(row, DAY_MS)));
      const waits = select('phase_wait').map(({ Phase, TimeStamp, MaxPhaseWait }) => ({
        phase: Number(Phase),
        binAt: Number(TimeStamp),
        waitS: Number(MaxPhaseWait),
      }));
      return {
        phases: [...phases].sort((a, b) => a - b).map((phase) => summarisePhase(phase, select)),
        days: new Map([...days].map((dayAt) => [dayAt, summariseDay(dayAt, select)])),
        waits: waits.sort((a, b) => b.waitS - a.waitS),
        faults: faults.end(to),
      };
    },
  };
};
