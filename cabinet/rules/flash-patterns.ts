/**
 * The lamp driver's table of what each signal group shows outside normal operation. It deliberately
 * shares no code with `protocol/district/flash-displays.ts`. A stated pattern that flashes amber to
 * conflicting groups is replaced by flashing red, although file validation rejects it first.
 */

import type { Lamps } from '../../protocol/cabinet/lamp.ts';
import type { Group, Intersection } from '../../protocol/district/district.ts';
import { isShared } from '../../protocol/district/queries.ts';

/** The display that an operator override selects: the flash pattern, dark or flashing red. */
export type OverrideDisplay = 'amber' | 'dark' | 'red';

/** An override, the display without commands (`fault`), or that of a latch. */
export type FlashPattern = OverrideDisplay | 'fault' | 'latch';

const LAMPS = { red: 'flashingRed', amber: 'flashingAmber', dark: 'dark' } as const;

type DisplayLookup = (group: Group) => Group['flash'];

export const buildFlashPatterns = (intersection: Intersection): Record<FlashPattern, Lamps> => {
  const { groups } = intersection;
  const build = (displayOf: DisplayLookup): Lamps =>
    Object.fromEntries(groups.map((group) => [group.id, LAMPS[displayOf(group) ?? 'red']]));
  const red = build(() => 'red');
  const buildStated = (displayOf: DisplayLookup): Lamps => {
    const lamps = build(displayOf);
    return hasConflictingAmber(intersection, lamps) ? red : lamps;
  };
  // Another cabinet of a shared intersection may show green during a fault of this one.
  const buildFault = isShared(intersection) ? () => red : buildStated;
  return {
    red,
    dark: build(() => 'dark'),
    amber: buildStated(({ flash }) => flash),
    fault: buildFault(({ faultDisplay, flash }) => faultDisplay ?? flash),
    latch: buildFault(({ latchDisplay }) => latchDisplay),
  };
};

const hasConflictingAmber = (
  { conflicts, yields, flashYields = [] }: Intersection,
  lamps: Lamps,
): boolean =>
  conflicts.some(
    (pair) =>
      pair.every((id) => lamps[id] === 'flashingAmber') &&
      ![...yields, ...flashYields].some((allowed) => pair.every((id) => allowed.includes(id))),
  );
