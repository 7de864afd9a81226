/**
 * Defines the public result type of an import, and the helper functions that the SUMO and Synchro
 * importers share.
 */
import { basename } from 'node:path';
import { formatProblemPath } from '../../protocol/assert.ts';
import { checkCity } from '../../protocol/district/check-city.ts';
import { checkDistrict, findOversizedPlans } from '../../protocol/district/check-district.ts';
import { type DistrictFile, INTERSECTIONS_MAX } from '../../protocol/district/district.ts';
import { markUnreviewed } from '../../protocol/district/review-mark.ts';
import { formatLines } from '../../protocol/list-text.ts';
import { unreadableFileError } from '../../runtime/files/file-content.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { TextFileError } from '../../runtime/files/text-file-error.ts';
import {
  type DetectorLength,
  type ImportedDistrict,
  toDistrictName,
  type Warning,
} from './imported-district.ts';

/** A warning about something that an import changed or omitted. */
export interface ImportWarning {
  /** The affected part of the input, such as the id of a traffic light. */
  readonly location: string;
  /** A human-readable description. The wording may change between releases. */
  readonly message: string;
  /** Identifies the kind of some warnings, such as `implausible-volume`, whatever their wording. */
  readonly code?: string;
}

/** The result of importing a file: a district and the warnings about it. */
export interface ImportResult {
  /**
   * The validated content of a district file. If it has more intersections than one district
   * allows, it describes a city, which `greenwave split` divides into districts. Every intersection
   * is marked as `unreviewed`.
   */
  readonly district: DistrictFile;
  /** One warning for each part of the input that the import changed or omitted. */
  readonly warnings: readonly ImportWarning[];
  /** Only from a Synchro file: the lanes for which it states a stop-line detector. */
  readonly detectorLengths?: readonly DetectorLength[];
}

/** Derives the default district name from the name of the imported file. */
export const defaultDistrictName = (file: string): string => toDistrictName(basename(file));

/** Returns true if a district file has more intersections, or larger plans, than a district may have. */
export const isCity = (file: DistrictFile): boolean =>
  file.intersections.length > INTERSECTIONS_MAX || findOversizedPlans(file).length > 0;

export const toImportWarning = ({ place, message, code }: Warning): ImportWarning => ({
  location: place,
  message,
  ...(code !== undefined && { code }),
});

/**
 * Validates the district imported from `file`, and marks it as unreviewed. Throws an `OperatorError`
 * that lists the problems.
 */
export const validateImport = (
  file: string,
  { district, warnings, detectorLengths }: ImportedDistrict,
): ImportResult => {
  const result = isCity(district) ? checkCity(district) : checkDistrict(district);
  if ('problems' in result) {
    const list = result.problems.map(
      ({ path, message }) => `${formatProblemPath(path)}: ${message}`,
    );
    throw new OperatorError(`the district imported from ${file} is invalid:${formatLines(list)}`);
  }
  return {
    district: markUnreviewed(district),
    warnings: warnings.map(toImportWarning),
    ...(detectorLengths && { detectorLengths }),
  };
};

/**
 * Runs `read`, and converts file system errors and the given parser errors into an `OperatorError`
 * that names the file.
 */
export const withImportErrors = async <T>(
  file: string,
  parserErrors: readonly (new (message: string) => Error)[],
  read: () => Promise<T>,
): Promise<T> => {
  try {
    return await read();
  } catch (error) {
    if (!(error instanceof Error)) throw error;
    if ([TextFileError, ...parserErrors].some((kind) => error instanceof kind)) {
      throw new OperatorError(`${file}: ${error.message}; nothing was imported`);
    }
    throw 'code' in error ? unreadableFileError(file, error) : error;
  }
};
