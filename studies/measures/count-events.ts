/** Computes several measures for several controllers in a single pass over their events. */
import type { Detector } from '../../formats/event-log/detectors.ts';
import { GapTracker } from '../../formats/event-log/log-gaps.ts';
import { getOrCreate } from './bins.ts';
import { ContinuousTime } from './continuous-time.ts';
import { GapFinder } from './has-data.ts';
import type { Aggregator, Cabinet, Measure, Row } from './measure.ts';

export interface AggregationSettings {
  readonly measures: readonly Measure[];
  readonly detectors: readonly Detector[];
  /** The time of the last event in any log. */
  readonly to: number;
  readonly binMs: number;
  readonly fillInMissing?: boolean | undefined;
  readonly yellowRedLatencyMs?: number | undefined;
  /** Called for each controller whose log has gaps, with the number of bins that are omitted. */
  readonly onGaps?: (device: string, gaps: Gaps) => void;
}

interface AggregatorOptions extends AggregationSettings {
  /**
   * Called with each row once it is final. Rows that are aggregated by time bin are final only
   * after the last event.
   */
  readonly onRow: (measure: Measure, row: Row) => void;
}

export interface Gaps {
  /** Number of time bins that contain events, but also a gap. */
  readonly incomplete: number;
  readonly complete: number;
}

/** The aggregation state of one controller. */
interface CabinetAggregator {
  readonly add: Aggregator['add'];
  readonly ends: ReadonlyMap<Measure, () => void>;
  /**
   * Determines which time bins have no gaps in the log. Must be called before the measures emit
   * their final rows.
   */
  readonly findGaps: () => Gaps;
}

export interface EventAggregator extends Aggregator {
  /** Like `end`, but pauses after each measure of each controller, so that rows need not pile up. */
  readonly endInSteps: () => Iterable<void>;
}

export const createEventAggregator = ({
  measures,
  detectors,
  onRow,
  onGaps,
  ...log
}: AggregatorOptions): EventAggregator => {
  const cabinets = new Map<string, CabinetAggregator>();
  const readersByCode = indexByCode(measures);
  const detectorsByDevice = Map.groupBy(detectors, ({ device }) => device);
  const createForDevice = (device: string): CabinetAggregator => {
    const own = detectorsByDevice.get(device) ?? [];
    return createCabinetAggregator(
      { device, detectors: own, ...log },
      { measures, readersByCode, onRow },
    );
  };
  function* endInSteps(): Generator<void> {
    const { compare } = new Intl.Collator('en', { numeric: true });
    const sorted = [...cabinets].sort(([one], [other]) => compare(one, other));
    for (const [device, { findGaps }] of sorted) {
      const gaps = findGaps();
      if (gaps.incomplete > 0) onGaps?.(device, gaps);
    }
    for (const measure of measures) {
      for (const [, { ends }] of sorted) yield ends.get(measure)?.();
    }
  }
  return {
    add: (event) => getOrCreate(cabinets, event.device, createForDevice).add(event),
    end: () => void [...endInSteps()],
    endInSteps,
  };
};

interface Dispatch extends Pick<AggregatorOptions, 'measures' | 'onRow'> {
  /** For each event code, the indexes of the measures that read it. */
  readonly readersByCode: readonly (readonly number[])[];
}

const NO_READERS: readonly number[] = [];

const indexByCode = (measures: readonly Measure[]): number[][] =>
  Array.from({ length: Math.max(0, ...measures.flatMap(({ codes }) => codes)) + 1 }, (_, code) =>
    measures.flatMap(({ codes }, index) => (codes.includes(code) ? [index] : [])),
  );

const createCabinetAggregator = (
  {
    to,
    ...settings
  }: Omit<Cabinet, 'completeBins' | 'lastAt' | 'toLocalTime'> & Pick<AggregationSettings, 'to'>,
  { measures, readersByCode, onRow }: Dispatch,
): CabinetAggregator => {
  const gaps = new GapFinder(settings.binMs);
  const time = new ContinuousTime();
  let complete: ReadonlySet<number> = new Set();
  const isComplete = ({ TimeStamp }: Row) =>
    TimeStamp instanceof Date && complete.has(TimeStamp.getTime());
  const cabinet: Cabinet = {
    ...settings,
    completeBins: () => [...complete],
    lastAt: () => time.fromLocal(to),
    toLocalTime: (at) => time.toLocal(at),
  };
  const aggregators = measures.map((measure) =>
    measure.count(cabinet, (row) => {
      if (!measure.isBinned || isComplete(row)) onRow(measure, time.toLocalRow(row));
    }),
  );
  const tracker = new GapTracker((at) => {
    for (const { interrupt } of aggregators) interrupt?.(at);
  });
  return {
    add: (logged) => {
      const event = time.advance(logged);
      tracker.add(event);
      gaps.add(event);
      for (const index of readersByCode[event.code] ?? NO_READERS) aggregators[index]?.add(event);
    },
    ends: new Map(measures.map((measure, k) => [measure, () => aggregators[k]?.end()])),
    findGaps: () => {
      const bins = [...gaps.bins(tracker.list())];
      complete = new Set(bins.filter(([, isBinComplete]) => isBinComplete).map(([bin]) => bin));
      return { incomplete: bins.length - complete.size, complete: complete.size };
    },
  };
};
