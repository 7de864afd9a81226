/**
 * Converts the timing plans in UTDF files into district plans. A district has one set of stages and
 * amber times, and each of its plans has one cycle length. An intersection is omitted from any plan
 * whose timing is incompatible with these.
 */
import { validatePlanSchema } from '../../protocol/district/check-district.ts';
import { stageSecondsMin } from '../../protocol/district/check-intersection.ts';
import { type Intersection, PLANS_MAX } from '../../protocol/district/district.ts';
import type { IntersectionPlan, Plan } from '../../protocol/district/plan.ts';
import { numberDuplicates } from '../../runtime/import/group-names.ts';
import type { Warning } from '../../runtime/import/imported-district.ts';
import { type Controller, readControllers, roundToMs, wrapToCycle } from './controllers.ts';
import { buildSignalGroups } from './signal-groups.ts';
import { buildStaging } from './stages.ts';
import { SynchroError, type Tables } from './tables.ts';

const ID_CHARACTERS_MAX = 64;
const LISTED_IDS_MAX = 10;

export interface DistrictPlans {
  readonly plans: readonly Plan[];
  /** Warnings about what was omitted from or changed in each plan. */
  readonly warnings: readonly Warning[];
}

/** The tables of a UTDF file with one timing plan selected. */
export interface TimingPlan {
  readonly id: string;
  readonly tables: Tables;
}

/** Lists the timing plans of a file. A single plan without an id is given the id `name`. */
export const listTimingPlans = (tables: Tables, name: string): TimingPlan[] =>
  tables.plans.length === 0
    ? [{ id: name, tables }]
    : tables.plans.map((id) => ({ id, tables: tables.withPlan(id) }));

/**
 * Converts timing plans into district plans. `intersections` must be those imported from the first
 * plan.
 */
export const buildDistrictPlans = (
  timingPlans: readonly TimingPlan[],
  intersections: readonly Intersection[],
): DistrictPlans => {
  const timings = timingPlans.map(
    ({ tables }) => new Map(tryReadControllers(tables).map((one) => [one.id, one])),
  );
  const [first = new Map<string, Controller>()] = timings;
  const ids = makeIdsUnique(timingPlans.map(({ id }) => id));
  const plans: Plan[] = [];
  const warnings: Warning[] = [];
  // Restrict all other plans to the intersections that the first plan covers. Otherwise, a plan
  // that covers more intersections would replace the first plan for the whole day.
  let eligible = intersections;
  for (const [k, controllers] of timings.entries()) {
    const id = ids[k] ?? '';
    const location = `timing plan ${id}`;
    if (plans.length === PLANS_MAX) {
      warnings.push({
        place: location,
        message: `skipped because a district can have at most ${PLANS_MAX} plans`,
      });
      continue;
    }
    const { plan, remarks } = buildPlan(id, controllers, { intersections: eligible, first });
    if (eligible.length < intersections.length)
      remarks.push(`omits the intersections that ${ids[0]} omits`);
    warnings.push(...remarks.map((message) => ({ place: location, message })));
    if (k === 0) {
      const includedIds = new Set(plan.intersections.map((one) => one.id));
      eligible = eligible.filter((one) => includedIds.has(one.id));
    }
    if (plan.intersections.length > 0 && 'plan' in validatePlanSchema(plan)) plans.push(plan);
    else
      warnings.push({
        place: location,
        message: 'skipped because no part of the plan is compatible with the district',
      });
  }
  return { plans, warnings };
};

/** Truncates plan ids to the maximum length, and numbers any duplicates. */
const makeIdsUnique = (rawIds: readonly string[]): string[] => {
  const ids = rawIds.map((id) => id.slice(0, ID_CHARACTERS_MAX));
  if (new Set(ids).size === ids.length) return ids;
  return numberDuplicates(ids.map((id) => id.slice(0, ID_CHARACTERS_MAX - `${PLANS_MAX}`.length)));
};

type Controllers = ReadonlyMap<string, Controller>;

interface BasePlan {
  readonly intersections: readonly Intersection[];
  readonly first: Controllers;
}

/** Builds one district plan, with a remark for each deviation from the file. */
const buildPlan = (
  planId: string,
  controllers: Controllers,
  { intersections, first }: BasePlan,
) => {
  const omittedByReason = new Map<string, string[]>();
  const lengthened: string[] = [];
  const withLongerClearance: string[] = [];
  const cycleS = mostFrequent(intersections.flatMap(({ id }) => controllers.get(id)?.cycleS ?? []));
  const parts = intersections.flatMap((intersection) => {
    const { id } = intersection;
    const [own, base] = [controllers.get(id), first.get(id)];
    const original = buildIntersectionPlan(intersection, own, { cycleS, first: base });
    const adjusted =
      typeof original === 'string'
        ? original
        : enforceMinimumSplits(original, intersection, cycleS);
    if (typeof adjusted === 'string') {
      omittedByReason.set(adjusted, [...(omittedByReason.get(adjusted) ?? []), id]);
      return [];
    }
    if (adjusted.movedS > 0) lengthened.push(`${id} (${adjusted.movedS} s)`);
    if (own && base && !coversClearances(own, base)) withLongerClearance.push(id);
    return adjusted.part;
  });
  const remarks = [...omittedByReason].map(([reason, ids]) => `omits ${formatIds(ids)}: ${reason}`);
  const unknownIds = [...controllers.keys()].filter((id) => !first.has(id));
  if (unknownIds.length > 0) {
    remarks.push(`omits ${formatIds(unknownIds)}: these controllers are not in the first plan`);
  }
  if (withLongerClearance.length > 0) {
    remarks.push(
      `uses the first plan's longer amber or red clearance times at ${formatIds(withLongerClearance)}`,
    );
  }
  if (lengthened.length > 0) {
    remarks.push(
      `splits adjusted at ${lengthened.join(', ')}: this time was moved from other stages to stages that ` +
        'were too short for their minimum green, pedestrian and clearance times',
    );
  }
  const plan: Plan = { id: planId, cycleS, intersections: parts };
  return { plan, remarks };
};

const formatIds = (ids: readonly string[]): string => {
  const more = ids.length > LISTED_IDS_MAX ? ` and ${ids.length - LISTED_IDS_MAX} more` : '';
  return `${ids.slice(0, LISTED_IDS_MAX).join(', ')}${more}`;
};

/**
 * Reads the controllers of a plan. Returns an empty array if the plan is incomplete in the file.
 */
const tryReadControllers = (tables: Tables): Controller[] => {
  try {
    return readControllers(tables);
  } catch (error) {
    if (error instanceof SynchroError) return [];
    throw error;
  }
};

/** Builds the plan for one intersection, or returns the reason why its timing is incompatible. */
const buildIntersectionPlan = (
  intersection: Intersection,
  controller: Controller | undefined,
  expected: { readonly cycleS: number; readonly first: Controller | undefined },
): IntersectionPlan | string => {
  const { cycleS, first } = expected;
  if (!controller || !first) return 'their timing is missing or incomplete';
  if (`${controller.nodes}` !== `${first.nodes}`)
    return 'they control different nodes than in the first plan';
  if (controller.cycleS !== cycleS) return `their cycle length is not ${cycleS} s`;
  if (!coversClearances(first, controller))
    return 'they have different phases or longer clearance times than in the first plan';
  if (!servesSameMovements(first, controller))
    return 'their phases serve different movements than in the first plan';
  const { program, startS } = buildStaging(controller, buildSignalGroups(controller));
  const steps = program.steps.map(({ stage, splitS = 0 }) => ({ stage, splitS }));
  const from = steps.findIndex(({ stage }) => stage === intersection.stages[0]?.id);
  const splits = [...steps.slice(from), ...steps.slice(0, from)];
  if (`${splits.map(({ stage }) => stage)}` !== `${intersection.stages.map(({ id }) => id)}`) {
    return 'their phase sequence differs from the first plan';
  }
  const beforeS = sum(steps.slice(0, from).map(({ splitS }) => splitS));
  const offsetS = wrapToCycle(program.offsetS + startS + beforeS, cycleS);
  return { id: intersection.id, offsetS, splits };
};

/**
 * Lengthens stages that are shorter than their minimum duration. A stage must be long enough for
 * all its signal groups, whereas Synchro allows splits that are shorter than the pedestrian times,
 * and allows rings to change phase at different times. The other stages are shortened in proportion
 * to their slack. The longest stage determines the green wave, so its start time is preserved.
 */
const enforceMinimumSplits = (
  part: IntersectionPlan,
  intersection: Intersection,
  cycleS: number,
) => {
  const original = part.splits.map(({ splitS }) => splitS);
  if (roundToMs(sum(original) - cycleS) !== 0)
    return 'their splits do not add up to the cycle length';
  const minimumsS = intersection.stages.map((stage) => stageSecondsMin(intersection, stage));
  const slacksS = original.map((splitS, k) => roundToMs(splitS - (minimumsS[k] ?? 0)));
  const movedS = roundToMs(-sum(slacksS.filter((seconds) => seconds < 0)));
  let [deficitS, totalSlackS] = [movedS, roundToMs(sum(slacksS.filter((seconds) => seconds > 0)))];
  if (deficitS > totalSlackS)
    return 'the cycle is too short for the minimum green, pedestrian and clearance times of their stages';
  const reductionsS = slacksS.map((seconds) => {
    if (seconds <= 0) return seconds;
    const shareS = Math.min(
      seconds,
      deficitS,
      Math.ceil(roundToMs((10 * deficitS * seconds) / totalSlackS)) / 10,
    );
    [deficitS, totalSlackS] = [deficitS - shareS, totalSlackS - seconds];
    return shareS;
  });
  const splits = part.splits.map(({ stage, splitS }, k) => ({
    stage,
    splitS: roundToMs(splitS - (reductionsS[k] ?? 0)),
  }));
  const shiftS = sum(reductionsS.slice(0, original.indexOf(Math.max(...original))));
  return {
    part: { ...part, offsetS: wrapToCycle(roundToMs(part.offsetS + shiftS), cycleS), splits },
    movedS,
  };
};

const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0);

/**
 * True if the movements common to both controllers have the same phases. Only common movements are
 * compared, because UTDF files omit unused turns.
 */
const servesSameMovements = (first: Controller, other: Controller): boolean => {
  const [ours, theirs] = [phasesByMovement(first), phasesByMovement(other)];
  const common = [...ours.keys()].filter((movement) => theirs.has(movement));
  if (common.length === 0) return ours.size + theirs.size === 0;
  return common.every((movement) => ours.get(movement) === theirs.get(movement));
};

const phasesByMovement = ({ movements }: Controller) =>
  new Map(
    movements.map(({ node, heading, to, protectedBy, permittedBy }) => [
      `${node} ${heading} ${to}`,
      [...new Set([...protectedBy, ...permittedBy])].sort().join(),
    ]),
  );

/**
 * True if both controllers have the same phases, and none of the second controller's amber or red
 * clearance times exceeds the first controller's.
 */
const coversClearances = ({ phases }: Controller, other: Controller): boolean =>
  phases.length === other.phases.length &&
  other.phases.every(({ number, amberS, redClearanceS }) =>
    phases.some(
      (one) => one.number === number && one.amberS >= amberS && one.redClearanceS >= redClearanceS,
    ),
  );

const mostFrequent = (values: readonly number[]): number => {
  const counts = new Map<number, number>();
  for (const value of values) counts.set(value, (counts.get(value) ?? 0) + 1);
  return [...counts].reduce((a, b) => (b[1] > a[1] ? b : a), [0, 0])[0];
};
