/**
 * Finds the traffic lights at which `--red-clearance` makes a comparison unequal. The option replaces
 * the network's clearances for the nodes, whereas a baseline program only gets one where it has none.
 * Its own red phases cannot be shortened, because they may also clear a crossing or meter a ramp.
 */

import type { Warning } from '../../formats/import/imported-district.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { intergreenS } from '../../protocol/district/signal-rules.ts';
import { formatList } from '../../protocol/list-text.ts';

const LIGHTS_SHOWN_MAX = 5;

/** Compares the imports of a network without and with the option. Returns at most one warning. */
export const findReplacedClearances = (
  original: readonly Intersection[],
  changed: readonly Intersection[],
): Warning[] => {
  const originalById = new Map(original.map((one) => [one.id, one]));
  const ids = changed
    .filter((one) => hasReplacedClearance(originalById.get(one.id) ?? one, one))
    .map(({ id }) => id);
  if (ids.length === 0) return [];
  const message =
    `replaces the network's own clearances at ${formatList(ids, LIGHTS_SHOWN_MAX)}, ` +
    "but SUMO's programs keep them; omit the option to compare under equal conditions";
  return [{ place: '--red-clearance', message }];
};

const hasReplacedClearance = (original: Intersection, changed: Intersection): boolean =>
  original.groups.some((before, k) => {
    const after = changed.groups[k] ?? before;
    if (before.redClearanceS > 0 && before.redClearanceS !== after.redClearanceS) return true;
    return original.groups.some(
      (starting) => intergreenS(changed, after, starting) < intergreenS(original, before, starting),
    );
  });
