/** Chooses the districts of `greenwave up --city`. */
import { splitCity } from '../../../gateways/city/split/split-city.ts';
import type { DistrictFile } from '../../../protocol/district/district.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';

/** A majority must remain when the leader fails. */
const NODES_MIN = 3;

export const survivesLeaderFailure = ({ intersections }: DistrictFile): boolean =>
  intersections.flatMap(nodesOf).length >= NODES_MIN;

/** Splits the city in three, or in two if only then every district can elect a new leader. */
export const chooseDistricts = (city: DistrictFile): readonly DistrictFile[] => {
  const splitInto = (count: number) =>
    splitCity(city, Math.ceil(city.intersections.length / count)).districts;
  const three = splitInto(3);
  return [three, splitInto(2)].find((all) => all.every(survivesLeaderFailure)) ?? three;
};
