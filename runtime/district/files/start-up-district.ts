/**
 * Reads the district file of a starting node or lamp driver. A stored file may repeat a key, of
 * which early releases used the last value. A process that has already run that reading
 * keeps it, because refusing the file would stop a working intersection at its next restart.
 */
import { checkDistrict } from '../../../protocol/district/check-district.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { type ParsedFile, RepeatedKeyError } from '../../files/json-text.ts';
import { readDistrictFile } from './district-file.ts';
import { warnOfTimeZone } from './district-warnings.ts';

interface StartUpDistrict extends Pick<ParsedFile, 'list'> {
  readonly district: District;
  /** Set if the file repeats a key. The caller must report it to the operator. */
  readonly fileProblem?: string;
}

/**
 * Like `readDistrictFile`, but accepts repeated keys if `isStored` finds the resulting descriptions
 * equal to the ones that the process has stored.
 */
export const readStartUpDistrict = async (
  file: string,
  isStored: (district: District) => Promise<boolean>,
): Promise<StartUpDistrict> => {
  try {
    return readDistrictFile(file);
  } catch (error) {
    if (!(error instanceof RepeatedKeyError)) throw error;
    const { value, list } = error.lastValues;
    const result = checkDistrict(value);
    if (!('district' in result) || !(await isStored(result.district))) throw error;
    warnOfTimeZone(result.district, list);
    const fileProblem = `the stored description stays in use, but ${error.message}`;
    return { district: result.district, list, fileProblem };
  }
};
