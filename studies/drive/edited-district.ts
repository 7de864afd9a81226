/** Reads a district file that replaces the import of a scenario's network in a run. */

import type { ImportedDistrict } from '../../formats/import/imported-district.ts';
import type { StreetRecord } from '../../formats/sumo/io/street-record.ts';
import type { SignalIndex } from '../../formats/sumo/match/signal-links.ts';
import { compareStreets } from '../../formats/sumo/match/street-differences.ts';
import type { SumoScenario } from '../../formats/sumo/scenario.ts';
import { checkDistrict } from '../../protocol/district/check-district.ts';
import type { Control, DistrictFile, Intersection } from '../../protocol/district/district.ts';
import { parseFile } from '../../runtime/district/files/district-file.ts';
import type { ParsedFile } from '../../runtime/files/json-text.ts';
import { problemsError } from '../../runtime/files/json-text.ts';
import { findMismatches } from './district-match.ts';
import { restrictDistrict } from './pilot.ts';

interface EditedDistrictOptions {
  readonly scenario: Pick<SumoScenario, 'network' | 'roads' | 'districtRecord'>;
  readonly signals: SignalIndex;
  /** Returns the intersections that an import of the network yields. */
  readonly importIntersections: () => readonly Intersection[];
  /** Replaces the control mode of each intersection, except where the import requires `fixed`. */
  readonly control: Control | undefined;
}

/** Reads and validates the file. Throws `OperatorError` if it does not match the network. */
export const readEditedDistrict = (
  file: string,
  { scenario, signals, importIntersections, control }: EditedDistrictOptions,
): ImportedDistrict => {
  const parsed = parseFile(file, 'district');
  const { value, list } =
    file === scenario.districtRecord ? selectRecordedDistrict(parsed) : parsed;
  const result = checkDistrict(value);
  if ('problems' in result) throw problemsError(file, list(result.problems), 'nothing was done');
  const district = value as DistrictFile;
  const { absent, warnings } = compareStreets({ ...district, file, list }, scenario);
  const imported = district.intersections.every(signals.namesStreets) ? [] : importIntersections();
  const importedByLight = new Map(imported.map((one) => [signals.findLight(one), one]));
  const mismatches = findMismatches(district.intersections, signals, importedByLight);
  if (mismatches.length > 0) {
    const remedy = `it does not match the network ${scenario.network}, so create it with greenwave import and edit that`;
    throw problemsError(file, list(mismatches), remedy);
  }
  const intersections = district.intersections.map((one) => {
    const keepsProgram = importedByLight.get(signals.findLight(one))?.control === 'fixed';
    return control === undefined || (keepsProgram && one.control === 'fixed')
      ? one
      : { ...one, control };
  });
  // The file may be one of a city's districts, or have had intersections deleted.
  const ids = new Set(intersections.flatMap(({ id }) => (absent.has(id) ? [] : id)));
  return { district: restrictDistrict({ ...district, intersections }, ids), warnings };
};

/** `readScenario` has checked that the street record has a district. */
const selectRecordedDistrict = ({ value, list }: ParsedFile): Omit<ParsedFile, 'locate'> => ({
  value: (value as StreetRecord).district,
  list: (problems) => list(problems.map((one) => ({ ...one, path: ['district', ...one.path] }))),
});
