/** Looks up an intersection's lanes by id. The index is cached, because every sensor update uses it. */
import type { Intersection } from '../../../protocol/district/district.ts';
import { memoise } from '../../../protocol/memoise.ts';
import { HEADWAY_S } from './lane-groups.ts';
import { FREE_SPEED_SHARE } from './tuning.ts';

type LanesById = ReadonlyMap<string, NonNullable<Intersection['lanes']>[number]>;

export const lanesByIdOf = memoise(
  (intersection: Pick<Intersection, 'lanes'>): LanesById =>
    new Map(intersection.lanes?.map((lane) => [lane.id, lane])),
);

/** Default speed limit (50 km/h), used if the district file specifies none. */
const DEFAULT_SPEED_MPS = 13.9;

/** Returns the free-flow speed of a lane, in metres per second. */
export const freeSpeedOf = (intersection: Pick<Intersection, 'lanes'>, lane: string): number =>
  Math.max(
    (lanesByIdOf(intersection).get(lane)?.speedMps ?? DEFAULT_SPEED_MPS) * FREE_SPEED_SHARE,
    1,
  );

/** Returns the saturation headway of a lane, in seconds. */
export const headwayOf = (intersection: Pick<Intersection, 'lanes'>, lane: string): number => {
  const saturationVph = lanesByIdOf(intersection).get(lane)?.saturationVph;
  return saturationVph ? 3600 / saturationVph : HEADWAY_S;
};
