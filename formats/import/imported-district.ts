/**
 * The common output of all importers: a district file with default timing, and a list of warnings.
 */

import { discoveryDefault, lan } from '../../protocol/cluster/timing.ts';
import { type DistrictFile, INTERSECTIONS_MAX } from '../../protocol/district/district.ts';

/**
 * A warning from an import or export. The `place` field, which also appears in JSON output,
 * identifies the affected part of the file.
 */
export interface Warning {
  readonly place: string;
  readonly message: string;
  readonly code?: string;
}

/** The length of a lane's stop-line detector, for the wiring of its cabinet. */
export interface DetectorLength {
  /** The id of the intersection. */
  readonly intersection: string;
  /** The id of the lane in the district file. */
  readonly lane: string;
  /** The length in metres. For several detectors in a row, it is the length of the row. */
  readonly lengthM: number;
}

export interface ImportedDistrict {
  readonly district: DistrictFile;
  readonly warnings: readonly Warning[];
  readonly detectorLengths?: readonly DetectorLength[];
}

export interface DistrictNameOptions {
  readonly name: string;
}

/**
 * Builds the district file. If the file describes a city (several districts), the expected node
 * count `expect` is omitted, because `greenwave split` sets it for each district.
 */
export const buildImportedDistrict = (
  { name }: DistrictNameOptions,
  { intersections, links }: Required<Pick<DistrictFile, 'intersections' | 'links'>>,
): DistrictFile => {
  const isCity = intersections.length > INTERSECTIONS_MAX;
  return {
    name,
    ...(!isCity && { expect: intersections.length }),
    fallbackCycle: true,
    intersections,
    links,
    timing: lan(),
    discovery: { ...discoveryDefault },
  };
};

const NAME_LENGTH_MAX = 64;

/** Derives a district name from the name of an imported file, given without its directory. */
export const toDistrictName = (fileName: string): string =>
  fileName
    .replace(/(\.sumocfg|\.csv|\.osm(\.gz)?|(\.net)?(\.xml)?(\.gz)?)$/i, '')
    .slice(0, NAME_LENGTH_MAX) || 'district';
