/**
 * Protected greens that turn permissive. Who was let in under protection is still inside when a
 * movement starts to which the group then yields. So the group passes through amber and red, and the
 * other movement waits until the junction is clear.
 *
 * Nodes plan it so. Sequences of earlier versions let such a green go on. The lamps then show the
 * amber all the same. Whatever follows begins later and keeps its minimum, while sequences are still
 * checked against what the node planned: it must not be rejected for what it cannot know.
 */
import type { Timeline } from '../protocol/cabinet/lamp-driver-lines.ts';
import type { Group } from '../protocol/district/district.ts';
import {
  type Claim,
  claimOf,
  durationsOf,
  isGreen,
  type Shown,
  type Table,
} from './conflict-table.ts';
import { type Wanted, wantedAt } from './timeline.ts';

/** Least red before a green that was interrupted goes on, whatever its red clearance. */
export const BACK_RED_MS = 1_000;

/** Another group: what it claims now, and what its sequence wants. */
export interface Other {
  readonly group: string;
  readonly claim: Claim;
  readonly wanted: Wanted;
}

/**
 * Whether a movement starts, or gets its protection, while the green of `group` goes on as a
 * permissive one, and conflicts with those who were let in before.
 */
export const meetsStart = (
  table: Table,
  { group, wanted }: { readonly group: string; readonly wanted: Wanted },
  others: readonly Other[],
): boolean => {
  const disturbs = ({ group: other }: Other, claim: Claim) =>
    table.clash({ group, claim: 'protected' }, { group: other, claim });
  return others.some((other) => {
    const { coming, lamp } = other.wanted;
    if (disturbs(other, other.claim)) return false;
    if (isGreen(lamp) && disturbs(other, claimOf(lamp))) return true;
    const isSoon = coming !== undefined && coming.fromMs < wanted.greenUntilMs;
    return isSoon && disturbs(other, claimOf(coming.lamp));
  });
};

/** How long it takes until those whom a protected green let in have left. */
export const leavingMs = (group: Group): number => {
  const { amberMs, redClearanceMs } = durationsOf(group);
  return amberMs + redClearanceMs;
};

/**
 * What a group would show if its green, on since `greenSinceMs`, had gone on as `accepted`. New
 * sequences are checked against this.
 */
export const asPlanned = (
  shown: Shown,
  greenSinceMs: number | undefined,
  { accepted, nowMs }: { readonly accepted: Timeline | undefined; readonly nowMs: number },
): Shown => {
  const { lamp, fromMs } = wantedAt(accepted, nowMs);
  if (greenSinceMs === undefined || !isGreen(lamp)) return shown;
  return {
    ...shown,
    lamp,
    claim: claimOf(lamp),
    sinceMs: fromMs,
    dueMs: fromMs,
    greenSinceMs,
    ended: 'none',
  };
};
