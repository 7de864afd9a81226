/**
 * Computes the measures of an intersection from a journal. The result depends only on the lines in
 * the time range, and not on earlier calls, so a page that has just been loaded shows the same.
 */
import type { Intersection } from '../../../protocol/district/district.ts';
import {
  buildShownStrip,
  findGreenPeriods,
  type TimeRange,
} from '../../../simulation/traffic/lamp-strip.ts';
import type { ConvertedLogs } from '../../model/event-log/logged-journal.ts';
import type { History } from '../../model/history.ts';
import {
  type ApproachMeasures,
  computeApproachMeasures,
  findGaps,
} from '../../model/measures/approach-measures.ts';
import type { Approach } from '../../model/measures/approaches.ts';
import { findEndReason, listGreenEnds } from '../../model/measures/green-ends.ts';
import { PassageReader } from '../../model/measures/passages.ts';
import { LampRecording } from '../time-space/lamp-recording.ts';

/** Refresh interval of the charts, which matches the interval of traffic reports. */
const REFRESH_INTERVAL_MS = 1000;
/**
 * A controller event log may record a termination reason (such as gap-out) up to this long before
 * the green interval ends.
 */
const REASON_TOLERANCE_MS = 1000;

/** Returns the part of the `minutes` before `atMs` for which the history has lines. */
export const findCoveredSpan = (history: History, atMs: number, minutes: number): TimeRange => {
  const toMs = Math.floor(atMs / REFRESH_INTERVAL_MS) * REFRESH_INTERVAL_MS;
  return {
    fromMs: Math.max(history.firstMs, toMs - minutes * 60_000),
    toMs: Math.min(toMs, history.lastMs),
  };
};

interface MeasuresQuery {
  readonly intersection: Intersection;
  readonly approaches: readonly Approach[];
  readonly span: TimeRange;
  readonly logged?: ConvertedLogs | undefined;
}

export class MeasuresReader {
  readonly #passages = new PassageReader();

  read(
    history: History,
    { intersection, approaches, span, logged }: MeasuresQuery,
  ): { approach: Approach; measures: ApproachMeasures }[] {
    const changes = new LampRecording().read(history, span).get(intersection.id) ?? [];
    const passages = this.#passages.read(history, approaches, span);
    const reportedEnds = listGreenEnds(history.between(span.fromMs, span.toMs), intersection);
    const groups = intersection.groups.map(({ id }) => id);
    const outages = findGaps(buildShownStrip(changes, groups, span), span);
    // The lamp of a turn is also unknown while it may be permissive, which interrupts no cycle.
    const isOutage = (gap: TimeRange) =>
      gap.fromMs === span.fromMs ||
      outages.some(({ fromMs }) => fromMs >= gap.fromMs && fromMs < gap.toMs);
    return approaches.map((approach, k) => {
      const log = logged?.get(intersection.id)?.phases.get(approach.groups[0] ?? '');
      const endReasonAt = (ms: number) =>
        log
          ? findEndReason(log.ends, ms - REASON_TOLERANCE_MS)
          : findEndReason(reportedEnds, ms, approach.groups);
      const strip = buildShownStrip(changes, approach.groups, span);
      const greens = findGreenPeriods(strip).map((green) => ({
        ...green,
        endedBy: green.toMs < span.toMs ? endReasonAt(green.toMs) : undefined,
      }));
      const loggedArrivals = (log?.arrivals ?? [])
        .filter((ms) => ms >= span.fromMs && ms <= span.toMs)
        .map((arrivalMs) => ({ arrivalMs, leftMs: undefined }));
      const all = [...(passages[k] ?? []), ...loggedArrivals];
      const measures = computeApproachMeasures(
        greens,
        all,
        span,
        findGaps(strip, span).filter(isOutage),
      );
      return { approach, measures };
    });
  }
}
