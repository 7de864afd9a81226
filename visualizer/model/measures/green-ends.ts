/**
 * Why greens ended, as split monitors show it: nobody came any more, the maximum was reached, or the
 * green was forced off, by a plan, a call, or because others were worth more.
 */
import type { Intersection } from '../../../protocol/district/district.ts';
import { isShared, nodesOf } from '../../../protocol/district/queries.ts';
import type { Span } from '../../../simulation/traffic/lamp-strip.ts';
import { FurtherLines } from '../further-lines.ts';
import type { History } from '../history.ts';

export type EndReason = 'gapOut' | 'maxOut' | 'forceOff';

/** When a reason was reported, or logged. */
export interface GreenEnd {
  readonly atMs: number;
  readonly reason: EndReason;
}

/** A node reports it with the next green. In milliseconds. */
const REPORT_MS_MAX = 30_000;

export class GreenEnds {
  readonly #further = new FurtherLines();
  #ends: GreenEnd[] = [];

  /** What the nodes of an intersection reported, in order of time. */
  read(history: History, intersection: Intersection, span: Span): readonly GreenEnd[] {
    const { isAnew, lines } = this.#further.read(history, [intersection], span);
    const nodes = nodesOf(intersection);
    const ends = isAnew ? [] : this.#ends.filter(({ atMs }) => atMs >= span.fromMs);
    for (const line of lines) {
      if (line.kind !== 'fact' || line.event.type !== 'phases.changed') continue;
      // Rights of way at a shared intersection have fixed ends.
      const reason = isShared(intersection) ? 'forceOff' : (line.event.endedBy ?? 'forceOff');
      if (nodes.includes(line.node)) ends.push({ atMs: line.t, reason });
    }
    this.#ends = ends;
    return ends;
  }
}

/** Why the green that ended at an instant did so: by what was told next. */
export const reasonOf = (ends: readonly GreenEnd[], endMs: number): EndReason | undefined => {
  const next = ends.find(({ atMs }) => atMs >= endMs);
  return next && next.atMs - endMs <= REPORT_MS_MAX ? next.reason : undefined;
};
