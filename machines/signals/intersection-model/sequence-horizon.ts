/**
 * Fits a lamp sequence into the horizon of the lamp driver, which refuses a sequence that ends more
 * than five minutes ahead.
 *
 * The final red is shortened first. That is safe, because the driver itself completes every
 * intergreen before it flashes. If the greens do not fit either, the sequence is *cut*: it drops the
 * changes after a certain time, and ends all greens there. The node renews it before that time.
 */

import type { Intersection } from '../../../protocol/district/district.ts';
import type { ShowLampsRequest } from '../../../protocol/district/events/requests.ts';
import { SEQUENCE_S_MAX } from '../../../protocol/district/sequence-limit.ts';
import { cancelChangesAfter } from './green-times.ts';
import { buildSequence, TAIL_RED_MS } from './stage-sequence.ts';

/** The interval between the times at which a cut is tried. */
const CUT_STEP_MS = 1000;

type Greens = Parameters<typeof buildSequence>[1];
type Timelines = ShowLampsRequest['timelines'];

export interface FittedSequence extends Pick<ShowLampsRequest, 'timelines' | 'notAfterMs'> {
  /** The time from which the sequence departs from the greens, if it had to be cut. */
  readonly cutMs?: number;
}

/** Builds as much of a sequence as the lamp driver accepts at time `at`. */
export const fitSequence = (
  intersection: Intersection,
  { current, next }: Greens,
  at: number,
): FittedSequence => {
  const horizonMs = at + SEQUENCE_S_MAX * 1000;
  const fits = ({ timelines }: FittedSequence) =>
    Object.values(timelines).every(
      (steps) => (steps.at(-2)?.untilMs ?? at) + TAIL_RED_MS <= horizonMs,
    );
  let sequence: FittedSequence = buildSequence(intersection, { current, next });
  let cutMs = Math.min(next.untilMs, horizonMs);
  for (; !fits(sequence) && cutMs > at + CUT_STEP_MS; cutMs -= CUT_STEP_MS) {
    const times = cancelChangesAfter(intersection, next.times, cutMs);
    const cut = { ...next, times, untilMs: cutMs };
    sequence = { ...buildSequence(intersection, { current, next: cut }), cutMs };
  }
  return { ...sequence, timelines: endBy(sequence.timelines, horizonMs) };
};

const endBy = (timelines: Timelines, horizonMs: number): Timelines =>
  Object.fromEntries(
    Object.entries(timelines).map(([id, steps]) => [
      id,
      steps.map((step) => (step.untilMs > horizonMs ? { ...step, untilMs: horizonMs } : step)),
    ]),
  );
