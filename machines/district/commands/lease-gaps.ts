/**
 * The gaps that the intergreen matrix and minimum reds require between right-of-way leases. A lease
 * includes its signal group's red-amber, amber and red clearance, so only the excess of a stated
 * time over these needs a gap. Without stated times, every gap is zero.
 *
 * A matrix entry below the default is treated as the default. Using it would make conflicting
 * leases overlap, and the safety argument of `right-of-way.ts` rests on disjoint leases.
 */
import type { Intersection } from '../../../protocol/district/district.ts';
import { statedIntergreenS } from '../../../protocol/district/signal-rules.ts';

type TimedGroups = Pick<Intersection, 'groups' | 'intergreensS'>;

/** Returns the gap between a lease of `ending` and a later, conflicting lease of `starting`. */
export const computeIntergreenGapMs = (
  intersection: TimedGroups,
  ending: string,
  starting: string,
): number => {
  const statedS = statedIntergreenS(intersection, ending, starting);
  if (statedS === undefined) return 0;
  const [first, second] = [ending, starting].map((id) =>
    intersection.groups.find((group) => group.id === id),
  );
  const includedS = (first?.amberS ?? 0) + (first?.redClearanceS ?? 0) + (second?.redAmberS ?? 0);
  return Math.max(0, statedS - includedS) * 1000;
};

/** Returns how long after its end a lease of signal group `id` can still delay another lease. */
export const computeLongestGapMs = (intersection: TimedGroups, id: string): number => {
  const { groups, intergreensS } = intersection;
  const { minRedS = 0, redClearanceS = 0 } = groups.find((group) => group.id === id) ?? {};
  const gapsMs = intergreensS
    ? groups.map((other) => computeIntergreenGapMs(intersection, id, other.id))
    : [];
  return Math.max(0, (minRedS - redClearanceS) * 1000, ...gapsMs);
};
