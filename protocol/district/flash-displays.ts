/**
 * The displays of an intersection outside normal operation, with their defaults applied. The lamp
 * driver and the safety checker have their own tables, because they must not share code with what
 * they check.
 */
import type { Group, Intersection } from './district.ts';
import { type GroupPair, hasPair } from './signal-rules.ts';

export const DISPLAY_FIELDS = ['flash', 'faultDisplay', 'latchDisplay'] as const;
export type DisplayField = (typeof DISPLAY_FIELDS)[number];
export type Display = NonNullable<Group[DisplayField]>;

const LAMPS = { red: 'flashingRed', amber: 'flashingAmber', dark: 'dark' } as const;

/** Returns the lamp states during a flash order. */
export const orderedFlashOf = ({
  groups,
}: Pick<Intersection, 'groups'>): Record<string, (typeof LAMPS)[Display]> =>
  Object.fromEntries(groups.map(({ id, flash = 'red' }) => [id, LAMPS[flash]]));

/** Returns the lamp states of an intersection with one node while its lamp driver is latched. */
export const latchFlashOf = ({
  groups,
}: Pick<Intersection, 'groups'>): Record<string, (typeof LAMPS)[Display]> =>
  Object.fromEntries(groups.map(({ id, latchDisplay = 'red' }) => [id, LAMPS[latchDisplay]]));

/** Returns the conflicting pairs that must not flash amber together. */
export const listFlashConflicts = ({
  conflicts,
  yields,
  flashYields = [],
}: Intersection): GroupPair[] => {
  const allowed = [...yields, ...flashYields];
  return conflicts.filter(([a, b]) => !hasPair(allowed, a, b) && !hasPair(allowed, b, a));
};

/** Returns the duration of the steady amber that ends flash or dark, or 0 if there is none. */
export const computeExitAmberMs = ({ groups, flashSequence }: Intersection): number => {
  if (!flashSequence) return 0;
  const vehicles = groups.filter(({ kind }) => kind !== 'pedestrian');
  return Math.max(flashSequence.exitAmberS, ...vehicles.map(({ amberS }) => amberS)) * 1000;
};

/** Returns the stated minimum of the all-red after start-up, flash or dark. */
export const exitRedMsOf = ({ flashSequence }: Intersection): number =>
  (flashSequence?.exitRedS ?? 0) * 1000;
