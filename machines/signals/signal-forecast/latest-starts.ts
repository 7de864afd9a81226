/**
 * Computes the latest start of green for each signal group from the waiting limit, which applies
 * under every control. Rejected alternative: a tighter bound from the maximum greens of actuated
 * control. It lapses when a waiting vehicle leaves the detector or another group becomes overdue.
 */
import { skipsWhileTrusted } from '../../../protocol/district/signal-rules.ts';
import type { Green } from '../intersection-model/stage-sequence.ts';
import { timingTableOf } from '../intersection-model/timing-table.ts';
import { GREEN_DELAY_MS_MAX } from '../signal-control/stages/clearance-hold.ts';
import { computeLatenessMs, findDeadlines } from '../signal-control/stages/waiting-limit.ts';
import type { ForecastInput } from './forecast-types.ts';

/** The controller acts on a deadline only at a sensor update, which may be late. */
const DECISION_MARGIN_MS = 2000;

/** Latest start of green, keyed by signal group. A group without an entry has no upper bound. */
export type LatestStarts = ReadonlyMap<string, number>;

/** Returns the latest starts after `last`, which is the last green that was sent. */
export const computeLatestStarts = (
  input: ForecastInput,
  last: Green,
  at: number,
): LatestStarts => {
  const { groups } = timingTableOf(input.intersection);
  const nowMs = Math.max(at, last.fromMs);

  const latenessMs = computeLatenessMs(input, last, { atMs: at, untilMs: nowMs });
  const isLate = latenessMs > DECISION_MARGIN_MS;
  const turnMs = computeLongestTurnMs(input);
  const latest = new Map<string, number>();
  for (const [k, { group, atMs }] of findDeadlines(input, last.times, at).entries()) {
    // Such a wait lapses when the vehicle leaves, or when a doubted detector proves to work.
    const configured = groups.get(group)?.group;
    if (input.expected && configured && (configured.skipWhenEmpty || skipsWhileTrusted(configured)))
      continue;
    // If the limit can no longer be kept, for example after a preemption, the groups are served in
    // the order of their deadlines, or in another order that is less late.
    const queuedMs = isLate
      ? Math.max(nowMs + (k + 1) * turnMs, atMs + latenessMs + DECISION_MARGIN_MS)
      : atMs;
    latest.set(group, Math.max(atMs + DECISION_MARGIN_MS, queuedMs));
  }
  return latest;
};

/** Returns the longest time from the start of one stage with minimum greens to that of the next. */
export const computeLongestTurnMs = ({ intersection }: ForecastInput): number => {
  const timings = [...timingTableOf(intersection).groups.values()];
  return (
    Math.max(...timings.map(({ minGreenMs }) => minGreenMs)) +
    Math.max(...timings.map(({ longestMs }) => longestMs)) +
    1000 * Math.max(...timings.map(({ group }) => group.leadingIntervalS ?? 0)) +
    GREEN_DELAY_MS_MAX +
    DECISION_MARGIN_MS
  );
};
