/** Names the intersections of a run whose assumed conflicts or intergreens the geometry can replace. */

import type { Warning } from '../../formats/import/imported-district.ts';
import { findRelaxableLights } from '../../formats/sumo/import/trusted-geometry.ts';
import { indexSignals } from '../../formats/sumo/match/signal-links.ts';
import type { SumoNetwork } from '../../formats/sumo/network/sumo-network.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { formatList } from '../../protocol/list-text.ts';

interface Controlled {
  readonly intersections: readonly Intersection[];
}

export const listRelaxableIntersections = (
  { intersections }: Controlled,
  roads: SumoNetwork,
): string[] => {
  const lights = new Set<string | undefined>(findRelaxableLights(roads));
  if (lights.size === 0) return [];
  const signals = indexSignals(roads);
  return intersections.filter((one) => lights.has(signals.findLight(one))).map(({ id }) => id);
};

export const warnAboutAssumptions = (district: Controlled, roads: SumoNetwork): Warning[] => {
  const ids = listRelaxableIntersections(district, roads);
  const message =
    'conflicts or intergreens that the import only assumes between two junctions restrict ' +
    'adaptive control; --trust-geometry replaces them where the geometry allows it';
  return ids.length > 0 ? [{ place: formatList(ids), message }] : [];
};
