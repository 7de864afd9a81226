/** Computes the eight state bits of the aggregated status, as the SXL defines them. */
import type { Controller } from '../exchange-list/controller.ts';

/**
 * An unknown position is not a fault. Bits 2 (no communications) and 8 (not connected) describe a
 * site that cannot send messages, so the site never sets them.
 */
export const computeStateBits = (
  { position, isManual, isInContact }: Controller,
  alarmPriorities: readonly number[],
): boolean[] => {
  const isFailure = position === 'failure';
  // A controller that is dark by order is idle, and also in use (the SXL's note on bit 7).
  const isInUse = !isFailure && (position !== undefined || isInContact);
  return [
    isManual === true,
    false,
    isFailure,
    alarmPriorities.includes(2),
    alarmPriorities.includes(3),
    isInUse,
    position === 'dark',
    false,
  ];
};
