/** Lays out splits in the rings and barriers of a controller. */

import { roundToMs, sumOf } from '../../../../protocol/arithmetic.ts';
import { combinePhases, groupByBarrier, ROUNDING_S, wrapToCycle } from '../model/phases.ts';
import type { Phase, Timing } from '../model/search-input.ts';

/** One time in seconds for each phase, in the order of the controller's phases. */
export type Splits = readonly number[];

/** The indices of two phases. */
export type PhasePair = readonly [number, number];

export interface Rings {
  readonly phases: readonly Phase[];
  /** The indices of the phases by barrier and ring, in the order in which they run. */
  readonly barriers: readonly (readonly (readonly number[])[])[];
  /** The ways to move one second between phases so that the rings still meet at each barrier. */
  readonly transfers: readonly Splits[];
}

/** Eight phases in two rings have 48 transfers. Of more, the simplest are kept. */
const TRANSFERS_MAX = 200;

export const splitsOf = ({ phases }: Pick<Timing, 'phases'>): Splits =>
  phases.map(({ splitS }) => splitS);

export const readRings = (phases: readonly Phase[]): Rings => {
  const barriers = groupByBarrier(phases)
    .sort((a, b) => (a[0]?.[0]?.startS ?? 0) - (b[0]?.[0]?.startS ?? 0))
    .map((rings) => rings.map((ring) => ring.map((phase) => phases.indexOf(phase))));
  const stages = combinePhases(phases).slice(0, TRANSFERS_MAX);
  const all = stages.flatMap((giver) =>
    stages
      .filter((taker) => taker !== giver)
      .map((taker) =>
        phases.map((phase) => Number(taker.includes(phase)) - Number(giver.includes(phase))),
      ),
  );
  const transfers = [...new Map(all.map((one) => [`${one}`, one])).values()]
    .sort((a, b) => sumOf(a.map(Math.abs)) - sumOf(b.map(Math.abs)))
    .slice(0, TRANSFERS_MAX);
  return { phases, barriers, transfers };
};

/** Exchanges two phases of a ring, by their indices. Their barrier keeps its start. */
export const swapPhases = (structure: Rings, [a, b]: PhasePair): Rings => {
  const { phases, barriers } = structure;
  const swap = (k: number) => (k === a ? b : k === b ? a : k);
  return {
    ...structure,
    phases: phases.map((phase, k) => {
      const { position, startS } = phases[swap(k)] ?? phase;
      return { ...phase, position, startS };
    }),
    barriers: barriers.map((rings) => rings.map((ring) => ring.map(swap))),
  };
};

const measureRingS = (ring: readonly number[], splitsS: Splits) =>
  ring.reduce((sum, k) => sum + (splitsS[k] ?? 0), 0);
const measureBarrierS = (rings: Rings['barriers'][number], splitsS: Splits) =>
  rings.reduce((longestS, ring) => Math.max(longestS, measureRingS(ring, splitsS)), 0);

/** Returns the shortest cycle that holds the splits. */
export const measureCycleS = ({ barriers }: Rings, splitsS: Splits): number =>
  roundToMs(sumOf(barriers.map((rings) => measureBarrierS(rings, splitsS))));

/** The first barrier starts at the same local time as in the existing timing. */
export const layOutSplits = (structure: Rings, splitsS: Splits, offsetS: number): Timing => {
  const { phases, barriers } = structure;
  const cycleS = measureCycleS(structure, splitsS);
  const startsS = phases.map(() => 0);
  let barrierS = phases[barriers[0]?.[0]?.[0] ?? 0]?.startS ?? 0;
  for (const rings of barriers) {
    for (const ring of rings) {
      let elapsedS = 0;
      for (const k of ring) {
        startsS[k] = wrapToCycle(barrierS + elapsedS, cycleS);
        elapsedS += splitsS[k] ?? 0;
      }
    }
    barrierS += measureBarrierS(rings, splitsS);
  }
  return {
    cycleS,
    offsetS,
    phases: phases.map((phase, k) => ({
      ...phase,
      startS: startsS[k] ?? 0,
      splitS: splitsS[k] ?? 0,
    })),
  };
};

/** True if the existing phases start where their rings and barriers say. */
export const followsRings = (rings: Rings, cycleS: number): boolean =>
  layOutSplits(rings, splitsOf(rings), 0).phases.every(
    ({ startS }, k) =>
      wrapToCycle(startS - (rings.phases[k]?.startS ?? 0) + ROUNDING_S, cycleS) <= 2 * ROUNDING_S,
  );

/** Returns the phase of a ring that has the longest existing split. */
export const findMainPhase = ({ phases }: Rings, ring: readonly number[]): number =>
  ring.reduce((a, b) => ((phases[b]?.splitS ?? 0) > (phases[a]?.splitS ?? 0) ? b : a));

/**
 * Returns the indices of the reference phases. A ring that has none in their barrier is represented
 * by its main phase, because the coordinated phases cannot grow without it.
 */
export const findCoordinatedPhases = (
  structure: Rings,
  referencePhases: readonly number[],
): number[] => {
  const isReference = (k: number) => referencePhases.includes(structure.phases[k]?.number ?? 0);
  return structure.barriers
    .filter((rings) => rings.flat().some(isReference))
    .flat()
    .flatMap((ring) =>
      ring.some(isReference) ? ring.filter(isReference) : findMainPhase(structure, ring),
    );
};

/** Lengthens the main phases until every ring fills the cycle. Returns undefined if it is too short. */
export const fillCycle = (
  structure: Rings,
  splitsS: Splits,
  cycleS: number,
): Splits | undefined => {
  let spareS = roundToMs(cycleS - measureCycleS(structure, splitsS));
  if (spareS < 0) return undefined;
  const filled = [...splitsS];
  const weights = structure.barriers.map((rings) => measureBarrierS(rings, splitsOf(structure)));
  structure.barriers.forEach((rings, b) => {
    const isLast = b === weights.length - 1;
    const addedS = isLast
      ? spareS
      : Math.floor((spareS * (weights[b] ?? 0)) / sumOf(weights.slice(b)));
    spareS -= addedS;
    for (const ring of rings) {
      const k = findMainPhase(structure, ring);
      filled[k] = roundToMs(
        (splitsS[k] ?? 0) + measureBarrierS(rings, splitsS) + addedS - measureRingS(ring, splitsS),
      );
    }
  });
  return filled;
};

/** Returns how far the phase changes of each ring lie from those of the other rings, up to a limit. */
export const measureStaggersS = ({ barriers }: Rings, splitsS: Splits, limitS: number): number[] =>
  barriers.flatMap((rings) => {
    const changesS = rings.map((ring) =>
      ring.slice(1).map((_, k) => measureRingS(ring.slice(0, k + 1), splitsS)),
    );
    return changesS.flatMap((own, r) =>
      changesS
        .slice(r + 1)
        .flat()
        .flatMap((otherS) =>
          own.map((ownS) => Math.max(-limitS, Math.min(limitS, roundToMs(ownS - otherS)))),
        ),
    );
  });
