/** Reads an operator's plan from a plan file or from a district file. */

import { existsSync, statSync } from 'node:fs';
import { validatePlanSchema } from '../../../protocol/district/check-district.ts';
import { describeOversize } from '../../../protocol/district/check-sizes.ts';
import type { DistrictFile } from '../../../protocol/district/district.ts';
import type { Plan } from '../../../protocol/district/plan.ts';
import type { ParsedFile } from '../../files/json-text.ts';
import { problemsError } from '../../files/json-text.ts';
import { OperatorError } from '../../files/operator-error.ts';
import { parseFile, readDistrict } from '../files/district-file.ts';

export type Problems = Parameters<ParsedFile['list']>[0];

export interface PlanFile {
  readonly plan: Plan;
  /** Formats the plan's validation errors with their positions in the file. */
  readonly list: ParsedFile['list'];
}

/**
 * Reads the plan in `file`. `options.plan` selects one of the plans in a district file.
 * Throws an `OperatorError` if there is no valid plan.
 */
export const readPlanFile = (file: string, options: { readonly plan?: string }): PlanFile => {
  const parsed = parseFile(file, 'plan');
  if (!isDistrict(parsed.value)) {
    const read = validatePlanSchema(parsed.value);
    const refuse = (problems: Problems) =>
      problemsError(file, parsed.list(problems), 'nothing was proposed');
    if ('problems' in read) throw refuse(read.problems);
    const message = describeOversize(read.plan, 'remove some intersections, or split the district');
    if (message) throw refuse([{ path: [], message }]);
    return { plan: read.plan, list: parsed.list };
  }
  const fileDistrict = readDistrict(file);
  const { plan: id = fileDistrict.plans[0]?.id } = options;
  const index = fileDistrict.plans.findIndex((plan) => plan.id === id);
  const plan = fileDistrict.plans[index];
  if (!plan) {
    if (id === undefined) {
      throw new OperatorError(
        `${file} is a district file without plans; specify a file that contains a plan`,
      );
    }
    const choices = fileDistrict.plans.map((item) => item.id).join(', ');
    throw new OperatorError(`${file} has no plan ${id}; it has ${choices || 'none'}`);
  }
  const list = (problems: Problems) =>
    parsed.list(problems.map((item) => ({ ...item, path: ['plans', index, ...item.path] })));
  const { hours: _, ...planWithoutHours } = plan;
  return { plan: planWithoutHours, list };
};

/** A malformed file counts as a district file. A pipe counts as a plan, because it can be read only once. */
export const isDistrictFile = (file: string): boolean => {
  if (!existsSync(file) || !statSync(file).isFile()) return false;
  try {
    return isDistrict(parseFile(file, 'plan').value);
  } catch (error) {
    if (error instanceof OperatorError) return true;
    throw error;
  }
};

const isDistrict = (value: unknown): value is DistrictFile =>
  typeof value === 'object' && value !== null && 'name' in value;
