/**
 * Decides what the leader may change at each intersection, and why it leaves one alone. It moves no
 * signal whose effect the search cannot judge, and none that would lose green by running stages in
 * place of its green intervals.
 */

import type { Intersection, Link } from '../../../protocol/district/district.ts';
import type { Survey, TrafficReport } from '../../../protocol/district/events/retiming-job.ts';
import { hasInnerStopLines } from '../../../protocol/district/inner-stop-lines.ts';
import { ADJUSTMENTS_FEATURE } from '../../../protocol/district/log/adjustments.ts';
import { isCommonFeature } from '../../../protocol/district/log/features.ts';
import { planOf } from '../../../protocol/district/log/free-plans.ts';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import { intersectionsOf } from '../../../protocol/district/log/roster.ts';
import { followsPlan, isShared } from '../../../protocol/district/queries.ts';
import type {
  ExclusionReason,
  RetimingExclusion,
} from '../../../protocol/district/status/retiming-exclusion.ts';
import type { Pairs } from '../../collections/immutable-map.ts';
import { listEditedTimings } from '../../district/commands/adjustments.ts';
import { isAutomaticPlan, isSelectionOf } from '../../district/commands/plan-ids.ts';
import { resolvePlans } from '../../district/commands/plan-sources.ts';
import { computeGreenWindows, computeStageWindows } from '../coordination/green-windows.ts';
import { keepsPlanCycle } from '../signal-control/actuated/kept-cycle.ts';
import {
  existingTimingOf,
  findCycleGreens,
  isStretchable,
  keepsExistingActuation,
  listTimings,
  type SignalTiming,
} from '../signal-control/plans/existing-timing.ts';

/** Returns the survey, or why no part of the plan may change. */
export const surveyDistrict = (
  state: State,
  reports: Pairs<TrafficReport>,
): Survey | ExclusionReason | undefined => {
  const plan = planOf(state);
  if (!plan) return undefined;
  if (!isAutomaticPlan(plan)) return 'operatorPlan';
  if (!isCommonFeature(state, ADJUSTMENTS_FEATURE.name)) return 'outdatedMembers';
  // The nodes at both ends register a link.
  const links = state.members.flatMap((member) => member.links);
  const byEnds = new Map(links.map((link) => [`${link.from} ${link.to}`, link]));
  return {
    plan,
    intersections: intersectionsOf(state).toSorted((a, b) => (a.id < b.id ? -1 : 1)),
    links: [...byEnds].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, link]) => link),
    reports,
    edited: listEditedTimings(state),
    isScheduled: resolvePlans(state, {}).filed.some((one) => one.hours && isSelectionOf(plan, one)),
  };
};

export const indexNeighbours = (links: readonly Link[]): Map<string, string[]> => {
  const neighbours = new Map<string, string[]>();
  for (const { from, to } of links) {
    neighbours.getOrInsert(from, []).push(to);
    neighbours.getOrInsert(to, []).push(from);
  }
  return neighbours;
};

export interface SurveyedSignal {
  readonly intersection: Intersection;
  /** The timing whose cycle it keeps. Undefined if it keeps none. */
  readonly timing: SignalTiming | undefined;
  readonly report: TrafficReport | undefined;
  readonly exclusion: ExclusionReason | undefined;
}

export const isAdaptive = ({ control = 'adaptive' }: Intersection): boolean =>
  control === 'adaptive';

export const listSignals = (survey: Survey): SurveyedSignal[] => {
  const { plan, intersections, links, edited } = survey;
  const planned = new Map(listTimings(plan).map((one) => [one.id, one]));
  const reports = new Map(survey.reports);
  const findTiming = (intersection: Intersection): SignalTiming | undefined => {
    const { id, control } = intersection;
    const timing = planned.get(id);
    if (control === 'fixed') return existingTimingOf(intersection) ?? undefined;
    if (!timing || timing.free || control === 'actuated') return undefined;
    // Without working sensors, every other intersection follows the plan.
    if (isShared(intersection) || !reports.has(id)) return timing;
    if (isAdaptive(intersection)) return keepsPlanCycle(intersection, timing) ? timing : undefined;
    return keepsExistingActuation(intersection, plan) ? undefined : timing;
  };
  const timings = new Map(intersections.map((one) => [one.id, findTiming(one)]));
  const neighbours = indexNeighbours(links);
  const planObstacle = findPlanObstacle(survey);
  const findExclusion = (intersection: Intersection): ExclusionReason | undefined => {
    const { id } = intersection;
    const [timing, report] = [timings.get(id), reports.get(id)];
    if (!followsPlan(intersection) || isShared(intersection)) return 'controlMode';
    if (edited.includes(id)) return 'operatorTiming';
    if (!isAdaptive(intersection) && planObstacle) return planObstacle;
    if (!timing) return isAdaptive(intersection) ? 'noCycle' : 'actuatedProgram';
    if (hasInnerStopLines(intersection)) return 'innerStopLines';
    if (!report) return 'noMeasurements';
    if (report.hasBorder) return 'border';
    if (neighbours.get(id)?.some((other) => timings.get(other) && !reports.has(other)))
      return 'unmeasuredNeighbour';
    // Actuated coordination runs no green intervals.
    const keepsGreens =
      timing.coordinated ||
      isStretchable(intersection, timing) ||
      doStagesMatchCycleGreens(intersection, timing);
    return keepsGreens ? undefined : 'unstretchableTimetable';
  };
  return intersections.map((intersection) => ({
    intersection,
    timing: timings.get(intersection.id),
    report: reports.get(intersection.id),
    exclusion: findExclusion(intersection),
  }));
};

/** Returns why the plan itself keeps the timing of all `coordinated` intersections, if it does. */
const findPlanObstacle = ({ plan, isScheduled }: Survey): ExclusionReason | undefined => {
  if (isScheduled) return 'timeOfDayPlan';
  if (plan.intersections.some(({ free }) => free)) return 'freePlan';
  return plan.intersections.some(({ coordinated }) => coordinated)
    ? 'actuatedCoordination'
    : undefined;
};

/** The green per cycle that vehicles may lose when stages replace green intervals. */
const GREEN_LOSS_S_MAX = 2;

const doStagesMatchCycleGreens = (intersection: Intersection, timing: SignalTiming): boolean => {
  const greens = findCycleGreens(intersection, timing)?.greens;
  if (!greens) return true;
  const stages = computeStageWindows(intersection, timing.splits);
  return intersection.groups.every(({ id, kind }) => {
    const existingS = (greens[id] ?? []).reduce(
      (sum, { fromS, untilS }) => sum + untilS - fromS,
      0,
    );
    const windows = computeGreenWindows(stages, id, timing.cycleS);
    if (existingS > 0 && windows.length === 0) return false;
    const stagedS = windows.reduce((sum, { lengthS }) => sum + lengthS, 0);
    return kind === 'pedestrian' || stagedS >= existingS - GREEN_LOSS_S_MAX;
  });
};

/** Lists the intersections that the leader leaves alone whatever their traffic, by reason. */
export const listRetimingExclusions = (
  state: State,
  reports: Pairs<TrafficReport>,
): RetimingExclusion[] => {
  const survey = surveyDistrict(state, reports);
  const signals =
    typeof survey === 'object'
      ? listSignals(survey)
      : intersectionsOf(state).map((intersection) => ({
          intersection,
          exclusion: survey && (followsPlan(intersection) ? survey : 'controlMode'),
        }));
  const byReason = new Map<ExclusionReason, string[]>();
  for (const { intersection, exclusion } of signals)
    if (exclusion) byReason.getOrInsert(exclusion, []).push(intersection.id);
  return [...byReason].map(([reason, ids]) => ({ reason, intersections: ids.sort() }));
};
