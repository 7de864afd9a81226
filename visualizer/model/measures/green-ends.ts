/**
 * Green termination reasons, as shown by a split monitor. A gap-out means that no more vehicles
 * arrived, and a max-out that the maximum green was reached. A force-off is caused by a signal
 * plan, a call, or higher demand from other signal groups.
 */
import type { Intersection } from '../../../protocol/district/district.ts';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import { isShared, nodesOf } from '../../../protocol/district/queries.ts';

export type EndReason = 'gapOut' | 'maxOut' | 'forceOff';

/** A green termination reason, with the time at which it was reported or logged. */
export interface GreenEnd {
  readonly atMs: number;
  readonly reason: EndReason;
  /** Absent if the reason applies to all greens of a stage change, or the list is that of one group. */
  readonly group?: string;
}

/**
 * Maximum delay between the end of a green and the report of its termination reason. The journals of
 * earlier releases have the reason where the next green starts.
 */
const REPORT_DELAY_MS_MAX = 30_000;

/** Maximum time between the end of a green and the report of its own reason. */
export const OWN_REPORT_MS_MAX = 1_000;

/** Lists the green terminations that the nodes of an intersection have reported in `lines`. */
export const listGreenEnds = (
  lines: readonly JournalLine[],
  intersection: Intersection,
): GreenEnd[] => {
  const nodes = nodesOf(intersection);
  const ends: GreenEnd[] = [];
  for (const line of lines) {
    if (line.kind === 'activity' && line.intersection === intersection.id) {
      for (const { group, reason } of line.terminations ?? [])
        ends.push({ atMs: line.t, reason, group });
    }
    if (line.kind !== 'fact' || line.event.type !== 'phases.changed') continue;
    // At a shared intersection, the end time of each green is fixed in advance, so the
    // termination counts as a force-off.
    const reason = isShared(intersection) ? 'forceOff' : (line.event.endedBy ?? 'forceOff');
    if (nodes.includes(line.node)) ends.push({ atMs: line.t, reason });
  }
  return ends;
};

/**
 * Returns the termination reason of the green of `groups` that ended at `endMs`: their own, or else
 * that of the first report afterwards.
 */
export const findEndReason = (
  ends: readonly GreenEnd[],
  endMs: number,
  groups: readonly string[] = [],
): EndReason | undefined => {
  const own = ends.findLast(
    ({ atMs, group = '' }) => groups.includes(group) && Math.abs(atMs - endMs) <= OWN_REPORT_MS_MAX,
  );
  const next = own ?? ends.find(({ atMs, group }) => group === undefined && atMs >= endMs);
  return next && next.atMs - endMs <= REPORT_DELAY_MS_MAX ? next.reason : undefined;
};
