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
  if (refused !== undefined) return [...was, `The latch was not cleared: ${refused}`].join('\n');
  if (!isCleared) return `${intersection} is not latched: nothing to clear.`;
  const next = isRunning
    ? 'Cleared: the intersection shows steady red, then resumes normal control.'
    : 'Cleared: no lamp driver is running; the next one will start with steady red.';
  return [...was, next].join('\n');
};
