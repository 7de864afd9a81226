/** Formats the predicted times at which the signal groups of an intersection turn green. */
import {
  formatExpectedChange,
  type GroupForecast,
} from '../../protocol/district/status/signal-forecast.ts';

/**
 * Lists the signal groups that are waiting for green, ordered by predicted waiting time, shortest
 * first. Groups with the same prediction share one entry. For example, `E-l W-l 9 s` means that the
 * signal groups E-l and W-l both turn green in 9 s.
 */
export const formatTimesToGreen = (groups: readonly GroupForecast[]): string => {
  const waiting = groups.flatMap(({ group, isGreen, greenStart }) => {
    if (isGreen || !greenStart) return [];
    const inMs = greenStart.likelyMs ?? greenStart.earliestMs;
    return [{ group, inMs, text: formatExpectedChange(greenStart) }];
  });
  const texts = new Map<string, string[]>();
  for (const { group, text } of waiting.sort((a, b) => a.inMs - b.inMs)) {
    texts.getOrInsert(text, []).push(group);
  }
  return [...texts].map(([text, names]) => `${names.join(' ')} ${text}`).join(', ');
};
