/** Computes several measures for several controllers in a single pass over their events. */
import type { Detector } from '../detectors.ts';
import { present } from './bins.ts';
import { GapFinder } from './has-data.ts';
import type { Cabinet, Count, Measure, Row } from './measure.ts';

export interface AggregationSettings {
  readonly measures: readonly Measure[];
  readonly detectors: readonly Detector[];
  /** The time of the last event in any log. */
  readonly to: number;
  readonly binMs: number;
  /** Called for each controller whose log has gaps, with the number of bins that are omitted. */
  readonly tellGaps?: (device: string, gaps: Gaps) => void;
}

interface CountOptions extends AggregationSettings {
  /** Called with each final row. Binned rows are final only after the last event. */
  readonly give: (measure: Measure, row: Row) => void;
}

export interface Gaps {
  /** Number of bins that have some events, but too few to be complete. */
  readonly incomplete: number;
  readonly complete: number;
}

/** The aggregation state of one controller. */
interface CabinetCount {
  readonly add: Count['add'];
  readonly ends: ReadonlyMap<Measure, () => void>;
  /** Determines the complete bins. Must be called before the callbacks in `ends`. */
  readonly findGaps: () => Gaps;
}

export const countEvents = ({
  measures,
  detectors,
  give,
  tellGaps,
  ...log
}: CountOptions): Count => {
  const cabinets = new Map<string, CabinetCount>();
  const begin = (device: string): CabinetCount => {
    const own = detectors.filter((detector) => detector.device === device);
    return countCabinet({ device, detectors: own, ...log }, measures, give);
  };
  return {
    add: (event) => present(cabinets, event.device, begin).add(event),
    end: () => {
      const { compare } = new Intl.Collator('en', { numeric: true });
      const inOrder = [...cabinets].sort(([one], [other]) => compare(one, other));
      for (const [device, { findGaps }] of inOrder) {
        const gaps = findGaps();
        if (gaps.incomplete > 0) tellGaps?.(device, gaps);
      }
      for (const measure of measures) {
        for (const [, { ends }] of inOrder) ends.get(measure)?.();
      }
    },
  };
};

const countCabinet = (
  cabinet: Omit<Cabinet, 'completeBins'>,
  measures: readonly Measure[],
  give: CountOptions['give'],
): CabinetCount => {
  const gaps = new GapFinder(cabinet.binMs);
  let complete: ReadonlySet<number> = new Set();
  const isComplete = ({ TimeStamp }: Row) =>
    TimeStamp instanceof Date && complete.has(TimeStamp.getTime());
  const counts = measures.map((measure) =>
    measure.count({ ...cabinet, completeBins: () => [...complete] }, (row) => {
      if (!measure.isBinned || isComplete(row)) give(measure, row);
    }),
  );
  return {
    add: (event) => {
      gaps.add(event);
      for (const { add } of counts) add(event);
    },
    ends: new Map(measures.map((measure, k) => [measure, () => counts[k]?.end()])),
    findGaps: () => {
      const bins = [...gaps.bins()];
      complete = new Set(bins.filter(([, isWhole]) => isWhole).map(([bin]) => bin));
      return { incomplete: bins.length - complete.size, complete: complete.size };
    },
  };
};
