/**
 * Generates valid plans and timetables for an intersection. Candidates are drawn at random and
 * filtered by file validation, so they reach the limits of what a district file may contain.
 */
import {
  changeMs,
  minGreenMs,
} from '../../../../machines/signals/intersection-model/stage-sequence.ts';
import { checkPlan } from '../../../../protocol/district/check-intersection.ts';
import { checkCycleGreens } from '../../../../protocol/district/cycle-greens.ts';
import type { CycleGreens, Intersection, Stage } from '../../../../protocol/district/district.ts';
import type { Plan } from '../../../../protocol/district/plan.ts';
import {
  findGroupsLosingProtection,
  greenGroupsOf,
} from '../../../../protocol/district/queries.ts';
import { adjacentPairsOf } from '../../../../protocol/district/signal-rules.ts';
import { requiredIntergreenMs } from '../../../../simulation/timing-check/rules-oracle.ts';
import { pick, type Random } from '../../any-intersection.ts';
import { between, shuffle } from './random-intersection.ts';

const ATTEMPTS_MAX = 40;

const sum = (values: readonly number[]) => values.reduce((total, value) => total + value, 0);

/** Returns a cycle that is long enough for the minimum greens of all stages in any order. */
export const safeCycleS = (intersection: Intersection): number => {
  const { stages, groups } = intersection;
  const leadMs = Math.max(...groups.map(({ leadingIntervalS = 0 }) => leadingIntervalS * 1000));
  const longestChangeMs = (from: Stage) =>
    Math.max(...stages.map((to) => changeMs(intersection, from, to)));
  const stageMs = (stage: Stage) =>
    leadMs + minGreenMs(intersection, stage) + longestChangeMs(stage);
  return Math.ceil(sum(stages.map(stageMs)) / 1000);
};

/** Returns a plan with all stages, often in another order and with very short splits. */
export const randomPlan = (
  random: Random,
  intersection: Intersection,
  id: string,
): Plan | undefined => {
  const stages = random() < 0.3 ? shuffle(random, intersection.stages) : intersection.stages;
  const main = pick(random, stages);
  const coordinated = main.green.filter((group) =>
    intersection.groups.some((one) => one.id === group && one.kind !== 'pedestrian'),
  );
  const fixedForceOffs = intersection.groups.map((one) => one.id).filter(() => random() < 0.4);
  const isActuated = coordinated.length > 0 && random() < 0.6;
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt += 1) {
    const splits = stages.map((stage) => ({
      stage: stage.id,
      splitS: Math.round(
        random() < 0.25 ? between(random, 1, 4) : between(random, 12, 30 + attempt),
      ),
    }));
    const cycleS = sum(splits.map(({ splitS }) => splitS));
    const isHalfCycle = cycleS < 300 && random() < 0.2;
    const planned = {
      id: intersection.id,
      offsetS: Math.floor(random() * cycleS),
      splits,
      ...(isHalfCycle && { cycleS }),
      ...(isActuated && { coordinated, fixedForceOffs }),
    };
    const plan = { id, cycleS: isHalfCycle ? 2 * cycleS : cycleS, intersections: [planned] };
    if (cycleS >= 5 && checkPlan(plan, [intersection]).length === 0) return plan;
  }
  return undefined;
};

/** Returns a timetable of the stages in which some greens start late or end early. */
export const randomCycleGreens = (random: Random, intersection: Intersection) => {
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt += 1) {
    const timetable = drawCycleGreens(random, intersection);
    if (checkCycleGreens(withAllRulesStated(intersection), timetable).length === 0)
      return timetable;
  }
  return undefined;
};

/** Validation lets a timetable break the rules that its file does not state. The oracle does not. */
const withAllRulesStated = (intersection: Intersection): Intersection => ({
  ...intersection,
  groups: intersection.groups.map((group) => ({
    minRedS: 1 + (group.redAmberS ?? 0),
    ...(group.kind === 'pedestrian' && { leadingIntervalS: 0 }),
    ...group,
    ...(group.minRedS && { minRedS: group.minRedS + (group.redAmberS ?? 0) }),
  })),
});

const drawCycleGreens = (random: Random, intersection: Intersection): CycleGreens => {
  const { stages, groups, yields } = intersection;
  const stageAt = (k: number) => stages.at(k % stages.length) as Stage;
  const adjacent = adjacentPairsOf(intersection);
  const continues = (id: string, k: number): boolean =>
    adjacent.every(([turn, through]) => turn !== id || continues(through, k)) &&
    [stageAt(k), stageAt(k + 1)].every((stage) => greenGroupsOf(stage).includes(id)) &&
    !findGroupsLosingProtection(intersection, stageAt(k), stageAt(k + 1)).includes(id);
  const greens: CycleGreens['greens'] = {};
  let startS = 0;
  stages.forEach((stage, k) => {
    const lit = groups.filter(({ id }) => greenGroupsOf(stage).includes(id));
    const leadS = Math.ceil(Math.max(...lit.map(({ leadingIntervalS = 0 }) => leadingIntervalS)));
    const greenS = leadS + Math.ceil(minGreenMs(intersection, stage) / 1000 + 2 + random() * 10);
    const intergreensMs = lit.flatMap((a) =>
      groups.map((b) => requiredIntergreenMs(intersection, a, b)),
    );
    const nextS = startS + greenS + Math.ceil(Math.max(...intergreensMs) / 1000);
    for (const { id } of lit) {
      const permissive = stage.permissive?.includes(id) === true;
      const isTied = [...yields, ...adjacent].some((pair) => pair.includes(id));
      const slackS = () => (isTied ? 0 : pick(random, [0, 0.5, 1]));
      const delayS = permissive ? leadS : slackS();
      const fromS = startS + (continues(id, k - 1) ? 0 : delayS);
      const untilS = continues(id, k) ? nextS : startS + greenS - slackS();
      greens[id] = [...(greens[id] ?? []), { fromS, untilS, permissive }];
    }
    startS = nextS;
  });
  return { cycleS: startS, greens };
};
