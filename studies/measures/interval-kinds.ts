/**
 * The timeline intervals of phases, overlaps and detectors, with their start and end event codes.
 */

export interface IntervalKind {
  readonly name: string;
  /** The start event code. The event's parameter identifies the phase, overlap or detector. */
  readonly begin: number;
  readonly end: readonly number[];
  /**
   * Event codes that imply that the interval's end event is missing from the log. They end the
   * interval and mark it as invalid.
   */
  readonly abort: readonly number[];
  /** If true, an interval without its end event is discarded instead of marked invalid. */
  readonly isWholeOnly?: true;
}

const pair = (name: string, begin: number, end: number): IntervalKind => {
  return { name, begin, end: [end], abort: [begin] };
};

const OVERLAP_CODES = [61, 62, 63, 64, 65, 66];
const overlap = (name: string, begin: number): IntervalKind => {
  return { name, begin, end: OVERLAP_CODES.filter((code) => code !== begin), abort: [begin] };
};

const FAULT_CODES = [84, 85, 86, 87, 88];
const fault = (name: string, begin: number): IntervalKind => {
  return { name, begin, end: [83], abort: FAULT_CODES };
};

/**
 * A transit signal priority (TSP) adjustment: an early or extended green. The interval ends at the
 * next adjustment, or when the transit vehicle checks out.
 */
const adjustment = (begin: number): IntervalKind => {
  return { name: 'TSP Adjustment', begin, end: [113, 114, 115], abort: [] };
};

export const INTERVAL_KINDS: readonly IntervalKind[] = [
  pair('Split', 0, 12),
  pair('Green', 1, 7),
  pair('Yellow', 8, 9),
  pair('Red', 10, 11),
  pair('Ped Service', 21, 23),
  pair('FYA', 32, 33),
  pair('Phase Hold', 41, 42),
  pair('Phase Call', 43, 44),
  // A call is often repeated before the phase turns green. The wait is measured from the last call.
  { ...pair('Phase Wait', 43, 1), isWholeOnly: true },
  pair('Phase Omit', 46, 47),
  pair('Ped Omit', 48, 49),
  pair('Advance Warning Phase', 55, 56),
  overlap('Overlap Green', 61),
  overlap('Overlap Trail Green', 62),
  overlap('Overlap Yellow', 63),
  overlap('Overlap Red', 64),
  pair('Overlap Ped', 67, 65),
  pair('Advance Warning Overlap', 71, 72),
  fault('Other', 84),
  fault('Watchdog', 85),
  fault('Stuck Off', 86),
  fault('Stuck On', 87),
  fault('Erratic', 88),
  pair('TSP Detector', 94, 93),
  pair('Preempt', 102, 104),
  pair('TSP Call', 112, 115),
  adjustment(113),
  adjustment(114),
  pair('TSP Service', 118, 119),
  pair('Special Function', 176, 177),
];
