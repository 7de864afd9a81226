/** Counts the events of several cabinets for several measures in one pass. */
import type { Detector } from '../detectors.ts';
import { present } from './bins.ts';
import { GapFinder } from './has-data.ts';
import type { Cabinet, Count, Measure, Row } from './measure.ts';

export interface CountOptions {
  readonly measures: readonly Measure[];
  readonly detectors: readonly Detector[];
  /** When the last event of all logs was. */
  readonly to: number;
  readonly binMs: number;
  /** Gets each row as soon as it is final, those of intervals after the last event. */
  readonly give: (measure: Measure, row: Row) => void;
  /** Is told how many intervals of a cabinet have gaps, so that their rows are missing. */
  readonly tellGaps?: (device: string, gaps: Gaps) => void;
}

export interface Gaps {
  /** Intervals with events, but not enough. */
  readonly incomplete: number;
  readonly complete: number;
}

/** A cabinet, and what is counted of it. */
interface CabinetCount {
  readonly add: Count['add'];
  readonly ends: ReadonlyMap<Measure, () => void>;
  /** To be called first. */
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
