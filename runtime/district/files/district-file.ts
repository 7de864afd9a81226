/**
 * Reads and validates a district file. All problems are reported with line and column before
 * anything is started.
 */

import { checkDistrict } from '../../../protocol/district/check-district.ts';
import type { DistrictFile } from '../../../protocol/district/district.ts';
import { JSON_LIMITS, type JsonKind } from '../../../protocol/district/file-limits.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { readFileUpTo, unreadableFileError } from '../../files/file-content.ts';
import { resolvePackagePath } from '../../files/installation.ts';
import {
  createSizeError,
  type ParsedFile,
  parseBytes,
  problemsError,
} from '../../files/json-text.ts';
import { OperatorError } from '../../files/operator-error.ts';
import { warnOfTimeZone } from './district-warnings.ts';

/** The path of the example district that ships with the package. */
export const shippedDistrict = resolvePackagePath('districts/arterial.json');

/**
 * Reads a JSON file. Throws an `OperatorError` with the position of the first syntax error.
 * Comments and trailing commas are accepted, because editors allow them in configuration files.
 */
export const parseFile = (file: string, kind: JsonKind): ParsedFile => {
  let bytes: Uint8Array | undefined;
  try {
    bytes = readFileUpTo(file, JSON_LIMITS[kind].bytes);
  } catch (error) {
    throw unreadableFileError(file, error);
  }
  if (!bytes) throw createSizeError(file, JSON_LIMITS[kind]);
  return parseBytes(file, bytes, JSON_LIMITS[kind]);
};

/**
 * Reads and validates a district file. The file is JSON, and may contain comments and trailing
 * commas. A time zone that is no Area/City name gets a process warning.
 *
 * @param file The path of the district file.
 * @returns The validated district, with defaults applied.
 * @throws {@link OperatorError} if the file cannot be read or is invalid. The message lists the
 * problems with their lines and columns.
 * @example
 * ```ts
 * const district = readDistrict('district.json');
 * console.log(district.intersections.map(({ id }) => id));
 * ```
 */
export const readDistrict = (file: string): District => readDistrictFile(file).district;

/** Like `readDistrict`, but also returns the file as it is stated, and the function that finds positions in it. */
export const readDistrictFile = (
  file: string,
): Pick<ParsedFile, 'list'> & { district: District; stated: DistrictFile } => {
  const { value, list } = parseFile(file, 'district');
  const result = checkDistrict(value);
  if (!('district' in result)) throw problemsError(file, list(result.problems), 'nothing was done');
  warnOfTimeZone(result.district, list);
  return { district: result.district, stated: value as DistrictFile, list };
};
