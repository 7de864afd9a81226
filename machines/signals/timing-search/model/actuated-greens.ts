/**
 * Estimates the greens that an actuated controller gives on average.
 *
 * The controller is run through five cycles, whose arrivals are the 10th, 30th, 50th, 70th and 90th
 * percentiles of a Poisson distribution, as in Synchro's percentile method. A phase is skipped
 * without a call, and otherwise ends at its gap-out, maximum or force-off. Rings meet at barriers.
 * Coordinated phases end on time, and so get what the others leave. Without coordination, the cycle
 * is the time that the phases take.
 */

import { roundToMs } from '../../../../protocol/arithmetic.ts';
import { assert } from '../../../../protocol/assert.ts';
import { sumFlows } from './network.ts';
import { type PhaseDemand, SNEAKERS } from './phase-demand.ts';
import { changeOf, recallsCrossing, wrapToCycle } from './phases.ts';
import type { Phase, Timing } from './search-input.ts';

/** An average cycle. A vehicle always calls its phase, so splits are those of the served cycles. */
export interface RunningTiming extends Timing {
  /** Each phase's mean green of all cycles, including those that skip it: Synchro's `ActGreen`. */
  readonly meanGreensS: readonly number[];
}

/** Each percentile with its distance from the mean, in standard deviations. */
const SCENARIOS = [
  { percentile: 0.1, z: -1.28 },
  { percentile: 0.3, z: -0.52 },
  { percentile: 0.5, z: 0 },
  { percentile: 0.7, z: 0.52 },
  { percentile: 0.9, z: 1.28 },
];
type Scenario = (typeof SCENARIOS)[number];

const START_UP_S = 2.5;
const DEFAULT_PASSAGE_S = 3;
/** A free-running cycle and its greens depend on each other, and are found by iteration. */
const FREE_CYCLE_ROUNDS = 12;

/** A phase with its programmed end, and its times in the current scenario. */
interface Slot {
  readonly phase: Phase;
  readonly demand: PhaseDemand;
  dueS: number;
  startS: number;
  /** 0 if the phase is skipped. */
  splitS: number;
}
type Barrier = readonly (readonly Slot[])[];
/** Returns the split of a phase that starts at its `startS`, or 0 if it is skipped. */
type SplitRule = (slot: Slot, cycleS: number) => number;

export const runFullSplits = ({ cycleS, offsetS, phases }: Timing): RunningTiming => ({
  cycleS,
  offsetS,
  phases,
  meanGreensS: phases.map((phase) => phase.splitS - changeOf(phase)),
});

const createSlots = ({ phases }: Timing, demands: readonly PhaseDemand[]): Slot[] =>
  phases.map((phase, k) => {
    const demand = demands[k];
    assert(demand !== undefined, 'every phase has a demand');
    return { phase, demand, dueS: 0, startS: 0, splitS: 0 };
  });

/** `demands` are in the order of the phases. */
export const estimateActuatedTiming = (
  timing: Timing,
  demands: readonly PhaseDemand[],
): RunningTiming => {
  const slots = createSlots(timing, demands);
  const barriers = arrangeBarriers(slots, timing.cycleS);
  const isCoordinated = demands.some(({ role }) => role === 'coordinated');
  const run = isCoordinated ? runCoordinatedCycle : runFreeCycle;
  const sums = slots.map((slot) => ({ slot, startS: 0, splitS: 0, greenS: 0, served: 0 }));
  let cyclesS = 0;
  for (const scenario of SCENARIOS) {
    const cycleS = run(
      barriers,
      (slot, ownS) => computeSplitS(slot, scenario, ownS),
      timing.cycleS,
    );
    cyclesS += cycleS;
    const served = slots.filter(({ splitS }) => splitS > 0);
    for (const sum of sums) {
      const { phase, startS, splitS } = sum.slot;
      sum.startS += startS;
      if (splitS === 0) continue;
      // Without a conflicting call, a phase rests in green and has no change interval.
      const rests = served.every(
        ({ phase: other }) =>
          other === phase || (other.barrier === phase.barrier && other.ring !== phase.ring),
      );
      const greenS = rests ? cycleS : splitS - changeOf(phase);
      sum.greenS += greenS;
      sum.splitS += greenS + changeOf(phase);
      sum.served += 1;
    }
  }
  const cycleS = cyclesS / SCENARIOS.length;
  return {
    cycleS: isCoordinated ? timing.cycleS : cycleS,
    offsetS: timing.offsetS,
    phases: sums.map(({ slot: { phase }, startS, splitS, served }) => ({
      ...phase,
      startS: wrapToCycle(startS / SCENARIOS.length, cycleS),
      splitS:
        served > 0 ? splitS / served : Math.min(phase.splitS, phase.minGreenS + changeOf(phase)),
    })),
    meanGreensS: sums.map(({ greenS }) => greenS / SCENARIOS.length),
  };
};

/**
 * Returns a fixed timing in which each phase has its mean green, or else its minimum. The coordinated
 * phases end on time, and get the rest of the cycle.
 */
export const fixAverageGreens = (
  timing: Timing,
  demands: readonly PhaseDemand[],
  running: RunningTiming,
): Timing => {
  const slots = createSlots(timing, demands);
  const splitOf: SplitRule = (slot) => {
    const { phase, demand, dueS, startS } = slot;
    const shortestS = phase.minGreenS + changeOf(phase);
    if (demand.role === 'coordinated') return Math.max(dueS - startS, shortestS);
    const greenS = running.meanGreensS[slots.indexOf(slot)] ?? 0;
    const meanS = Math.round(10 * greenS) / 10 + changeOf(phase);
    return Math.min(findLongestSplitS(slot), Math.max(shortestS, meanS));
  };
  const run = demands.some(({ role }) => role === 'coordinated')
    ? runCoordinatedCycle
    : runFreeCycle;
  const cycleS = roundToMs(run(arrangeBarriers(slots, timing.cycleS), splitOf, timing.cycleS));
  return {
    cycleS,
    offsetS: wrapToCycle(timing.offsetS, cycleS),
    phases: slots.map(({ phase, startS, splitS }) => ({
      ...phase,
      startS: wrapToCycle(startS, cycleS),
      splitS: roundToMs(splitS),
    })),
  };
};

/** Orders the barriers in time so that the main street's is the last, and sets each `dueS`. */
const arrangeBarriers = (slots: readonly Slot[], cycleS: number): Barrier[] => {
  const barriers: Slot[][][] = [];
  for (const slot of slots.toSorted((a, b) => a.phase.position - b.phase.position)) {
    const { barrier, ring } = slot.phase;
    const rings = barriers.find((one) => one[0]?.[0]?.phase.barrier === barrier);
    const own = rings?.find((one) => one[0]?.phase.ring === ring);
    if (own) own.push(slot);
    else if (rings) rings.push([slot]);
    else barriers.push([[slot]]);
  }
  const main = barriers.find((rings) =>
    rings.some((ring) => ring.some(({ demand }) => demand.isMain)),
  );
  const startOf = (rings: Barrier | undefined) => rings?.[0]?.[0]?.phase.startS ?? 0;
  const offsetOf = (rings: Barrier) =>
    wrapToCycle(startOf(rings) - startOf(main), cycleS) || cycleS;
  for (const rings of barriers) {
    for (const ring of rings) {
      let dueS = startOf(main) + offsetOf(rings);
      for (const slot of ring) {
        dueS += slot.phase.splitS;
        slot.dueS = dueS;
      }
    }
  }
  return barriers.sort((a, b) => offsetOf(a) - offsetOf(b));
};

const runCoordinatedCycle = (barriers: readonly Barrier[], splitOf: SplitRule, cycleS: number) => {
  const main = barriers.at(-1) ?? [];
  const [first] = main[0] ?? [];
  const mainStartS = (first?.dueS ?? 0) - (first?.phase.splitS ?? 0);
  // The coordinated phases end on time, so the end of their barrier does not depend on its start.
  const endS = runBarrier(main, { splitOf, cycleS, fromS: mainStartS });
  let fromS = endS - cycleS;
  for (const rings of barriers)
    fromS = runBarrier(rings, { splitOf, cycleS, fromS, untilS: rings === main ? endS : 0 });
  return cycleS;
};

const runFreeCycle = (barriers: readonly Barrier[], splitOf: SplitRule, longestS: number) => {
  let cycleS = longestS;
  for (let round = 0; round < FREE_CYCLE_ROUNDS; round += 1) {
    let fromS = 0;
    for (const rings of barriers) fromS = runBarrier(rings, { splitOf, cycleS, fromS });
    cycleS = fromS;
  }
  return cycleS;
};

interface BarrierRun {
  readonly splitOf: SplitRule;
  readonly cycleS: number;
  readonly fromS: number;
  /** The earliest end. */
  readonly untilS?: number;
}

/** Sets the times of a barrier's phases, and returns the time at which all rings cross it. */
const runBarrier = (rings: Barrier, { splitOf, cycleS, fromS, untilS = 0 }: BarrierRun) => {
  let endS = Math.max(fromS, untilS);
  for (const ring of rings) {
    let atS = fromS;
    for (const slot of ring) {
      slot.startS = atS;
      slot.splitS = splitOf(slot, cycleS);
      atS += slot.splitS;
    }
    endS = Math.max(endS, atS);
  }
  if (endS === fromS) return endS;
  for (const ring of rings) {
    // A ring waits at the barrier in its last served phase, or in one with dual entry.
    const last = ring.findLast(
      ({ phase, startS, splitS }) =>
        splitS > 0 || (phase.hasDualEntry && endS - startS >= phase.minGreenS + changeOf(phase)),
    );
    if (last) last.splitS = endS - last.startS;
  }
  return endS;
};

const findLongestSplitS = ({ phase, demand, dueS, startS }: Slot): number =>
  demand.hasFixedForceOff ? Math.max(phase.splitS, dueS - startS) : phase.splitS;

/** Returns the split of a phase that starts at `startS`, or 0 if nothing calls it. */
const computeSplitS = (slot: Slot, { percentile, z }: Scenario, cycleS: number): number => {
  const { phase, demand, dueS, startS } = slot;
  const { role, isMain, lanes } = demand;
  if (role === 'coordinated') return Math.max(dueS - startS, phase.minGreenS + changeOf(phase));
  if (role === 'maximum') return phase.splitS;
  const arrives = (perHour: number) => Math.exp((-perHour * cycleS) / 3600) < percentile;
  const walks =
    recallsCrossing(phase) || (phase.walkS > 0 && arrives(phase.pedestriansPerHour ?? 0));
  const isRecalled = isMain || phase.recall !== undefined;
  if (!walks && !isRecalled && !arrives(sumFlows(lanes))) return 0;
  let greenS = Math.max(phase.minGreenS, walks ? phase.walkS + phase.flashingDontWalkS : 0);
  for (const { queuingVph, dischargeVph, blockedShare } of lanes) {
    const mean = (queuingVph * cycleS) / 3600;
    const queued = Math.max(0, mean + z * Math.sqrt(mean));
    const blockedS = blockedShare * cycleS * Math.min(1, Math.max(0, queued - SNEAKERS));
    const gapOutS =
      blockedS + (3600 * queued) / dischargeVph + START_UP_S + (phase.gapS ?? DEFAULT_PASSAGE_S);
    greenS = Math.max(greenS, gapOutS);
  }
  return Math.min(findLongestSplitS(slot), greenS + changeOf(phase));
};
