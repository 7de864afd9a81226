/** Relates the phases of a controller by ring, barrier and time. File formats use it for their own phases. */

import { mod, remainderOf, roundToMs } from '../../../../protocol/arithmetic.ts';
import type { Phase } from './search-input.ts';

type Placed = Pick<Phase, 'barrier' | 'ring' | 'position'>;

export const wrapToCycle = (seconds: number, cycleS: number): number =>
  remainderOf(roundToMs(mod(seconds, cycleS)), cycleS);

/** Returns the change interval of a phase or signal group: its amber and red clearance. */
export const changeOf = (timing: Pick<Phase, 'amberS' | 'redClearanceS'>): number =>
  timing.amberS + timing.redClearanceS;

export const selectPhases = <P extends Pick<Phase, 'number'>>(
  phases: readonly P[],
  numbers: readonly number[],
): P[] => phases.filter(({ number }) => numbers.includes(number));

/** Groups phases by barrier and then by ring. The phases of each ring are sorted by position. */
export const groupByBarrier = <P extends Placed>(phases: readonly P[]): P[][][] => {
  const sides = new Map<number, Map<number, P[]>>();
  for (const phase of phases.toSorted((a, b) => a.position - b.position)) {
    const rings = sides.get(phase.barrier) ?? new Map<number, P[]>();
    rings.getOrInsert(phase.ring, []).push(phase);
    sides.set(phase.barrier, rings);
  }
  return [...sides.values()].map((rings) => [...rings.values()]);
};

/** Returns every combination of one phase from each ring on the same side of the barrier. */
export const combinePhases = <P extends Placed>(phases: readonly P[]): P[][] =>
  groupByBarrier(phases).flatMap((rings) =>
    rings.reduce<P[][]>(
      (chosen, ring) => chosen.flatMap((some) => ring.map((phase) => [...some, phase])),
      [[]],
    ),
  );

/** Files round the times of each phase separately. */
export const ROUNDING_S = 0.25;

/** True if one of the phases in `own` runs when `phase` ends, so that their green continues. */
export const isContinued = (phase: Phase, own: readonly Phase[], cycleS: number): boolean =>
  own.some((next) =>
    next === phase
      ? Math.abs(phase.splitS - cycleS) < ROUNDING_S
      : wrapToCycle(phase.startS + phase.splitS + ROUNDING_S - next.startS, cycleS) < next.splitS,
  );

/** True if the crossing of a phase runs in every cycle. */
export const recallsCrossing = ({ recall }: Phase): boolean =>
  recall === 'pedestrian' || recall === 'rest-in-walk';
