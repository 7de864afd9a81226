/**
 * Improves a plan in small steps from measured flows, as SCOOT does (Hunt et al. 1981). Pure helper
 * functions for `plan-selection.ts`.
 *
 * Linked intersections with the same cycle form a region. Each region tries its own cycle, a
 * shorter and a longer one, with adjusted splits and offsets, and its existing timing. An
 * intersection takes part in a change only if that saves clearly more delay than the change costs;
 * all others keep their entries.
 *
 * Rejected alternative: a new plan from Webster's formulas (`plan-builder.ts`). Measurements are
 * valid only near the timing under which they were taken, one common cycle suits few intersections,
 * and new offsets everywhere cost minutes of transition.
 */
import { mod } from '../../../protocol/arithmetic.ts';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import { intersectionsOf } from '../../../protocol/district/log/roster.ts';
import type { Plan } from '../../../protocol/district/plan.ts';
import { DEFAULT_MAX_WAIT_S } from '../../../protocol/district/signal-rules.ts';
import type { Flows } from '../intersection-model/lane-groups.ts';
import {
  assemblePlan,
  existingTimingOf,
  isSameTiming,
  keepsExistingActuation,
  type SignalTiming,
  wrapOffsetS,
} from '../signal-control/plans/existing-timing.ts';
import { findObstacle } from './adjustable.ts';
import {
  countVehicles,
  createDelayModel,
  type DelayModel,
  indexTimings,
  type MeasuredFlows,
  type Site,
  type Timings,
} from './delay-estimate.ts';
import { allowForHiddenDemand } from './lane-service.ts';
import { searchSplits } from './split-search.ts';

/** The time that a vehicle loses by braking and accelerating, in addition to its wait. */
const STOP_S = 5;
/** The cycles to choose from. With fixed steps, regions can return to a common cycle. */
const CYCLES_S = [40, 48, 60, 72, 90, 108, 120, 135, 150];
/** A step to another cycle changes it by at least this share. */
const CYCLE_STEP_MIN = 0.08;
/** The share by which a cycle may differ from the existing one while measurements are few. */
const EARLY_CYCLE_CHANGE_MAX = 0.25;
/**
 * How much of its existing share of the spare time a stage keeps, for traffic that is yet to come.
 */
const EXISTING_SHARE_MIN = { early: 0.8, later: 0.6 };
/** The shifts of an offset to try, as shares of the cycle. */
const OFFSET_SHIFTS = [-0.15, -0.07, 0.07, 0.15];
/** A change must save this share of an intersection's delay, and this much per vehicle. */
const SAVING_MIN = { share: 0.05, perVehicleS: 0.5 };
/** Maximum number of intersections per review, so that the leader's heartbeats are not delayed. */
const REVIEWED_MAX = 32;
const REVIEW_INTERVAL_S = 60;

interface RefinementOptions {
  readonly id: string;
  readonly measured: MeasuredFlows;
  /**
   * The intersections that have been measured for long enough to move far from the existing timing.
   */
  readonly wellMeasured: ReadonlySet<string>;
  /** The plan of the district file, whose timings replace the existing programs. */
  readonly configured: Plan | undefined;
  /** The cycle time at which the new plan would start. */
  readonly nowS: number;
}

/** Returns a plan that is clearly better than `plan`, or null if none was found. */
export const refinePlan = (state: State, plan: Plan, options: RefinementOptions): Plan | null => {
  // The id of the new plan decides whether its intersections stretch their green intervals.
  const before = indexTimings({ ...plan, id: options.id });
  const [existing, measured] = [new Map(before), new Map<string, Flows>()];
  const configured = options.configured && indexTimings({ ...options.configured, id: options.id });
  for (const intersection of intersectionsOf(state)) {
    const { id } = intersection;
    const [timing, flows] = [before.get(id), options.measured.get(id)];
    // The model cannot judge actuated control, whose greens also form no regular platoons.
    if (!timing || !flows || keepsExistingActuation(intersection, plan)) continue;
    existing.set(id, configured?.get(id) ?? existingTimingOf(intersection) ?? timing);
    measured.set(id, allowForHiddenDemand(intersection, timing, flows));
  }
  const model = createDelayModel(state, measured, { existing, stopS: STOP_S });
  const batches = batchRegions(findRegions(model, before));
  const batch = batches[mod(Math.floor(options.nowS / REVIEW_INTERVAL_S), batches.length)] ?? [];
  const after = batch.reduce(
    (timings, region) => refineRegion({ ...options, model, existing, region, before: timings }),
    before,
  );
  return after === before ? null : assemblePlan(options.id, [...after.values()]);
};

/** Returns the regions, each in breadth-first order. */
const findRegions = ({ sites }: DelayModel, timings: Timings): Site[][] => {
  const open = new Map(
    [...sites].filter(([id, { intersection }]) => {
      const timing = timings.get(id);
      return timing && !findObstacle(intersection, timing);
    }),
  );
  const regions: Site[][] = [];
  for (const [id, first] of open) {
    const region = [first];
    open.delete(id);
    for (const { feeders, downstream } of region) {
      for (const other of [...feeders.map(({ link }) => link.from), ...downstream].sort()) {
        const site = open.get(other);
        if (!site || timings.get(other)?.cycleS !== timings.get(id)?.cycleS) continue;
        open.delete(other);
        region.push(site);
      }
    }
    regions.push(region);
  }
  return regions;
};

/** Divides the regions into batches for successive reviews. Only a large region is divided. */
const batchRegions = (regions: readonly Site[][]): Site[][][] => {
  const batches: Site[][][] = [];
  for (const region of regions) {
    for (let k = 0; k < region.length; k += REVIEWED_MAX) {
      const part = region.slice(k, k + REVIEWED_MAX);
      const batch = batches.find((one) => one.flat().length + part.length <= REVIEWED_MAX);
      if (batch) batch.push(part);
      else batches.push([part]);
    }
  }
  return batches;
};

interface Search extends RefinementOptions {
  readonly model: DelayModel;
  readonly region: readonly Site[];
  readonly existing: Timings;
  readonly before: Timings;
}

type Trial = Map<string, SignalTiming>;

const idOf = ({ intersection }: Site): string => intersection.id;

/** Returns the timings after the best change to a region, or `before` if no change pays. */
const refineRegion = (search: Search): Timings => {
  const { model, region, before } = search;
  const cycleS = before.get(region.map(idOf)[0] ?? '')?.cycleS ?? 0;
  const otherCyclesS = [
    CYCLES_S.findLast((one) => one <= cycleS * (1 - CYCLE_STEP_MIN)),
    CYCLES_S.find((one) => one >= cycleS * (1 + CYCLE_STEP_MIN)),
  ].flatMap((one) => one ?? []);
  const trials = [
    restoreExistingTimings(search),
    ...[cycleS, ...otherCyclesS].map((one) => retimeRegion(search, one)),
  ];
  const hurdles = new Map(
    region.map((site) => [
      idOf(site),
      SAVING_MIN.share * model.delayAt(idOf(site), before) +
        SAVING_MIN.perVehicleS * countVehicles(site),
    ]),
  );
  let best = { timings: before, cost: computeDelayAround(model, region, before) };
  for (const trial of trials) {
    const changed = dropUnprofitableChanges(search, trial, hurdles);
    if (changed.length === 0) continue;
    const cost = changed.reduce(
      (sum, site) => sum + (hurdles.get(idOf(site)) ?? 0),
      computeDelayAround(model, region, trial),
    );
    if (cost < best.cost) best = { timings: trial, cost };
  }
  return best.timings;
};

/** Returns the delay at some intersections and at those to which they send platoons. */
const computeDelayAround = (model: DelayModel, sites: readonly Site[], timings: Timings): number =>
  [...new Set(sites.flatMap((site) => [idOf(site), ...site.downstream]))].reduce(
    (sum, id) => sum + model.delayAt(id, timings),
    0,
  );

const restoreExistingTimings = ({ region, existing, before }: Search): Trial => {
  const trial = new Map(before);
  for (const id of region.map(idOf)) {
    const [timing, current] = [existing.get(id), before.get(id)];
    if (timing && current && !isSameTiming(timing, current)) trial.set(id, timing);
  }
  return trial;
};

/** Moves a region to a cycle, and adjusts its splits and then its offsets. */
const retimeRegion = (search: Search, cycleS: number): Trial => {
  const { model, region, before, nowS, wellMeasured } = search;
  const trial = new Map(before);
  const reference = before.get(region.map(idOf)[0] ?? '');
  if (!reference) return trial;
  // The region keeps its position in the cycle, so that the transition is short, and the
  // intersections keep the seconds between their offsets, which reflect travel times.
  const position = mod(nowS - reference.offsetS, reference.cycleS) / reference.cycleS;
  const startS =
    cycleS === reference.cycleS ? reference.offsetS : Math.round(nowS - position * cycleS);
  for (const site of region) {
    const timing = before.get(idOf(site));
    const { maxWaitS = DEFAULT_MAX_WAIT_S } = site.intersection;
    if (!timing || cycleS > Math.max(timing.cycleS, maxWaitS)) continue;
    const existing = search.existing.get(timing.id) ?? timing;
    const isEarly = !wellMeasured.has(timing.id);
    const isFar = Math.abs(cycleS / existing.cycleS - 1) > EARLY_CYCLE_CHANGE_MAX;
    if (isEarly && isFar && cycleS !== timing.cycleS) continue;
    const existingShareMin = isEarly ? EXISTING_SHARE_MIN.early : EXISTING_SHARE_MIN.later;
    const splits = searchSplits(site, timing, {
      cycleS,
      stopS: STOP_S,
      existing,
      existingShareMin,
    });
    const halfS = timing.cycleS / 2;
    const lagS = mod(timing.offsetS - reference.offsetS + halfS, timing.cycleS) - halfS;
    const offsetS = wrapOffsetS(startS + lagS, cycleS);
    if (splits) trial.set(timing.id, { ...timing, cycleS, offsetS, splits });
  }
  for (const site of region) {
    const timing = trial.get(idOf(site));
    const isLinked = site.feeders.length + site.downstream.size > 0;
    if (!timing || timing === before.get(timing.id) || !isLinked) continue;
    // A shift must pay for the transition that it causes.
    const hurdle = SAVING_MIN.perVehicleS * countVehicles(site);
    let best = { timing, delay: computeDelayAround(model, [site], trial) - hurdle };
    for (const share of OFFSET_SHIFTS) {
      const offsetS = wrapOffsetS(timing.offsetS + Math.round(share * cycleS), cycleS);
      const shifted = { ...timing, offsetS };
      const delay = computeDelayAround(model, [site], trial.set(timing.id, shifted));
      if (delay < best.delay) best = { timing: shifted, delay };
    }
    trial.set(timing.id, best.timing);
  }
  return trial;
};

/** Restores each intersection whose change saves less than its hurdle. Returns the others. */
const dropUnprofitableChanges = (
  { model, region, before }: Search,
  trial: Trial,
  hurdles: ReadonlyMap<string, number>,
): Site[] =>
  region.filter((site) => {
    const id = idOf(site);
    const [old, changed] = [before.get(id), trial.get(id)];
    if (!old || !changed || old === changed) return false;
    const delayWith = computeDelayAround(model, [site], trial);
    const saving = computeDelayAround(model, [site], trial.set(id, old)) - delayWith;
    const pays = saving > (hurdles.get(id) ?? 0) && !isSameTiming(old, changed);
    if (pays) trial.set(id, changed);
    return pays;
  });
