/** Reads and validates the file with a proposed cluster configuration (`contract`). */

import type { Timing } from '../../../protocol/cluster/timing.ts';
import { checkDistrict, validateTimingSchema } from '../../../protocol/district/check-district.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import type { ParsedFile } from '../../files/json-text.ts';
import { problemsError } from '../../files/json-text.ts';
import { OperatorError } from '../../files/operator-error.ts';
import { parseFile } from '../files/district-file.ts';

type Problems = Parameters<ParsedFile['list']>[0];

/**
 * A proposed cluster configuration, the district that it applies to, and a function that creates
 * errors with line and column numbers.
 */
export interface ProposedContract {
  readonly district: District;
  /**
   * Computes the proposed timing parameters from the active ones. A district file replaces all
   * parameters, with defaults for any that it omits. A file that contains only timing parameters
   * changes only the listed ones.
   */
  readonly applyTo: (active: Timing) => Timing;
  readonly createError: (problems: Problems) => OperatorError;
}

const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null;

const DISCOVERY_IS_FIXED =
  'discovery cannot be changed while a district is running, because nodes would lose contact ' +
  'during the change: stop all nodes, update all district files, then restart the nodes';

/**
 * Reads a district file or a timing-only file. Throws a single `OperatorError` that lists all
 * problems.
 *
 * @param selectDistrict - Returns the running district, unless `file` itself describes it.
 */
export const readContract = async (
  file: string,
  districtFile: string | undefined,
  selectDistrict: () => Promise<District>,
): Promise<ProposedContract> => {
  const parsed = parseFile(file, 'district');
  const createError = (problems: Problems) =>
    problemsError(file, parsed.list(problems), 'nothing was proposed');
  const { value } = parsed;
  const isDistrict = isObject(value) && 'name' in value;
  if (!isDistrict) {
    if (isObject(value) && 'discovery' in value) {
      throw createError([{ path: ['discovery'], message: DISCOVERY_IS_FIXED }]);
    }
    const read = validateTimingSchema(value);
    if ('problems' in read) throw createError(read.problems);
    const district = await selectDistrict();
    return { district, applyTo: (active) => ({ ...active, ...read.timing }), createError };
  }
  const checked = checkDistrict(value);
  if ('problems' in checked) throw createError(checked.problems);
  const { district } = checked;
  const running = districtFile === undefined ? district : await selectDistrict();
  if (running.name !== district.name) {
    throw new OperatorError(
      `${file} describes the district ${district.name}, but ${districtFile} describes ${running.name}`,
    );
  }
  const keys = ['address', 'port', 'tcpPort'] as const;
  const changedKeys = keys.filter((key) => running.discovery[key] !== district.discovery[key]);
  if (changedKeys.length > 0) {
    throw createError(
      changedKeys.map((key) => ({
        path: ['discovery', key],
        message: `is ${running.discovery[key]} in ${districtFile}; ${DISCOVERY_IS_FIXED}`,
      })),
    );
  }
  return { district: running, applyTo: () => district.timing, createError };
};
