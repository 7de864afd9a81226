/**
 * Determines when the lamp driver may end a green: after the minimum green and the flashing green,
 * and never into a yellow trap.
 */

import { isGreen } from './conflict-table.ts';
import type { ShownGroup } from './head-state.ts';
import { START_TOLERANCE_MS, type TargetState } from './timeline.ts';
import { durationsOf, type OpposingPair } from './timing-rules.ts';

/**
 * Returns the earliest time at which a green may end. The minimum green and the flashing green are
 * measured from when the lamp was actually lit, which may be slightly later than scheduled.
 */
export const computeEarliestGreenEndMs = (
  { group, shown }: ShownGroup,
  target: TargetState | undefined,
): number => {
  const { lamp, sinceMs, greenLitMs, greenSinceMs } = shown;
  const { minGreenMs, flashingGreenMs } = durationsOf(group);
  const minGreenEndMs = greenLitMs + minGreenMs;
  if (lamp === 'flashingGreen') return Math.max(minGreenEndMs, sinceMs + flashingGreenMs);
  // An accepted schedule may end the green sooner, but a late start postpones that end.
  return Math.min(minGreenEndMs, (target?.fromMs ?? minGreenEndMs) + greenLitMs - greenSinceMs);
};

/**
 * Returns the earliest end of a green at a shared intersection. Such a green ends on schedule,
 * because the right-of-way lease that allows it expires then. Only a flashing green that started
 * later than the tolerance is extended, and by less than it was late.
 */
export const computeLeasedGreenEndMs = ({ group, shown }: ShownGroup): number =>
  shown.lamp === 'flashingGreen'
    ? shown.sinceMs + durationsOf(group).flashingGreenMs - START_TOLERANCE_MS
    : Number.NEGATIVE_INFINITY;

/**
 * Postpones the end of each permissive turn to the end of its oncoming green.
 *
 * @param ends - The earliest end of each green that is lit.
 */
export const avoidYellowTraps = (
  opposing: readonly OpposingPair[],
  heads: ReadonlyMap<string, ShownGroup>,
  ends: ReadonlyMap<string, number>,
): Map<string, number> => {
  const safeEnds = new Map(ends);
  const pairs = opposing.filter(({ turn, isCircular }) => {
    const shown = heads.get(turn)?.shown;
    return shown && isGreen(shown.lamp) && (isCircular || shown.priority === 'yielding');
  });
  // An oncoming group can be a permissive turn itself. Each pass resolves one link of such a chain.
  for (let pass = 0; pass < pairs.length; pass += 1) {
    for (const { turn, oncoming } of pairs) {
      const [turnMs, oncomingMs] = [safeEnds.get(turn), safeEnds.get(oncoming)];
      if (turnMs !== undefined && oncomingMs !== undefined && turnMs < oncomingMs)
        safeEnds.set(turn, oncomingMs);
    }
  }
  return safeEnds;
};
