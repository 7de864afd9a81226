/**
 * Finds the timing of one system of signals. Each common cycle gets splits for even arrivals and
 * offsets from the bandwidth search. The best few, and the existing timing, are then refined with
 * platoons. Nothing is random, so the same input gives the same result.
 */
import { type CycleRange, sumOf } from '../../retime/timing.ts';
import { HillClimb, type SignalSystem, type Timings } from './hill-climb.ts';
import { findBandOffsetS } from './signal-tree.ts';

const CYCLE_STEP_S = 5;
const REFINED_CYCLES = 3;
/** Longer cycles are not tried once one costs this much more than the best. */
const HOPELESS_COST_FACTOR = 1.15;
const COARSE_SHIFTS_S = [31, 12, 4];
const REFINEMENTS = [
  { stepS: 3, shiftsS: [43, 19, 7, 2] },
  { stepS: 1, shiftsS: [3, 1] },
];
/** A half cycle cuts every other platoon, so it must save this share with even arrivals. */
const HALF_CYCLE_SAVING_MIN = 0.1;
/** A new cycle ends the coordination with signals that were not chosen, so it must save this share. */
const NEW_CYCLE_SAVING_MIN = 0.03;

/** Returns the best timings that were found, which may be worse than the existing ones. */
export const searchSystem = (system: SignalSystem, cycles: CycleRange): Timings => {
  const starts = [...screenCycles(system, cycles), ...startFromExisting(system, cycles)];
  const refined = starts.map((start) => {
    const climb = new HillClimb(system, start);
    climb.improveOffsets(COARSE_SHIFTS_S);
    for (const { stepS, shiftsS } of REFINEMENTS) {
      climb.improveSplits(stepS);
      climb.improveOffsets(shiftsS);
    }
    const { timings, cost } = climb.settle();
    const keepsCycles = [...system.existing].every(
      ([signal, { cycleS }]) => timings.get(signal)?.cycleS === cycleS,
    );
    // Signals that cannot change may have most of the cost, so the share is that of the others.
    const ownCost = sumOf(
      [...timings].map(
        ([signal, timing]) => system.searches.get(signal)?.computeIsolatedCost(timing) ?? 0,
      ),
    );
    return { timings, cost: keepsCycles ? cost - NEW_CYCLE_SAVING_MIN * ownCost : cost };
  });
  return refined.sort((a, b) => a.cost - b.cost)[0]?.timings ?? system.existing;
};

const isInRange = (cycleS: number, { minS, maxS }: CycleRange) => cycleS >= minS && cycleS <= maxS;

const startFromExisting = ({ existing, searches }: SignalSystem, cycles: CycleRange): Timings[] => {
  const fits = [...existing].every(
    ([signal, { cycleS }]) => !searches.has(signal) || isInRange(cycleS, cycles),
  );
  if (!fits) return [];
  return [
    new Map(
      [...existing].map(([signal, timing]) => [
        signal,
        searches.get(signal)?.findExistingTiming() ?? timing,
      ]),
    ),
  ];
};

/** Lists the cycles in ascending order, from the shortest that holds every signal's minimum splits. */
const listCycles = ({ existing, searches }: SignalSystem, { minS, maxS }: CycleRange): number[] => {
  const needsS = [...searches.values()].map(({ shortestCycleS }) => shortestCycleS);
  const shortestS = Math.max(minS, ...needsS.filter((needS) => needS <= maxS));
  const round = Array.from({ length: maxS / CYCLE_STEP_S }, (_, k) => (k + 1) * CYCLE_STEP_S);
  const used = [...existing.values()].map(({ cycleS }) => cycleS).filter(Number.isInteger);
  return [...new Set([shortestS, maxS, ...round, ...used])]
    .filter((cycleS) => isInRange(cycleS, { minS: shortestS, maxS }))
    .sort((a, b) => a - b);
};

/** Returns the best timings among those that leave the fewest signals out of the common cycle. */
const screenCycles = (system: SignalSystem, cycles: CycleRange): Timings[] => {
  let leaders: { timings: Timings; cost: number }[] = [];
  let fewestLeftOut = Number.POSITIVE_INFINITY;
  for (const cycleS of listCycles(system, cycles)) {
    const starts = listStarts(system, cycleS, cycles);
    const leftOut = [...system.searches.keys()].filter(
      (signal) => starts[0]?.get(signal)?.cycleS !== cycleS,
    ).length;
    if (leftOut > fewestLeftOut) continue;
    if (leftOut < fewestLeftOut) [leaders, fewestLeftOut] = [[], leftOut];
    const results = starts.map((start) => {
      const climb = new HillClimb(system, alignOffsets(system, start));
      climb.improveOffsets(COARSE_SHIFTS_S);
      return climb.settle();
    });
    leaders = [...leaders, ...results].sort((a, b) => a.cost - b.cost).slice(0, REFINED_CYCLES);
    const limit = HOPELESS_COST_FACTOR * (leaders[0]?.cost ?? 0);
    if (leftOut === 0 && cycleS % 2 === 0 && results.every(({ cost }) => cost > limit)) break;
  }
  return leaders.map(({ timings }) => timings);
};

/** Returns the timings with the common cycle and, if they differ, those with half cycles. */
const listStarts = (
  { existing, searches }: SignalSystem,
  cycleS: number,
  cycles: CycleRange,
): Timings[] => {
  const [full, halved] = [new Map(existing), new Map(existing)];
  let halves = 0;
  for (const [signal, search] of searches) {
    const timing = search.findTiming(cycleS);
    if (!timing) continue;
    const half = cycleS % 2 === 0 && isInRange(cycleS / 2, cycles) && search.findTiming(cycleS / 2);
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
    aligned.set(signal, {
      ...timing,
      offsetS: findBandOffsetS([parent, parentTiming], [signal, timing]),
    });
  }
  return aligned;
};
