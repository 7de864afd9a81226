/** Finds the through movements of fast roads, which have a dilemma zone. */
import type { Intersection } from '../../../protocol/district/district.ts';
import { DILEMMA_ZONE } from '../../../protocol/district/signal-rules.ts';
import { memoise } from '../../../protocol/memoise.ts';
import { lanesByIdOf } from './lane-index.ts';

/** The time that a driver spends in the dilemma zone. */
export const DILEMMA_ZONE_S = DILEMMA_ZONE.untilS - DILEMMA_ZONE.fromS;

type FastMovements = readonly { readonly lane: string; readonly group: string }[];

export const fastMovementsOf = memoise((intersection: Intersection): FastMovements => {
  const lanes = lanesByIdOf(intersection);
  return intersection.groups.flatMap(({ id, kind, speedMps, movements = [] }) =>
    movements
      .filter(({ direction = 's' }) => kind === 'vehicle' && direction === 's')
      .filter(({ from }) => (speedMps ?? lanes.get(from)?.speedMps ?? 0) >= DILEMMA_ZONE.fromMps)
      .map(({ from }) => ({ lane: from, group: id })),
  );
});
