/**
 * A seekable history of the journal. It is stored in segments, each of which starts with a copy of
 * the district state (a keyframe). Seeking therefore replays at most one segment instead of the
 * whole journal. The oldest segments are dropped when a limit is exceeded, so that the web UI can
 * stay open for days.
 * Lines from different processes arrive slightly out of order. A line takes effect at its own
 * timestamp or at that of the previous line, whichever is later. A state that has been displayed
 * therefore never changes retroactively.
 */
import { lan, type Timing } from '../../protocol/cluster/timing.ts';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import { applyNextLine } from './apply-line.ts';
import { copyView, type DistrictView } from './district-view.ts';
import { createSnapshot, type JournalSnapshot, restoreView } from './snapshot.ts';

/**
 * Default maximum number of retained journal lines: about 100 MB, or ten minutes of output from a
 * hundred busy nodes.
 */
export const LINES_MAX = 400_000;
/**
 * Number of lines that are retained whatever their age: about 20 MB, or several hours of a
 * monitored controller.
 */
const LINES_MIN = 100_000;
/**
 * How far a live district or a simulation can be rewound. The server and the page retain the same
 * lines, so that a reload loses none. Memory is constant after this time.
 */
export const RETENTION_MS = 15 * 60_000;
/** Number of lines per segment. A seek replays at most this many lines. */
export const SEGMENT_LINES = 2_000;

interface Segment {
  /** The district state before the first journal line of this history segment. */
  readonly keyframe: DistrictView;
  readonly lines: JournalLine[];
  /**
   * The effective timestamp of each journal line. These timestamps never decrease, even if lines
   * arrive out of order.
   */
  readonly times: number[];
}

export interface HistoryOptions {
  readonly linesMax?: number;
  readonly segmentLines?: number;
  /** Lines older than this are dropped, except for the latest `linesMin`. Default: no limit. */
  readonly retentionMs?: number;
  readonly linesMin?: number;
}

/** Position of the previous seek, cached so that the next seek can resume from there. */
interface Cursor {
  readonly segment: Segment;
  readonly count: number;
  readonly view: DistrictView;
}

/** A journal line with the time at which it takes effect. */
export interface TimedLine {
  readonly atMs: number;
  readonly line: JournalLine;
}

export class History {
  /** The district's timing parameters, or the defaults if the journal does not have them. */
  readonly timing: Timing;
  readonly #linesMax: number;
  readonly #linesMin: number;
  readonly #segmentLines: number;
  readonly #latest: DistrictView;
  #segments: Segment[] = [];
  #retentionMs: number;
  #count = 0;
  #dropped = 0;
  #lastMs: number;
  #cursor: Cursor | undefined;

  constructor(
    snapshot: JournalSnapshot,
    {
      linesMax = LINES_MAX,
      linesMin = LINES_MIN,
      segmentLines = SEGMENT_LINES,
      retentionMs = Number.POSITIVE_INFINITY,
    }: HistoryOptions = {},
  ) {
    this.timing = snapshot.timing ?? lan();
    this.#linesMax = linesMax;
    this.#linesMin = linesMin;
    this.#retentionMs = retentionMs;
    this.#segmentLines = segmentLines;
    this.#latest = restoreView(snapshot);
    this.#lastMs = this.#latest.t;
    this.append(snapshot.lines ?? []);
  }

  /** Number of retained lines. */
  get count(): number {
    return this.#count;
  }

  /** Number of old lines that have been dropped. */
  get dropped(): number {
    return this.#dropped;
  }

  /** Earliest time that can be viewed. */
  get firstMs(): number {
    return this.#segments[0]?.times[0] ?? this.#lastMs;
  }

  get lastMs(): number {
    return this.#lastMs;
  }

  /** The violated invariant, whatever time is displayed. */
  get violation(): DistrictView['violation'] {
    return this.#latest.violation;
  }

  /** Retains lines for at least this long from now on, within the limit on their number. */
  extendRetention(ms: number): void {
    this.#retentionMs = Math.max(this.#retentionMs, ms);
  }

  append(lines: readonly JournalLine[]): void {
    for (const line of lines) this.#add(line);
    while (this.#hasExcessSegment()) {
      const droppedCount = this.#segments.shift()?.lines.length ?? 0;
      this.#count -= droppedCount;
      this.#dropped += droppedCount;
    }
  }

  /**
   * Returns the district state after all lines up to and including `atMs`. The result is a copy, so
   * the caller may retain it.
   */
  at(atMs: number): DistrictView {
    if (atMs >= this.#lastMs) return copyView(this.#latest);
    const segment = this.#segmentAt(atMs);
    if (!segment) return copyView(this.#segments[0]?.keyframe ?? this.#latest);
    const count = countUpTo(segment.times, atMs);
    const cursor = this.#cursor;
    const canResume = cursor?.segment === segment && cursor.count <= count;
    const from: Cursor = canResume ? cursor : { segment, count: 0, view: segment.keyframe };
    const view = copyView(from.view);
    for (const line of segment.lines.slice(from.count, count)) applyNextLine(view, line);
    this.#cursor = { segment, count, view };
    return copyView(view);
  }

  /**
   * Returns the lines after `fromMs`, up to and including `untilMs`, oldest first. If there are
   * more than `limit`, returns only the most recent `limit` lines.
   */
  between(fromMs: number, untilMs: number, limit = Number.POSITIVE_INFINITY): JournalLine[] {
    const found: JournalLine[][] = [];
    let count = 0;
    for (let index = this.#segments.length - 1; index >= 0 && count < limit; index -= 1) {
      const { lines, times } = this.#segments[index] as Segment;
      const inRange = lines.slice(countUpTo(times, fromMs), countUpTo(times, untilMs));
      count += inRange.length;
      found.unshift(inRange);
      if ((times[0] ?? 0) <= fromMs) break;
    }
    const all = found.flat();
    return all.length > limit ? all.slice(-limit) : all;
  }

  /**
   * Returns a function like `between` that returns only the lines that match `predicate`. Each line
   * is tested once, so repeated queries stay fast in a large district.
   */
  createFilter(
    predicate: (line: JournalLine) => boolean,
  ): (fromMs: number, untilMs: number) => TimedLine[] {
    const cache = new WeakMap<Segment, { testedCount: number; matches: TimedLine[] }>();
    const findMatches = (segment: Segment): TimedLine[] => {
      const { lines, times } = segment;
      const { testedCount, matches } = cache.get(segment) ?? { testedCount: 0, matches: [] };
      for (const [k, line] of lines.slice(testedCount).entries()) {
        if (predicate(line)) matches.push({ atMs: times[testedCount + k] ?? line.t, line });
      }
      cache.set(segment, { testedCount: lines.length, matches });
      return matches;
    };
    return (fromMs, untilMs) =>
      this.#segments
        .filter(({ times }) => (times.at(-1) ?? 0) > fromMs && (times[0] ?? 0) <= untilMs)
        .flatMap(findMatches)
        .filter(({ atMs }) => atMs > fromMs && atMs <= untilMs);
  }

  /**
   * Returns the time of the first line after `fromMs` that matches `predicate`. If `isBackward` is
   * set, returns the time of the last matching line before `fromMs`.
   */
  findTime(
    predicate: (line: JournalLine) => boolean,
    fromMs: number,
    isBackward = false,
  ): number | undefined {
    const start = this.#segments.findIndex(({ times }) => (times.at(-1) ?? 0) >= fromMs);
    const first = start < 0 ? this.#segments.length - 1 : start;
    const step = isBackward ? -1 : 1;
    for (let index = first; index >= 0 && index < this.#segments.length; index += step) {
      const { lines, times } = this.#segments[index] as Segment;
      const matches = (k: number) =>
        isBackward
          ? (times[k] as number) < fromMs && predicate(lines[k] as JournalLine)
          : (times[k] as number) > fromMs && predicate(lines[k] as JournalLine);
      const indices = [...lines.keys()];
      const found = isBackward ? indices.findLast(matches) : indices.find(matches);
      if (found !== undefined) return times[found];
    }
    return undefined;
  }

  /**
   * Returns all retained data as a snapshot, for saving or sending. A `History` created from the
   * snapshot reproduces the same district states.
   */
  toSnapshot(): JournalSnapshot {
    const first = this.#segments[0];
    const lines = this.#segments.flatMap((segment) => segment.lines);
    return { ...createSnapshot(first?.keyframe ?? this.#latest), timing: this.timing, lines };
  }

  #hasExcessSegment(): boolean {
    const secondStartMs = this.#segments[1]?.times[0];
    if (secondStartMs === undefined) return false;
    const isExpired = secondStartMs < this.#lastMs - this.#retentionMs;
    return this.#count > (isExpired ? Math.min(this.#linesMin, this.#linesMax) : this.#linesMax);
  }

  #add(line: JournalLine): void {
    let segment = this.#segments.at(-1);
    if (!segment || segment.lines.length >= this.#segmentLines) {
      segment = { keyframe: copyView(this.#latest), lines: [], times: [] };
      this.#segments.push(segment);
    }
    this.#lastMs = Math.max(this.#lastMs, line.t);
    segment.lines.push(line);
    segment.times.push(this.#lastMs);
    this.#count += 1;
    applyNextLine(this.#latest, line);
  }

  /** Returns the last segment of the journal history that starts at or before `atMs`. */
  #segmentAt(atMs: number): Segment | undefined {
    let [low, high] = [0, this.#segments.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#segments[middle]?.times[0] ?? 0) <= atMs) low = middle + 1;
      else high = middle;
    }
    return this.#segments[low - 1];
  }
}

/** Counts the timestamps in the sorted array that are less than or equal to `atMs`. */
const countUpTo = (times: readonly number[], atMs: number): number => {
  let [low, high] = [0, times.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((times[middle] as number) <= atMs) low = middle + 1;
    else high = middle;
  }
  return low;
};
