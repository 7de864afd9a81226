/**
 * Finds runs whose delay says nothing about their control. Vehicles pass a flashing signal by its
 * priority signs, and a failed run ends before its queues have grown, so both can look like gains.
 * So does any control beside an existing program that never switches.
 */

import { formatList } from '../../protocol/list-text.ts';
import type { DriveOutcome } from '../drive/drive-run.ts';

export type CheckedRun = Partial<
  Pick<DriveOutcome, 'unsafe' | 'flashing' | 'deeds' | 'placeholderLights'>
>;

/** Returns why these runs get no percentage, or undefined if they may be compared. */
export const findInvalidReason = (runs: readonly CheckedRun[]): string | undefined => {
  if (runs.some(({ unsafe = 0 }) => unsafe > 0)) return 'a run failed with a safety violation';
  const placeholders = formatList(runs[0]?.placeholderLights ?? []);
  if (placeholders) return `the existing program of ${placeholders} has placeholder durations`;
  const flashed = runs.flatMap(({ flashing = [], deeds: faults = [] }) =>
    flashing.filter(({ atS }) => faults.every((fault) => atS < fault.atS)),
  );
  const names = [...new Set(flashed.map(({ intersection }) => intersection))];
  return names.length > 0 ? `${formatList(names)} flashed without an injected fault` : undefined;
};
