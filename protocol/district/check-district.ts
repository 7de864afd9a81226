/**
 * Validates a district file, first against its schema and then against the rules that a schema
 * cannot express. All problems are reported together with their paths, so that an operator can
 * correct the file in one pass.
 */

import type { Problem } from '../assert.ts';
import { checkTiming, lan, type Timing } from '../cluster/timing.ts';
import { type SchemaCheck, schemaCheck } from '../schema-check.ts';
import { findSchemaProblems } from '../schema-problems.ts';
import { HOLIDAY, hoursConflict } from './calendar.ts';
import { checkPlan, type Path, type Report } from './check-intersection.ts';
import { reportNumbers } from './check-numbers.ts';
import { reportTimetable } from './check-schedule.ts';
import { describeOversize, reportDescriptionSizes } from './check-sizes.ts';
import {
  type DistrictFile,
  districtSchema,
  INTERSECTIONS_MAX,
  type Intersection,
  type Link,
  timingFileSchema,
} from './district.ts';
import { SPLIT_COMMAND } from './file-limits.ts';
import { checkFittedIntersection, fitGreens } from './fitted-greens.ts';
import {
  DAY_PATTERN,
  HOLIDAY_PATTERN,
  type Plan,
  planSchema,
  TIME_OF_DAY_PATTERN,
} from './plan.ts';
import { nodesOf } from './queries.ts';
import { type District, withDefaults } from './resolved-district.ts';
import { checkTimeZone } from './time-zone.ts';

const districtValidator = schemaCheck(districtSchema);

/**
 * Validates the content of a district file and fills in its defaults. Never throws.
 *
 * @param value - The parsed JSON of a district file.
 * @returns `{ district }` if the file is valid, otherwise `{ problems }` with all validation
 * errors.
 * @example
 * ```ts
 * const result = checkDistrict(JSON.parse(text));
 * if ('problems' in result) console.error(result.problems);
 * ```
 */
export const checkDistrict = (
  value: unknown,
): { district: District } | { problems: readonly Problem[] } => {
  const { intersections } = (value ?? {}) as { readonly intersections?: unknown };
  if (Array.isArray(intersections) && intersections.length > INTERSECTIONS_MAX) {
    const message = `has ${intersections.length} entries, but a district may have at most ${INTERSECTIONS_MAX}; split the city: ${SPLIT_COMMAND}`;
    return { problems: [{ path: ['intersections'], message }] };
  }
  const problems = findDistrictProblems(value, districtValidator);
  if (problems.length > 0) return { problems };
  const file = value as DistrictFile;
  const district = withDefaults({ ...file, intersections: file.intersections.map(fitGreens) });
  const oversized = findOversizedPlans(district);
  return oversized.length > 0 ? { problems: oversized } : { district };
};

/** A city may have larger plans than a district, because each district gets only its part. */
export const findOversizedPlans = ({
  plans = [],
}: Pick<District | DistrictFile, 'plans'>): Problem[] =>
  plans.flatMap((plan, k) => {
    const message = describeOversize(plan, `split the district: ${SPLIT_COMMAND}`);
    return message ? [{ path: ['plans', k], message }] : [];
  });

/**
 * Returns all validation errors of a district file, or of a file whose schema extends the district
 * schema.
 */
export const findDistrictProblems = (
  value: unknown,
  validator: SchemaCheck,
): readonly Problem[] => {
  const { problems, malformed } = validator.isValid(value)
    ? { problems: [] as Problem[], malformed: [] as string[] }
    : findSchemaProblems(value, validator, PATTERN_TEXTS);
  // Values of the wrong type are excluded from the semantic checks.
  const isWellTyped = (...path: Path) =>
    !malformed.some((pointer) => {
      const target = `/${path.join('/')}`;
      return (
        pointer === '' || `${target}/`.startsWith(`${pointer}/`) || pointer.startsWith(`${target}/`)
      );
    });
  if (malformed.includes('') || malformed.includes('/intersections')) return problems;
  const file = value as DistrictFile;
  const report: Report = (path, message) => problems.push({ path, message });
  const timing = { ...lan(), ...file.timing };
  if (isWellTyped('timing')) problems.push(...checkTiming(timing));
  if (file.timeZone !== undefined && isWellTyped('timeZone')) {
    const message = checkTimeZone(file.timeZone);
    if (message) report(['timeZone'], message);
  }
  const oversize = describeOversize(file.timetable, 'remove some entries');
  if (oversize) report(['timetable'], oversize);
  const wellTyped = file.intersections.map((_, k) => isWellTyped('intersections', k));
  reportIntersections(file.intersections, wellTyped, report);
  if (wellTyped.every(Boolean)) {
    if (isWellTyped('links')) reportLinks(file, report);
    if (isWellTyped('borders')) reportBorders(file, report);
    if (isWellTyped('links') && isWellTyped('borders')) reportDescriptionSizes(file, report);
    if (isWellTyped('plans')) reportPlans(file, report);
    if (isWellTyped('plans') && isWellTyped('timetable')) reportTimetable(file, report);
    reportNumbers({ ...file, plans: isWellTyped('plans') ? (file.plans ?? []) : [] }, report);
  }
  return problems;
};

const reportPlans = (
  { plans = [], intersections, holidays = [] }: DistrictFile,
  report: Report,
) => {
  plans.forEach((plan, k) => {
    for (const { path, message } of checkPlan(plan, intersections)) {
      report(['plans', k, ...path], message);
    }
    if (!plan.hours) return;
    if (plan.hours.from === plan.hours.to) {
      report(['plans', k, 'hours'], 'start and end are equal; omit hours to cover the whole day');
    }
    if (plan.hours.days?.includes(HOLIDAY) && holidays.length === 0) {
      report(['plans', k, 'hours', 'days'], 'includes holiday, but the file lists no `holidays`');
    }
    const other = plans.findIndex(
      (candidate) => candidate.hours && plan.hours && hoursConflict(candidate.hours, plan.hours),
    );
    if (other >= 0 && other < k) {
      const name = plans[other]?.id ?? '';
      report(
        ['plans', k, 'hours'],
        `overlap the hours of ${name}; only one plan can be in effect at a time`,
      );
    }
    const planned = new Set(plan.intersections.map(({ id }) => id));
    const absent = intersections.flatMap(({ id }) => (planned.has(id) ? [] : [id]));
    if (absent.length > 0) {
      const names = absent.join(', ');
      report(
        ['plans', k, 'intersections'],
        `lacks ${names}; a plan with hours must cover all intersections`,
      );
    }
  });
};

const planValidator = schemaCheck(planSchema);

/**
 * Validates a plan against its schema. Returns the plan or all schema violations, and never throws.
 */
export const validatePlanSchema = (
  value: unknown,
): { plan: Plan } | { problems: readonly Problem[] } =>
  planValidator.isValid(value)
    ? { plan: value }
    : findSchemaProblems(value, planValidator, PATTERN_TEXTS);

const timingValidator = schemaCheck(timingFileSchema);

/** Validates a timing file against its schema. Returns its timing keys or all schema violations. */
export const validateTimingSchema = (
  value: unknown,
): { timing: Partial<Timing> } | { problems: readonly Problem[] } =>
  timingValidator.isValid(value)
    ? { timing: value.timing }
    : { problems: findSchemaProblems(value, timingValidator).problems };

const reportIntersections = (
  intersections: readonly Intersection[],
  wellTyped: readonly boolean[],
  report: Report,
) => {
  const intersectionByNode = new Map<string, string>();
  const seen = new Set<string>();
  intersections.forEach((intersection, k) => {
    if (!wellTyped[k]) return;
    if (seen.has(intersection.id))
      report(['intersections', k, 'id'], `duplicate id ${intersection.id}`);
    seen.add(intersection.id);
    for (const { path, message } of checkFittedIntersection(intersection)) {
      report(['intersections', k, ...path], message);
    }
    for (const node of nodesOf(intersection)) {
      const other = intersectionByNode.get(node);
      if (other !== undefined && other !== intersection.id) {
        report(['intersections', k], `node ${node} already serves ${other}`);
      }
      intersectionByNode.set(node, intersection.id);
    }
  });
};

const reportLinks = ({ links = [], intersections }: DistrictFile, report: Report) => {
  const groupsById = indexGroups(intersections);
  links.forEach((link, k) => {
    // A link may lead to an intersection that only another node's district file defines, because
    // nodes can be added to a district one at a time.
    if (!groupsById.has(link.from) && !groupsById.has(link.to)) {
      report(['links', k], `neither ${link.from} nor ${link.to} is an intersection`);
    }
    reportEnds(link, groupsById, (path, message) => report(['links', k, ...path], message));
  });
};

const reportBorders = ({ name, borders = [], intersections }: DistrictFile, report: Report) => {
  const groupsById = indexGroups(intersections);
  borders.forEach((border, k) => {
    const { from, to, district } = border;
    if (groupsById.has(from) === groupsById.has(to)) {
      const quantifier = groupsById.has(from) ? 'both' : 'neither';
      report(
        ['borders', k],
        `exactly one end must be in this district, but ${quantifier} of ${from} and ${to} ${quantifier === 'both' ? 'are' : 'is'}`,
      );
    }
    if (district === name)
      report(
        ['borders', k, 'district'],
        'is the name of this district; specify the neighbouring district',
      );
    reportEnds(border, groupsById, (path, message) => report(['borders', k, ...path], message));
  });
};

type GroupsByIntersection = ReadonlyMap<string, ReadonlySet<string>>;

const indexGroups = (intersections: readonly Intersection[]): GroupsByIntersection =>
  new Map(intersections.map(({ id, groups }) => [id, new Set(groups.map((group) => group.id))]));

const reportEnds = (link: Link, groupsById: GroupsByIntersection, report: Report) => {
  for (const [field, end] of [
    ['fromGroups', link.from],
    ['toGroups', link.to],
  ] as const) {
    link[field]?.forEach((group, g) => {
      if (groupsById.get(end)?.has(group) === false)
        report([field, g], `${end} has no group ${group}`);
    });
  }
};

const PATTERN_TEXTS = {
  [TIME_OF_DAY_PATTERN]: 'must be a time of day, such as 07:30',
  [DAY_PATTERN]: 'must be mon to sun, holiday, or a date such as 12-24 or 2026-12-24',
  [HOLIDAY_PATTERN]: 'must be a date such as 12-24 or 2026-12-24',
};
