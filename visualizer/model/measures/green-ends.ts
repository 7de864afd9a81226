/**
 * Green termination reasons, as shown by a split monitor. A gap-out means that no more vehicles
 * arrived, and a max-out that the maximum green was reached. A force-off is caused by a signal
 * plan, a call, or higher demand from other signal groups.
 */
import type { Intersection } from '../../../protocol/district/district.ts';
import { isShared, nodesOf } from '../../../protocol/district/queries.ts';
import type { TimeRange } from '../../../simulation/traffic/lamp-strip.ts';
import type { History } from '../history.ts';
import { IncrementalReader } from '../incremental-reader.ts';

export type EndReason = 'gapOut' | 'maxOut' | 'forceOff';

/** A green termination reason, with the time at which it was reported or logged. */
export interface GreenEnd {
  readonly atMs: number;
  readonly reason: EndReason;
}

/**
 * Maximum delay between the end of a green and the report of its termination reason. A node reports
 * the reason when the next green starts.
 */
const REPORT_DELAY_MS_MAX = 30_000;

export class GreenEndReader {
  readonly #reader = new IncrementalReader();
  #ends: GreenEnd[] = [];

  /**
   * Returns the green terminations reported by the nodes of an intersection, in chronological
   * order.
   */
  read(history: History, intersection: Intersection, span: TimeRange): readonly GreenEnd[] {
    const { isReset, lines } = this.#reader.read(history, [intersection], span);
    const nodes = nodesOf(intersection);
    const ends = isReset ? [] : this.#ends.filter(({ atMs }) => atMs >= span.fromMs);
    for (const line of lines) {
      if (line.kind !== 'fact' || line.event.type !== 'phases.changed') continue;
      // At a shared intersection, the end time of each green is fixed in advance, so the
      // termination counts as a force-off.
      const reason = isShared(intersection) ? 'forceOff' : (line.event.endedBy ?? 'forceOff');
      if (nodes.includes(line.node)) ends.push({ atMs: line.t, reason });
    }
    this.#ends = ends;
    return ends;
  }
}

/**
 * Returns the termination reason of the green interval that ended at `endMs`. The reason is taken
 * from the first report that the node made afterwards.
 */
export const findEndReason = (ends: readonly GreenEnd[], endMs: number): EndReason | undefined => {
  const next = ends.find(({ atMs }) => atMs >= endMs);
  return next && next.atMs - endMs <= REPORT_DELAY_MS_MAX ? next.reason : undefined;
};
