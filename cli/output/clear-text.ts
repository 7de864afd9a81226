/** Formats the result of `greenwave clear`. */
import type { ClearResult } from '../../runtime/operator/clear-latch.ts';

export const formatClearResult = ({
  intersection,
  isRunning,
  reason,
  isCleared,
  refused,
}: ClearResult): string => {
  const latchLines = reason === null ? [] : [`${intersection} was latched to flashing: ${reason}`];
  if (refused !== undefined)
    return [...latchLines, `The latch was not cleared: ${refused}`].join('\n');
  if (!isCleared) return `${intersection} is not latched: nothing to clear.`;
  const outcome = isRunning
    ? 'Cleared: the intersection shows steady red, then resumes normal control.'
    : 'Cleared: no lamp driver is running; the next one will start with steady red.';
  return [...latchLines, outcome].join('\n');
};
