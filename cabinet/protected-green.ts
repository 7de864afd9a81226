/**
 * Handles a protected green that turns permissive. Vehicles that entered under protection are still
 * in the junction when the movement that they must now yield to starts. The signal group therefore
 * passes through amber and red, and the other movement waits until the junction is clear.
 *
 * Nodes plan this transition themselves, but sequences from earlier versions continue the green
 * instead. The driver then inserts the amber anyway. Subsequent greens start later and keep their
 * minimum duration. New sequences are still validated against the node's plan, so that a node is
 * not rejected because of a delay that it cannot know about.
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

/**
 * Minimum red time before an interrupted green resumes, regardless of the group's red clearance.
 */
export const BACK_RED_MS = 1_000;

/** Another signal group, with its current claim and its target state. */
export interface Other {
  readonly group: string;
  readonly claim: Claim;
  readonly wanted: Wanted;
}

/**
 * Returns true if, while `group` continues on a permissive green, another movement starts or
 * becomes protected and conflicts with the vehicles that entered on the protected green.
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

/**
 * Returns the time that vehicles which entered on a protected green need to clear the junction:
 * amber plus red clearance.
 */
export const leavingMs = (group: Group): number => {
  const { amberMs, redClearanceMs } = durationsOf(group);
  return amberMs + redClearanceMs;
};

/**
 * Returns the state that a signal group would have if its green, which started at `greenSinceMs`,
 * had continued according to the `accepted` timeline. New sequences are validated against this
 * state.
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
