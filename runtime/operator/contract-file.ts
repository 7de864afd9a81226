/** Reads and validates the file with a proposed cluster configuration (`contract`). */

import { checkDistrict, readTiming } from '../../protocol/district/check-district.ts';
import type { Timing } from '../../protocol/district/timing.ts';
import type { District } from '../../protocol/district/whole-district.ts';
import {
  type Parsed,
  parseFile,
  problemsError,
  readDistrict,
  shippedDistrict,
} from '../files/district-file.ts';
import { OperatorError } from '../files/operator-error.ts';

type Problems = Parameters<Parsed['list']>[0];

/**
 * A proposed cluster configuration, the district that it applies to, and a factory for errors that
 * point into the file.
 */
export interface ProposedContract {
  readonly district: District;
  /**
   * Returns the proposed timing, given the active timing. A district file sets every key, using
   * defaults for omitted ones. A timing-only file changes only the keys that it contains.
   */
  readonly from: (inForce: Timing) => Timing;
  readonly refusal: (problems: Problems) => OperatorError;
}

const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null;

const NO_DISCOVERY =
  'discovery cannot be changed while a district is running, because nodes would lose contact ' +
  'during the change: stop all nodes, update all district files, then restart the nodes';

/**
 * Reads a district file or a timing-only file. Throws a single `OperatorError` that lists all
 * problems.
 */
export const readContract = (file: string, other: string | undefined): ProposedContract => {
  const parsed = parseFile(file, 'district');
  const refusal = (problems: Problems) =>
    problemsError(file, parsed.list(problems), 'nothing was proposed');
  const { value } = parsed;
  const isDistrict = isObject(value) && 'name' in value;
  if (!isDistrict) {
    if (isObject(value) && 'discovery' in value) {
      throw refusal([{ path: ['discovery'], message: NO_DISCOVERY }]);
    }
    const read = readTiming(value);
    if ('problems' in read) throw refusal(read.problems);
    const district = readDistrict(other ?? shippedDistrict);
    return { district, from: (inForce) => ({ ...inForce, ...read.timing }), refusal };
  }
  const checked = checkDistrict(value);
  if ('problems' in checked) throw refusal(checked.problems);
  const { district } = checked;
  const running = other === undefined ? district : readDistrict(other);
  if (running.name !== district.name) {
    throw new OperatorError(
      `${file} describes the district ${district.name}, but ${other} describes ${running.name}`,
    );
  }
  const keys = ['address', 'port', 'tcpPort'] as const;
  const moved = keys.filter((key) => running.discovery[key] !== district.discovery[key]);
  if (moved.length > 0) {
    throw refusal(
      moved.map((key) => ({
        path: ['discovery', key],
        message: `is ${running.discovery[key]} in ${other}; ${NO_DISCOVERY}`,
      })),
    );
  }
  return { district: running, from: () => district.timing, refusal };
};
