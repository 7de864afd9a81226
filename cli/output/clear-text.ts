/** Formats the result of `greenwave clear`. */
import type { ClearResult } from '../../runtime/operator/clear-latch.ts';

export const clearText = ({
  intersection,
  isRunning,
  reason,
  isCleared,
  refused,
}: ClearResult): string => {
  const was = reason === null ? [] : [`${intersection} was latched to flashing: ${reason}`];
  if (refused !== undefined) return [...was, `It is not cleared: ${refused}`].join('\n');
  if (!isCleared) return `${intersection} is not latched: nothing to clear.`;
  const next = isRunning
    ? 'Cleared: it shows steady red now, then follows its nodes again.'
    : 'Cleared: no lamp driver runs; it begins with steady red when it is started.';
  return [...was, next].join('\n');
};
