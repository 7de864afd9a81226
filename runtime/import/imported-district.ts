/** What every import makes: a district file with the usual timing, and remarks for the operator. */
import { type DistrictFile, INTERSECTIONS_MAX } from '../../protocol/district/district.ts';
import { discoveryDefault, lan } from '../../protocol/district/timing.ts';

/** A remark about the import, and its place in the imported file. */
export interface Warning {
  readonly place: string;
  readonly message: string;
}

export interface Import {
  readonly district: DistrictFile;
  readonly warnings: readonly Warning[];
}

export interface Named {
  readonly name: string;
}

/** Builds the district file. A city gets no node count: `greenwave split` sets one per district. */
export const importedDistrict = (
  { name }: Named,
  { intersections, links }: Required<Pick<DistrictFile, 'intersections' | 'links'>>,
): DistrictFile => {
  const isCity = intersections.length > INTERSECTIONS_MAX;
  return {
    name,
    ...(!isCity && { expect: intersections.length }),
    intersections,
    links,
    timing: lan(),
    discovery: { ...discoveryDefault },
  };
};
