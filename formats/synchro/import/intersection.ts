/**
 * Converts a controller into an intersection, and each of its timing plans into the intersection's
 * part of a district plan. The safety rules are stated, so that the lamp driver enforces them.
 */

import {
  changeOf,
  groupByBarrier,
  selectPhases,
  wrapToCycle,
} from '../../../machines/signals/timing-search/model/phases.ts';
import { roundToMs } from '../../../protocol/arithmetic.ts';
import { checkCycleGreens, findLateWalks } from '../../../protocol/district/cycle-greens.ts';
import {
  type Control,
  type CycleGreens,
  type Intersection,
  type NumberedIntersection,
  type Program,
  STAGES_MAX,
  type Stage,
} from '../../../protocol/district/district.ts';
import type { IntersectionPlan } from '../../../protocol/district/plan.ts';
import { findShortWindows } from '../../../protocol/district/plan-windows.ts';
import { greenGroupsOf } from '../../../protocol/district/queries.ts';
import { findThroughGroups } from '../../../protocol/district/shared-faces.ts';
import {
  DEFAULT_MAX_WAIT_S,
  findCycleGreenTraps,
  findStageTraps,
} from '../../../protocol/district/signal-rules.ts';
import { addNearSidePairs, withoutOpposedArrows } from '../../import/near-side-rules.ts';
import { addFlashFields, UNITED_STATES_FLASH } from '../../intersection-design/national-flash.ts';
import { type Controller, isActuated } from '../utdf/controller.ts';
import { sumSplits } from '../utdf/cycle-time.ts';
import type { Phase } from '../utdf/phases.ts';
import { computeConflicts, computeIntergreens } from './conflicts.ts';
import { buildCycleGreens } from './cycle-greens.ts';
import { enforceMinimumSplits } from './minimum-splits.ts';
import { type PhasedGroup, timingPhasesOf } from './signal-groups.ts';
import { buildRingStages, buildSteps, type Step } from './stages.ts';
import { buildTimeline } from './timeline.ts';
import { findYieldsByLaw } from './yields-by-law.ts';

type Description = Omit<NumberedIntersection, 'position'>;

export interface ConvertedController {
  readonly description: Description;
  /** The intersection's part of each timing plan, always with its own `cycleS`. */
  readonly parts: readonly IntersectionPlan[];
  readonly remarks: readonly string[];
}

/** One timing plan of a controller, as stages and as green intervals. */
interface Timing {
  readonly controller: Controller;
  readonly steps: readonly Step[];
  readonly timetable: CycleGreens;
  readonly lengthened: readonly string[];
}

const buildTiming = (controller: Controller, lamps: readonly PhasedGroup[]): Timing => {
  const { timeline, lengthened } = enforceMinimumSplits(buildTimeline(controller), lamps);
  const steps = buildSteps(timeline, lamps);
  return { controller, steps, timetable: buildCycleGreens(timeline, lamps), lengthened };
};

/**
 * Converts a controller. `first` has the timing of the fixed-time program, and `later` the timings
 * of the other plans, which must have the same phases and movements. With `plannedControl`, the
 * intersection has that mode, and each plan keeps its own control type.
 */
export const convertController = (
  [first, ...later]: readonly [Controller, ...Controller[]],
  lamps: readonly PhasedGroup[],
  plannedControl?: Control,
): ConvertedController => {
  const { id, phases } = first;
  const control = plannedControl ?? first.control;
  const main = buildTiming(first, lamps);
  const timings = [main, ...later.map((controller) => buildTiming(controller, lamps))];
  const stages = mergeStageOrders(timings.map(({ steps }) => steps.map(({ stage }) => stage)));
  const rules = deriveRules(lamps, { phases, stages }, timings);
  const adaptiveStages = withoutOpposedArrows(
    { ...rules, stages, drivingSide: 'right' },
    buildRingStages(phases, lamps).filter((stage) => !stages.some(({ id }) => id === stage.id)),
  ).slice(0, STAGES_MAX);
  const problem = checkCycleGreens(rules, main.timetable)[0]?.message;
  const maxWaitS = Math.max(...timings.map((timing) => estimateLongestWaitS(timing, lamps)));
  const description: Description = {
    id,
    ...(control && { control }),
    ...addFlashFields(UNITED_STATES_FLASH, rules),
    ...findStageAfterFlash(main, lamps),
    ...findYieldsByLaw(lamps, rules.conflicts),
    ...(maxWaitS > DEFAULT_MAX_WAIT_S && { maxWaitS }),
    hasRings: true,
    stages,
    ...(adaptiveStages.length > 0 && { adaptiveStages }),
    programs: [buildProgram(main, { hasCycleGreens: problem === undefined })],
  };
  const intersection: Intersection = { ...description, position: [0, 0] };
  const isFree = ({ controller }: Timing) => plannedControl && controller.control === 'actuated';
  const planned = timings.map((timing) =>
    isFree(timing)
      ? buildFreePart(intersection, timing)
      : { part: buildPlanPart(intersection, timing, lamps), held: [] },
  );
  const held = [...new Set(planned.flatMap((one) => one.held))];
  const lengthened = [...new Set(timings.flatMap((timing) => timing.lengthened))];
  const omitted = rules.groups.filter((group) => !main.timetable.greens[group.id]);
  const remarks = [
    problem !== undefined &&
      `the timing cannot be reproduced exactly (${problem}); only the stage sequence is imported`,
    lengthened.length > 0 &&
      `the splits are too short for the minimum green of ${lengthened.join(', ')}, and were lengthened`,
    held.length > 0 &&
      `the maximum greens of a free plan are too short for ${held.join(', ')}, and were lengthened`,
    problem === undefined &&
      omitted.length > 0 &&
      `the splits are too short for ${omitted.map((group) => group.id).join(', ')}, ` +
        'so fixed-time control leaves its cycle to serve them',
    ...(rules.yellowTraps ?? []).map(
      ([turn, oncoming]) =>
        `the file has a yellow trap: the permitted turn ${turn} ends while ${oncoming} stays green`,
    ),
  ].filter((remark) => remark !== false);
  return { description, parts: planned.map(({ part }) => part), remarks };
};

/** Derives the signal groups and the rules between them. A rule holds for all timing plans. */
const deriveRules = (
  lamps: readonly PhasedGroup[],
  { phases, stages }: { readonly phases: readonly Phase[]; readonly stages: Stage[] },
  timings: readonly Timing[],
) => {
  const original = computeConflicts(lamps, phases);
  const timelines = timings.map(({ steps }) => steps);
  const matrix = computeIntergreens({ lamps, phases, conflicts: original.conflicts, timelines });
  const plain = lamps.map(({ group }) => group);
  const { conflicts, yields, intergreensS, opposing } = addNearSidePairs(
    { ...original, groups: plain, intergreensS: matrix, stages, drivingSide: 'right' },
    timings.map(({ timetable }) => timetable),
  );
  const traps = timings.flatMap(({ steps, timetable }) => [
    ...findCycleGreenTraps(opposing, timetable),
    ...findStageTraps(
      opposing,
      steps.map(({ stage }) => stage),
    ),
  ]);
  const yellowTraps = opposing.filter((pair) => traps.includes(pair));
  const lateWalks = timings.flatMap(({ timetable }) =>
    findLateWalks({ groups: plain, yields }, timetable),
  );
  // A leading interval of 0 s states that walk starts no later than the turns that yield to it.
  // The circular green of a five-section head follows its through signal, and waits for no walk.
  const faces = yields.filter(([turn]) =>
    plain.some(
      (one) =>
        one.id === turn && one.head === 'fiveSection' && findThroughGroups(plain, one).length === 1,
    ),
  );
  const groups = plain.map((group) => {
    const isTarget = ([, to]: readonly [string, string]) => to === group.id;
    const leads =
      group.kind === 'pedestrian' &&
      yields.some(isTarget) &&
      ![...lateWalks, ...faces].some(isTarget);
    return leads ? { ...group, leadingIntervalS: 0 } : group;
  });
  return {
    groups,
    conflicts,
    yields,
    ...(Object.keys(intergreensS).length > 0 && { intergreensS }),
    opposing,
    ...(yellowTraps.length > 0 && { yellowTraps }),
  };
};

/**
 * Lists the stages of all plans in the order of the first. A stage that only a later plan uses
 * follows its predecessor in that plan.
 */
const mergeStageOrders = ([first = [], ...later]: readonly (readonly Stage[])[]): Stage[] => {
  const merged = [...first];
  const indexOf = (stage: Stage | undefined) => merged.findIndex(({ id }) => id === stage?.id);
  for (const order of later) {
    order.forEach((stage, k) => {
      if (indexOf(stage) < 0)
        merged.splice(indexOf(order.at(k - 1)) + 1 || merged.length, 0, stage);
    });
  }
  return merged;
};

/**
 * Returns the length of a cycle in which every phase runs for its split and every crossing is
 * called, in whole seconds. No call waits longer.
 */
const estimateLongestWaitS = ({ controller, steps }: Timing, lamps: readonly PhasedGroup[]) => {
  const durationS = ({ number, splitS }: Phase) =>
    Math.max(
      splitS,
      ...lamps
        .filter(({ protectedBy }) => protectedBy.includes(number))
        .map(({ group }) => group.minGreenS + changeOf(group)),
    );
  const ringS = (ring: readonly Phase[]) => ring.reduce((sum, phase) => sum + durationS(phase), 0);
  const sidesS = groupByBarrier(controller.phases).map((rings) => Math.max(...rings.map(ringS)));
  const cycleS = sidesS.reduce((sum, sideS) => sum + sideS, 0);
  return Math.ceil(roundToMs(Math.max(cycleS, sumSplits(steps))));
};

/** Returns the start of the first stage within the common cycle. */
const computeStageOffsetS = ({ controller, steps }: Timing): number =>
  wrapToCycle(controller.offsetS + (steps[0]?.startS ?? 0), sumSplits(steps));

/** Green intervals count from the start of the local cycle, and steps from their first stage. */
const buildProgram = (timing: Timing, { hasCycleGreens }: { hasCycleGreens: boolean }): Program => {
  const steps = timing.steps.map(({ stage, phases, splitS }) => ({
    stage: stage.id,
    greenS: Math.max(1, roundToMs(splitS - Math.max(...phases.map(changeOf)))),
    splitS,
  }));
  const { controller, timetable } = timing;
  return hasCycleGreens
    ? { id: 'synchro', offsetS: controller.offsetS, steps, timetable }
    : { id: 'synchro', offsetS: computeStageOffsetS(timing), steps };
};

const buildFixedPart = (timing: Timing): IntersectionPlan => ({
  id: timing.controller.id,
  cycleS: sumSplits(timing.steps),
  offsetS: computeStageOffsetS(timing),
  splits: timing.steps.map(({ stage, splitS }) => ({ stage: stage.id, splitS })),
});

/**
 * Builds the part of a plan that lets the intersection run free. A controller holds a green beyond
 * its maximum until a crossing on recall has cleared, so such a split is lengthened. `held` has the
 * signal groups that need this.
 */
const buildFreePart = (intersection: Intersection, timing: Timing) => {
  const part = buildFixedPart(timing);
  const short = findShortWindows(intersection, part);
  const splits = part.splits.map((split) => ({ ...split }));
  for (const window of short.toSorted((a, b) => a.splits.length - b.splits.length)) {
    const own = window.splits.flatMap((k) => splits[k] ?? []);
    const last = own.at(-1);
    if (last) last.splitS = roundToMs(last.splitS + Math.max(0, window.requiredS - sumSplits(own)));
  }
  return {
    part: { ...part, cycleS: sumSplits(splits), free: true, splits },
    held: short.map(({ group }) => group.id),
  };
};

const buildPlanPart = (
  intersection: Intersection,
  timing: Timing,
  lamps: readonly PhasedGroup[],
): IntersectionPlan => {
  const { controller } = timing;
  const part = buildFixedPart(timing);
  // Only actuated coordination can run a plan in which a crossing or a permitted turn does not fit.
  if (!isActuated(controller) && findShortWindows(intersection, part).length === 0) return part;
  const coordinated = findCoordinatedGroups(timing, lamps);
  const fixedForceOffs = lamps
    .filter(({ group }) => group.kind === 'vehicle' && !coordinated.includes(group.id))
    .filter((phased) => {
      const own = selectPhases(controller.phases, timingPhasesOf(phased));
      return own.length > 0 && own.every(({ isForcedOffByClock }) => isForcedOffByClock);
    })
    .map(({ group }) => group.id);
  return { ...part, coordinated, ...(fixedForceOffs.length > 0 && { fixedForceOffs }) };
};

/**
 * Names the stage of the major street's through green (MUTCD 2023, 4G.04). UTDF does not name that
 * street, so it is the one with the reference phases. Ties go to the longest split.
 */
const findStageAfterFlash = (timing: Timing, lamps: readonly PhasedGroup[]) => {
  const coordinated = findCoordinatedGroups(timing, lamps);
  const through = lamps.flatMap(({ group: { id, kind, movements = [] } }) =>
    kind === 'vehicle' && movements.some(({ direction }) => direction === 's') ? [id] : [],
  );
  const major = through.filter((id) => coordinated.includes(id));
  const count = ({ stage }: Step, ids: readonly string[]) =>
    greenGroupsOf(stage).filter((id) => ids.includes(id)).length;
  const [best] = timing.steps.toSorted(
    (a, b) =>
      count(b, major) - count(a, major) ||
      count(b, through) - count(a, through) ||
      count(b, coordinated) - count(a, coordinated) ||
      b.splitS - a.splitS,
  );
  return best && { stageAfterFlash: best.stage.id };
};

/**
 * Returns the signal groups of the reference phases, or of the longest stage if those have none. An
 * overlap counts only if its phase has no other vehicle group, because it would also hold its other
 * phases.
 */
const findCoordinatedGroups = ({ controller, steps }: Timing, lamps: readonly PhasedGroup[]) => {
  const findGroups = (reference: readonly number[]) =>
    reference.flatMap((phase) => {
      const served = lamps.filter(({ protectedBy }) => protectedBy.includes(phase));
      const vehicles = served.filter(({ group }) => group.kind === 'vehicle');
      const exact = vehicles.filter((one) => one.protectedBy.every((n) => reference.includes(n)));
      return [exact, vehicles, served].find((some) => some.length > 0) ?? [];
    });
  const [longest] = steps.toSorted((a, b) => b.splitS - a.splitS);
  const own = findGroups(controller.referencePhases);
  const found =
    own.length > 0 ? own : findGroups(longest?.phases.map(({ number }) => number) ?? []);
  return [...new Set(found.map(({ group }) => group.id))];
};
