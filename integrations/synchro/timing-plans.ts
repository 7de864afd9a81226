/**
 * Makes plans of a district of the timing plans in UTDF files. A district has one set of stages and
 * ambers, and each of its plans one cycle, so an intersection is left out of a plan that has others
 * for it.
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
  /** What was left out or changed, by plan. */
  readonly warnings: readonly Warning[];
}

/** The tables of a file with the timing of one plan. */
export interface TimingPlan {
  readonly id: string;
  readonly tables: Tables;
}

/** The plans of a file. A single one without an id gets `name`. */
export const timingPlansOf = (tables: Tables, name: string): TimingPlan[] =>
  tables.plans.length === 0
    ? [{ id: name, tables }]
    : tables.plans.map((id) => ({ id, tables: tables.withPlan(id) }));

/** `intersections` are those of the first plan. */
export const districtPlans = (
  all: readonly TimingPlan[],
  intersections: readonly Intersection[],
): DistrictPlans => {
  const timings = all.map(({ tables }) => new Map(readable(tables).map((one) => [one.id, one])));
  const [first = new Map<string, Controller>()] = timings;
  const ids = distinct(all.map(({ id }) => id));
  const plans: Plan[] = [];
  const warnings: Warning[] = [];
  // A plan that is whole while the first is not would be in force all day.
  let served = intersections;
  for (const [k, controllers] of timings.entries()) {
    const id = ids[k] ?? '';
    const place = `timing plan ${id}`;
    if (plans.length === PLANS_MAX) {
      warnings.push({ place, message: `is left out: a district has at most ${PLANS_MAX}` });
      continue;
    }
    const { plan, remarks } = planOf(id, controllers, { intersections: served, first });
    if (served.length < intersections.length) remarks.push(`lacks all that ${ids[0]} lacks`);
    warnings.push(...remarks.map((message) => ({ place, message })));
    if (k === 0) {
      const fitting = new Set(plan.intersections.map((one) => one.id));
      served = served.filter((one) => fitting.has(one.id));
    }
    if (plan.intersections.length > 0 && 'plan' in readPlan(plan)) plans.push(plan);
    else warnings.push({ place, message: 'is left out: nothing of it fits' });
  }
  return { plans, warnings };
};

/** Ids that are alike get a number. */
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

/** With remarks on all that differs from the file. */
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
  const remarks = [...misfits].map(([reason, ids]) => `lacks ${listed(ids)}: ${reason}`);
  const strangers = [...controllers.keys()].filter((id) => !first.has(id));
  if (strangers.length > 0) {
    remarks.push(`lacks ${listed(strangers)}: the first plan has no such controllers`);
  }
  if (slower.length > 0) {
    remarks.push(`has the longer ambers or clearances of the first plan at ${listed(slower)}`);
  }
  if (lengthened.length > 0) {
    remarks.push(
      `has other splits at ${lengthened.join(', ')}: stages that are too short for their minimum greens, crossings and changes get this time from the others`,
    );
  }
  const plan: Plan = { id: planId, cycleS, intersections: parts };
  return { plan, remarks };
};

const listed = (ids: readonly string[]): string => {
  const more = ids.length > NAMED_MAX ? ` and ${ids.length - NAMED_MAX} more` : '';
  return `${ids.slice(0, NAMED_MAX).join(', ')}${more}`;
};

/** None if the plan is incomplete in the file. */
const readable = (tables: Tables): Controller[] => {
  try {
    return controllersOf(tables);
  } catch (error) {
    if (error instanceof SynchroError) return [];
    throw error;
  }
};

/** The part of an intersection, or why it does not fit. */
const partOf = (
  intersection: Intersection,
  controller: Controller | undefined,
  wanted: { readonly cycleS: number; readonly first: Controller | undefined },
): IntersectionPlan | string => {
  const { cycleS, first } = wanted;
  if (!controller || !first) return 'it has no complete timing for them';
  if (`${controller.nodes}` !== `${first.nodes}`) return 'they control other nodes';
  if (controller.cycleS !== cycleS) return `their cycle is not ${cycleS} s`;
  if (!coversChanges(first, controller)) return 'their phases or changes are others';
  if (!servesAlike(first, controller)) return 'their phases serve other movements';
  const { program, startS } = stagingOf(controller, lampsOf(controller));
  const steps = program.steps.map(({ stage, splitS = 0 }) => ({ stage, splitS }));
  const from = steps.findIndex(({ stage }) => stage === intersection.stages[0]?.id);
  const splits = [...steps.slice(from), ...steps.slice(0, from)];
  if (`${splits.map(({ stage }) => stage)}` !== `${intersection.stages.map(({ id }) => id)}`) {
    return 'the order of their phases is another';
  }
  const beforeS = sum(steps.slice(0, from).map(({ splitS }) => splitS));
  const offsetS = within(program.offsetS + startS + beforeS, cycleS);
  return { id: intersection.id, offsetS, splits };
};

/**
 * Synchro allows a split that is too short for its crossing, and rings that change one after the
 * other; a stage must have time for all its lamps. The other stages give that time, each by what it
 * can spare. The longest one, which carries the green wave, begins when it does in the file.
 */
const withMinimums = (part: IntersectionPlan, intersection: Intersection, cycleS: number) => {
  const filed = part.splits.map(({ splitS }) => splitS);
  if (rounded(sum(filed) - cycleS) !== 0) return 'their splits do not add up to the cycle';
  const least = intersection.stages.map((stage) => stageSecondsMin(intersection, stage));
  const spare = filed.map((splitS, k) => rounded(splitS - (least[k] ?? 0)));
  const movedS = rounded(-sum(spare.filter((seconds) => seconds < 0)));
  let [owedS, spareS] = [movedS, rounded(sum(spare.filter((seconds) => seconds > 0)))];
  if (owedS > spareS)
    return 'the cycle is too short for the minimum greens, crossings and changes of their stages';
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

/** Whether the movements that both have are green in the same phases. Files leave out unused turns. */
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

/** Whether both have the same phases, and no amber or clearance of the other is longer. */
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
