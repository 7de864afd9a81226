/**
 * Converts the timing plans in UTDF files into district plans. A district has one set of stages and
 * amber times, and each of its plans has one cycle length. An intersection is omitted from any plan
 * whose timing is incompatible with these.
 */
import { readPlan } from '../../protocol/district/check-district.ts';
import { stageSecondsMin } from '../../protocol/district/check-intersection.ts';
import { type Intersection, PLANS_MAX } from '../../protocol/district/district.ts';
import type { IntersectionPlan, Plan } from '../../protocol/district/plan.ts';
import { numbered } from '../../runtime/import/group-names.ts';
import type { Warning } from '../../runtime/import/imported-district.ts';
import { type Controller, controllersOf, rounded, within } from './controllers.ts';
import { lampsOf } from './signal-groups.ts';
import { stagingOf } from './stages.ts';
import { SynchroError, type Tables } from './tables.ts';

const ID_CHARACTERS_MAX = 64;
const NAMED_MAX = 10;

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
export const timingPlansOf = (tables: Tables, name: string): TimingPlan[] =>
  tables.plans.length === 0
    ? [{ id: name, tables }]
    : tables.plans.map((id) => ({ id, tables: tables.withPlan(id) }));

/**
 * Converts timing plans into district plans. `intersections` must be those imported from the first
 * plan.
 */
export const districtPlans = (
  all: readonly TimingPlan[],
  intersections: readonly Intersection[],
): DistrictPlans => {
  const timings = all.map(({ tables }) => new Map(readable(tables).map((one) => [one.id, one])));
  const [first = new Map<string, Controller>()] = timings;
  const ids = distinct(all.map(({ id }) => id));
  const plans: Plan[] = [];
  const warnings: Warning[] = [];
  // Later plans are limited to the first plan's intersections. Otherwise a complete later plan
  // would be active all day in place of an incomplete first plan.
  let served = intersections;
  for (const [k, controllers] of timings.entries()) {
    const id = ids[k] ?? '';
    const place = `timing plan ${id}`;
    if (plans.length === PLANS_MAX) {
      warnings.push({
        place,
        message: `skipped because a district can have at most ${PLANS_MAX} plans`,
      });
      continue;
    }
    const { plan, remarks } = planOf(id, controllers, { intersections: served, first });
    if (served.length < intersections.length)
      remarks.push(`omits the intersections that ${ids[0]} omits`);
    warnings.push(...remarks.map((message) => ({ place, message })));
    if (k === 0) {
      const fitting = new Set(plan.intersections.map((one) => one.id));
      served = served.filter((one) => fitting.has(one.id));
    }
    if (plan.intersections.length > 0 && 'plan' in readPlan(plan)) plans.push(plan);
    else
      warnings.push({
        place,
        message: 'skipped because no part of the plan is compatible with the district',
      });
  }
  return { plans, warnings };
};

/** Truncates plan ids to the maximum length, and numbers any duplicates. */
const distinct = (given: readonly string[]): string[] => {
  const ids = given.map((id) => id.slice(0, ID_CHARACTERS_MAX));
  if (new Set(ids).size === ids.length) return ids;
  return numbered(ids.map((id) => id.slice(0, ID_CHARACTERS_MAX - `${PLANS_MAX}`.length)));
};

type Controllers = ReadonlyMap<string, Controller>;

interface First {
  readonly intersections: readonly Intersection[];
  readonly first: Controllers;
}

/** Builds one district plan, with a remark for each deviation from the file. */
const planOf = (planId: string, controllers: Controllers, { intersections, first }: First) => {
  const misfits = new Map<string, string[]>();
  const lengthened: string[] = [];
  const slower: string[] = [];
  const cycleS = mostFrequent(intersections.flatMap(({ id }) => controllers.get(id)?.cycleS ?? []));
  const parts = intersections.flatMap((intersection) => {
    const { id } = intersection;
    const [own, base] = [controllers.get(id), first.get(id)];
    const filed = partOf(intersection, own, { cycleS, first: base });
    const made = typeof filed === 'string' ? filed : withMinimums(filed, intersection, cycleS);
    if (typeof made === 'string') {
      misfits.set(made, [...(misfits.get(made) ?? []), id]);
      return [];
    }
    if (made.movedS > 0) lengthened.push(`${id} (${made.movedS} s)`);
    if (own && base && !coversChanges(own, base)) slower.push(id);
    return made.part;
  });
  const remarks = [...misfits].map(([reason, ids]) => `omits ${listed(ids)}: ${reason}`);
  const strangers = [...controllers.keys()].filter((id) => !first.has(id));
  if (strangers.length > 0) {
    remarks.push(`omits ${listed(strangers)}: these controllers are not in the first plan`);
  }
  if (slower.length > 0) {
    remarks.push(`uses the first plan's longer amber or red clearance times at ${listed(slower)}`);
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

const listed = (ids: readonly string[]): string => {
  const more = ids.length > NAMED_MAX ? ` and ${ids.length - NAMED_MAX} more` : '';
  return `${ids.slice(0, NAMED_MAX).join(', ')}${more}`;
};

/**
 * Reads the controllers of a plan. Returns an empty array if the plan is incomplete in the file.
 */
const readable = (tables: Tables): Controller[] => {
  try {
    return controllersOf(tables);
  } catch (error) {
    if (error instanceof SynchroError) return [];
    throw error;
  }
};

/** Builds the plan for one intersection, or returns the reason why its timing is incompatible. */
const partOf = (
  intersection: Intersection,
  controller: Controller | undefined,
  wanted: { readonly cycleS: number; readonly first: Controller | undefined },
): IntersectionPlan | string => {
  const { cycleS, first } = wanted;
  if (!controller || !first) return 'their timing is missing or incomplete';
  if (`${controller.nodes}` !== `${first.nodes}`)
    return 'they control different nodes than in the first plan';
  if (controller.cycleS !== cycleS) return `their cycle length is not ${cycleS} s`;
  if (!coversChanges(first, controller))
    return 'they have different phases or longer clearance times than in the first plan';
  if (!servesAlike(first, controller))
    return 'their phases serve different movements than in the first plan';
  const { program, startS } = stagingOf(controller, lampsOf(controller));
  const steps = program.steps.map(({ stage, splitS = 0 }) => ({ stage, splitS }));
  const from = steps.findIndex(({ stage }) => stage === intersection.stages[0]?.id);
  const splits = [...steps.slice(from), ...steps.slice(0, from)];
  if (`${splits.map(({ stage }) => stage)}` !== `${intersection.stages.map(({ id }) => id)}`) {
    return 'their phase sequence differs from the first plan';
  }
  const beforeS = sum(steps.slice(0, from).map(({ splitS }) => splitS));
  const offsetS = within(program.offsetS + startS + beforeS, cycleS);
  return { id: intersection.id, offsetS, splits };
};

/**
 * Lengthens stages that are shorter than their minimum. Synchro allows splits that are too short
 * for their pedestrian times, and rings that change phase at different times, but a stage must be
 * long enough for all its signal groups. The other stages give up time in proportion to their
 * slack. The longest stage carries the green wave, so its start time is preserved.
 */
const withMinimums = (part: IntersectionPlan, intersection: Intersection, cycleS: number) => {
  const filed = part.splits.map(({ splitS }) => splitS);
  if (rounded(sum(filed) - cycleS) !== 0) return 'their splits do not add up to the cycle length';
  const least = intersection.stages.map((stage) => stageSecondsMin(intersection, stage));
  const spare = filed.map((splitS, k) => rounded(splitS - (least[k] ?? 0)));
  const movedS = rounded(-sum(spare.filter((seconds) => seconds < 0)));
  let [owedS, spareS] = [movedS, rounded(sum(spare.filter((seconds) => seconds > 0)))];
  if (owedS > spareS)
    return 'the cycle is too short for the minimum green, pedestrian and clearance times of their stages';
  const given = spare.map((seconds) => {
    if (seconds <= 0) return seconds;
    const shareS = Math.min(
      seconds,
      owedS,
      Math.ceil(rounded((10 * owedS * seconds) / spareS)) / 10,
    );
    [owedS, spareS] = [owedS - shareS, spareS - seconds];
    return shareS;
  });
  const splits = part.splits.map(({ stage, splitS }, k) => ({
    stage,
    splitS: rounded(splitS - (given[k] ?? 0)),
  }));
  const laterS = sum(given.slice(0, filed.indexOf(Math.max(...filed))));
  return {
    part: { ...part, offsetS: within(rounded(part.offsetS + laterS), cycleS), splits },
    movedS,
  };
};

const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0);

/**
 * True if the movements common to both controllers have the same phases. Only common movements are
 * compared, because UTDF files omit unused turns.
 */
const servesAlike = (first: Controller, other: Controller): boolean => {
  const [ours, theirs] = [phasesByWay(first), phasesByWay(other)];
  const common = [...ours.keys()].filter((way) => theirs.has(way));
  if (common.length === 0) return ours.size + theirs.size === 0;
  return common.every((way) => ours.get(way) === theirs.get(way));
};

const phasesByWay = ({ movements }: Controller) =>
  new Map(
    movements.map(({ node, heading, to, protectedBy, permittedBy }) => [
      `${node} ${heading} ${to}`,
      [...new Set([...protectedBy, ...permittedBy])].sort().join(),
    ]),
  );

/**
 * True if both controllers have the same phases, and `other` has no longer amber or red clearance
 * time.
 */
const coversChanges = ({ phases }: Controller, other: Controller): boolean =>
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
