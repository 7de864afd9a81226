/** Looks up an intersection's lanes by id. The index is cached, because every sensor update uses it. */
import type { Intersection } from '../../../protocol/district/district.ts';

type LanesById = ReadonlyMap<string, NonNullable<Intersection['lanes']>[number]>;

const cache = new WeakMap<Pick<Intersection, 'lanes'>, LanesById>();

export const lanesByIdOf = (intersection: Pick<Intersection, 'lanes'>): LanesById => {
  const cached = cache.get(intersection);
  if (cached) return cached;
  const lanes = new Map(intersection.lanes?.map((lane) => [lane.id, lane]));
  cache.set(intersection, lanes);
  return lanes;
};
