/**
 * Finds the timing of one system of signals. Each common cycle gets splits for even arrivals and
 * offsets from the bandwidth search. The existing timing, and the cycles that may beat the best
 * result so far, are then refined with platoons. Nothing is random, so the same input gives the same
 * result.
 */

import { sumOf } from '../../../../protocol/arithmetic.ts';
import { withOffset } from '../model/capacity-profiles.ts';
import { hasCloseNeighbour } from '../model/link-storage.ts';
import type { Timings } from '../model/platoons.ts';
import type { CycleRange } from '../model/search-input.ts';
import { HillClimb, type Settled, type SignalSystem } from './hill-climb.ts';
import { listFavoured } from './progression.ts';
import {
  compareViolations,
  countViolations,
  fitsCycle,
  isInRange,
  type Violations,
} from './requirements.ts';
import { findBandOffsetS } from './signal-tree.ts';

export const CYCLE_S_MAX = 240;
export const DEFAULT_CYCLES: CycleRange = { minS: 30, maxS: 150 };
const CYCLE_STEP_S = 5;
/** The number of starts that are refined. A small system can afford more than the least number. */
const REFINED = { startsMin: 4, signalsInAll: 30 };
/** Refining rarely saves more than this factor, so a start that is worse by more is dropped. */
const HOPELESS_FACTOR = 1.15;
/** The steps of the splits, and the shifts of the offsets. */
const REFINEMENTS = [
  { stepS: 3, shiftsS: [7, 4, 2] },
  { stepS: 1, shiftsS: [3, 1] },
];
/** A half cycle cuts every other platoon, so it must save this share with even arrivals. */
const HALF_CYCLE_SAVING_MIN = 0.1;
/** Results within this share of the best one count as equally good. */
const TIE_SHARE = 0.02;

/**
 * The strictness of the rules on risk and progression in successive climbs. A new start is climbed
 * leniently at first, because a strict climb stops at the first timing that keeps them, whatever
 * its delay.
 */
const STRICTNESS = { lenient: 0.04, moderate: 0.2, normal: 1, strict: 5 };
const FROM_NEW_START = Object.values(STRICTNESS);
const FROM_EXISTING = [STRICTNESS.normal, STRICTNESS.strict];

const weighCost = ({ cost, ruleCost }: Settled, strictness: number) => cost + strictness * ruleCost;

/**
 * Returns the best timings that were found, which may be worse than the existing ones. `limit` has
 * the cycles that the user allows, and `known` are further timings to start from.
 */
export const searchSystem = (
  system: SignalSystem,
  limit: CycleRange | undefined,
  known: readonly Timings[] = [],
): Timings => {
  const cycles = limit ?? findDefaultCycles(system);
  const startsMax = Math.max(REFINED.startsMin, REFINED.signalsInAll / system.searches.size);
  const settle = (timings: Timings) => new HillClimb(system, timings).settle();
  const near = settle(startFromExisting(system, cycles));
  const starts = keepFewest(
    [near, ...known.map(settle), ...screenCycles(system, cycles, startsMax)],
    ({ timings }) => countViolations(system.requirements, timings),
  );
  const results = starts.includes(near) ? [refine(system, near.timings, FROM_EXISTING)] : [];
  let open = starts.filter((start) => start !== near);
  let strictness = STRICTNESS.lenient;
  for (let count = 1; count <= startsMax; count += 1) {
    const [start, ...others] = open
      .filter((one) => !results.some((result) => outclasses(system, result, one)))
      .sort((a, b) => weighCost(a, strictness) - weighCost(b, strictness));
    if (!start) break;
    const result = refine(system, start.timings, FROM_NEW_START);
    results.push(result);
    open = others;
    // The rule is harder to meet than assumed, so the starts that come closer to it move up.
    if (countMissedGoals(result) > 0)
      strictness = FROM_NEW_START.find((one) => one > strictness) ?? strictness;
  }
  return chooseResult(system, results)?.timings ?? system.existing;
};

const reportStep = ({ tree, onProgress }: SignalSystem, step: string): void => {
  const [root] = tree.keys();
  onProgress?.(`searching around signal ${root?.id}: ${step}`);
};

const keepFewest = <T>(all: readonly T[], count: (one: T) => Violations): T[] => {
  const counts = all.map(count);
  const [fewest = []] = counts.toSorted(compareViolations);
  return all.filter((_, k) => compareViolations(counts[k] ?? [], fewest) === 0);
};

/** Counts what breaks the rules on capacity, risk and progression, in that order. */
const countBrokenRules = (
  { searches }: SignalSystem,
  { timings, risen, broken }: Settled,
): Violations => [
  [...timings].filter(([signal, timing]) => searches.get(signal)?.overloads(timing)).length,
  risen,
  broken,
];

const countMissedGoals = ({ risen, broken }: Settled): number => risen + broken;

/** True if a result keeps the rules, and refining `start` is unlikely to beat it in any respect. */
const outclasses = (system: SignalSystem, result: Settled, start: Settled): boolean =>
  sumOf(countBrokenRules(system, result)) === 0 &&
  start.cost > HOPELESS_FACTOR * result.cost &&
  start.delay > HOPELESS_FACTOR * result.delay;

/**
 * The rules rank first, and then the delay, which is what a user compares between cycles. The cost
 * takes its place if it has more to weigh: a named street, or the size of a loss. Among equally good
 * results, the existing cycle wins, because a new one changes every setting, and then the lowest cost.
 */
const chooseResult = (system: SignalSystem, results: readonly Settled[]): Settled | undefined => {
  const existing = new HillClimb(system, system.existing).settle();
  const rank = (one: Settled) => [
    ...countBrokenRules(system, one),
    Number(one.cost >= existing.cost),
  ];
  const finalists = keepFewest(results, rank);
  const isFavouring = listFavoured(system.goals).length > 0;
  const score = (one: Settled) =>
    isFavouring || sumOf(countBrokenRules(system, one)) > 0
      ? weighCost(one, STRICTNESS.strict)
      : one.delay;
  const best = Math.min(...finalists.map(score));
  const changesCycle = ({ timings }: Settled) =>
    [...system.existing].some(([signal, { cycleS }]) => timings.get(signal)?.cycleS !== cycleS);
  return keepFewest(
    finalists.filter((one) => score(one) <= best + TIE_SHARE * Math.abs(best)),
    (one) => [Number(changesCycle(one)), weighCost(one, STRICTNESS.normal)],
  )[0];
};

/** Climbs again, more strictly each time, while a risk exceeds its limit or a goal is broken. */
const refine = (
  system: SignalSystem,
  start: Timings,
  [strictness, ...stricter]: readonly number[],
): Settled => {
  const climb = new HillClimb(system, start, strictness);
  climb.improveBands();
  climb.pivotOffsets();
  for (const { stepS, shiftsS } of REFINEMENTS) {
    reportStep(system, `adjusting splits and offsets in steps of ${stepS} s`);
    climb.improveOrders();
    climb.improveSplits(stepS);
    climb.improveOffsets(shiftsS);
  }
  const climbed = climb.settle();
  if (countMissedGoals(climbed) > 0 && stricter.length > 0)
    return refine(system, climbed.timings, stricter);
  const last = new HillClimb(system, climbed.timings, STRICTNESS.strict);
  last.releaseSpareTime();
  const released = last.settle();
  return countMissedGoals(released) > countMissedGoals(climbed) ? climbed : released;
};

/** Widens the usual range to the existing cycles, and to those that the minimum splits need. */
const findDefaultCycles = ({ existing, searches }: SignalSystem): CycleRange => {
  const usedS = [...existing.values()].map(({ cycleS }) => cycleS);
  const needsS = [...searches.values()]
    .map(({ shortestCycleS }) => CYCLE_STEP_S * Math.ceil(shortestCycleS / CYCLE_STEP_S))
    .filter((needS) => needS <= CYCLE_S_MAX);
  return {
    minS: Math.floor(Math.min(DEFAULT_CYCLES.minS, ...usedS)),
    maxS: Math.ceil(Math.max(DEFAULT_CYCLES.maxS, ...usedS, ...needsS)),
  };
};

/** Each signal keeps its own cycle. If that is not allowed, it keeps its timing. */
const startFromExisting = ({ existing, searches }: SignalSystem, cycles: CycleRange): Timings =>
  new Map(
    [...existing].map(([signal, timing]) => [
      signal,
      (isInRange(timing.cycleS, cycles) && searches.get(signal)?.findExistingTiming()) || timing,
    ]),
  );

/** Returns the cycles of the partners that cannot change. They bind unless a user's limit is unmet. */
const listBindingCyclesS = ({ requirements, existing }: SignalSystem): number[] => {
  const [unmetLimits] = countViolations(requirements, existing);
  const movable = new Set([...requirements.keys()].map(({ id }) => id));
  return unmetLimits
    ? []
    : [...requirements.values()].flatMap(({ partners }) =>
        partners.flatMap(({ id, cycleS }) => (movable.has(id) ? [] : cycleS)),
      );
};

/** Lists the cycles in ascending order, from the shortest that holds every signal's minimum splits. */
const listCycles = (system: SignalSystem, { minS, maxS }: CycleRange): number[] => {
  const { existing, searches } = system;
  const bindingS = listBindingCyclesS(system);
  const needsS = [...searches.values()].map(({ shortestCycleS }) => shortestCycleS);
  const shortestS = Math.max(minS, ...needsS.filter((needS) => needS <= maxS));
  const round = Array.from({ length: maxS / CYCLE_STEP_S }, (_, k) => (k + 1) * CYCLE_STEP_S);
  const used = [...existing.values()].map(({ cycleS }) => cycleS);
  const partners = [...system.requirements.values()].flatMap((one) => one.partners);
  const fitting = partners.flatMap(({ cycleS }) => [cycleS / 2, cycleS, 2 * cycleS]);
  return [...new Set([shortestS, maxS, ...round, ...used, ...fitting])]
    .filter((cycleS) => Number.isInteger(cycleS) && isInRange(cycleS, { minS: shortestS, maxS }))
    .filter((cycleS) => bindingS.every((otherS) => fitsCycle(cycleS, otherS)))
    .sort((a, b) => a - b);
};

/**
 * Returns a start for each cycle that has the fewest violations, and then leaves the fewest signals
 * out. Longer cycles are not tried once one is hopeless and `startsMax` better ones are known.
 */
const screenCycles = (system: SignalSystem, cycles: CycleRange, startsMax: number): Settled[] => {
  let screened: Settled[] = [];
  let fewest: Violations | undefined;
  const weigh = (one: Settled) => weighCost(one, STRICTNESS.lenient);
  for (const cycleS of listCycles(system, cycles)) {
    reportStep(system, `trying a cycle of ${cycleS} s`);
    const starts = listStarts(system, cycleS, cycles);
    const leftOut = [...system.searches.keys()].filter(
      (signal) => starts[0]?.get(signal)?.cycleS !== cycleS,
    ).length;
    const results: Settled[] = [];
    for (const start of starts) {
      const violations = [...countViolations(system.requirements, start), leftOut];
      const order = fewest ? compareViolations(violations, fewest) : -1;
      if (order > 0) continue;
      if (order < 0) [fewest, screened] = [violations, []];
      const climb = new HillClimb(system, alignOffsets(system, start), STRICTNESS.lenient);
      climb.improveBands();
      climb.pivotOffsets();
      const result = climb.settle();
      results.push(result);
      screened.push(result);
    }
    const costs = screened.map(weigh).sort((a, b) => a - b);
    const limit = Math.max(
      HOPELESS_FACTOR * (costs[0] ?? 0),
      costs[Math.floor(startsMax) - 1] ?? Number.POSITIVE_INFINITY,
    );
    const isHopeless = results.length > 0 && results.every((one) => weigh(one) > limit);
    if (cycleS % 2 === 0 && isHopeless && sumOf(fewest ?? []) === 0) break;
  }
  return screened;
};

/**
 * Returns the timings with the common cycle and, if they differ, those with half cycles. A half
 * cycle stops a part of each platoon, so the streets to the neighbours must be able to store it.
 */
const listStarts = (system: SignalSystem, cycleS: number, cycles: CycleRange): Timings[] => {
  const { existing, searches } = system;
  const mayHalve =
    cycleS % 2 === 0 &&
    isInRange(cycleS / 2, cycles) &&
    listBindingCyclesS(system).every((otherS) => otherS <= cycleS);
  const [full, halved] = [new Map(existing), new Map(existing)];
  let halves = 0;
  for (const [signal, search] of searches) {
    const timing = search.findTiming(cycleS);
    if (!timing) continue;
    const half = mayHalve && !hasCloseNeighbour(signal, cycleS) && search.findTiming(cycleS / 2);
    const isBetter =
      half &&
      search.computeIsolatedCost(half) <
        (1 - HALF_CYCLE_SAVING_MIN) * search.computeIsolatedCost(timing);
    full.set(signal, timing);
    halved.set(signal, isBetter ? half : timing);
    if (isBetter) halves += 1;
  }
  return halves > 0 && halves < existing.size ? [full, halved] : [full];
};

const alignOffsets = ({ tree, existing }: SignalSystem, start: Timings): Timings => {
  const aligned = new Map(start);
  for (const [signal, parent] of tree) {
    const [timing, parentTiming] = [aligned.get(signal), parent && aligned.get(parent)];
    if (!timing || timing === existing.get(signal) || !parent || !parentTiming) continue;
    aligned.set(
      signal,
      withOffset(timing, findBandOffsetS([parent, parentTiming], [signal, timing])),
    );
  }
  return aligned;
};
