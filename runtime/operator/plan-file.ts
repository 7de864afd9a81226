/** Reads an operator's plan from a plan file or from a district file. */

import { readPlan } from '../../protocol/district/check-district.ts';
import type { DistrictFile } from '../../protocol/district/district.ts';
import type { Plan } from '../../protocol/district/plan.ts';
import type { District } from '../../protocol/district/whole-district.ts';
import {
  type Parsed,
  parseFile,
  problemsError,
  readDistrict,
  shippedDistrict,
} from '../files/district-file.ts';
import { OperatorError } from '../files/operator-error.ts';

export type Problems = Parameters<Parsed['list']>[0];

export interface PlanFile {
  readonly plan: Plan;
  /** The hours during which the district file schedules the plan. They are removed from `plan`. */
  readonly hours?: District['plans'][number]['hours'];
  readonly district: District;
  /** Formats problems of the plan with their positions in the file. */
  readonly list: Parsed['list'];
}

/**
 * Reads the plan in `file`. `districtFile` is the path of the district file, and `options.plan`
 * selects one of the plans in a district file. Throws an `OperatorError` if there is no valid plan.
 */
export const readPlanFile = (
  file: string,
  other: string | undefined,
  options: { readonly plan?: string },
): PlanFile => {
  const parsed = parseFile(file, 'plan');
  if (!isDistrict(parsed.value)) {
    const read = readPlan(parsed.value);
    if ('problems' in read) {
      throw problemsError(file, parsed.list(read.problems), 'nothing was proposed');
    }
    return { plan: read.plan, list: parsed.list, district: readDistrict(other ?? shippedDistrict) };
  }
  const filed = readDistrict(file);
  const { plan: id = filed.plans[0]?.id } = options;
  const place = filed.plans.findIndex((plan) => plan.id === id);
  const plan = filed.plans[place];
  if (!plan) {
    if (id === undefined) {
      throw new OperatorError(
        `${file} is a district file without plans; specify a file that contains a plan`,
      );
    }
    const known = filed.plans.map((one) => one.id).join(', ');
    throw new OperatorError(`${file} has no plan ${id}; it has ${known || 'none'}`);
  }
  const list = (problems: Problems) =>
    parsed.list(problems.map((one) => ({ ...one, path: ['plans', place, ...one.path] })));
  const { hours, ...now } = plan;
  return { plan: now, hours, list, district: other === undefined ? filed : readDistrict(other) };
};

const isDistrict = (value: unknown): value is DistrictFile =>
  typeof value === 'object' && value !== null && 'name' in value;
