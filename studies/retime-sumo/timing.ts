/**
 * The variables of a retiming: the phase durations and the offset of each traffic light. Every
 * operation here changes only adjustable phases, and never takes one below its minimum.
 */
import { modToMs } from '../../formats/sumo/import/program-greens.ts';
import type { SumoProgram } from '../../formats/sumo/programs/signal-programs.ts';
import { roundToMs, sumOf } from '../../protocol/arithmetic.ts';

export interface LightTiming {
  readonly durationsS: readonly number[];
  /** The simulation time, modulo the cycle, at which the first phase starts. */
  readonly offsetS: number;
}

/** The timing of all traffic lights of a scenario, in the order of the list of lights. */
export type Timing = readonly LightTiming[];

export interface PhaseLimits {
  /** The indices of the phases whose duration may change. Empty if the program is kept. */
  readonly adjustable: readonly number[];
  /** The shortest duration of each phase. The sum is a whole number of seconds. */
  readonly minimumsS: readonly number[];
}

export interface CycleRange {
  readonly minS: number;
  readonly maxS: number;
}

export const cycleOf = ({ durationsS }: Pick<LightTiming, 'durationsS'>): number =>
  roundToMs(sumOf(durationsS));

export const minCycleOf = ({ minimumsS }: PhaseLimits): number => roundToMs(sumOf(minimumsS));

export const timingOf = ({ phases, offsetS }: SumoProgram): LightTiming => {
  const durationsS = phases.map(({ durationS }) => durationS);
  return { durationsS, offsetS: modToMs(offsetS, cycleOf({ durationsS }) || 1) };
};

export const isSameTiming = (a: LightTiming, b: LightTiming): boolean =>
  a.offsetS === b.offsetS && a.durationsS.every((durationS, k) => durationS === b.durationsS[k]);

/** Returns a program as a fixed-time program with another timing. */
export const applyTiming = (program: SumoProgram, timing: LightTiming): SumoProgram => ({
  light: program.light,
  id: program.id,
  type: 'static',
  offsetS: timing.offsetS,
  ...(program.stated && { stated: program.stated }),
  phases: program.phases.map(({ state, name, minS, maxS, crossings }, k) => {
    const durationS = timing.durationsS[k] ?? 0;
    return {
      durationS,
      state,
      ...(crossings && { crossings }),
      ...(name !== undefined && { name }),
      ...(minS !== undefined && { minS }),
      ...(maxS !== undefined && { maxS: Math.max(maxS, durationS) }),
    };
  }),
});

export const shiftOffset = (timing: LightTiming, byS: number): LightTiming => ({
  ...timing,
  offsetS: modToMs(timing.offsetS + byS, cycleOf(timing)),
});

/**
 * Moves up to `byS` of green from one adjustable phase to another. Returns undefined if the first
 * is at its minimum.
 */
export const moveGreen = (
  { minimumsS }: PhaseLimits,
  { durationsS, offsetS }: LightTiming,
  { from, to, byS }: { readonly from: number; readonly to: number; readonly byS: number },
): LightTiming | undefined => {
  const movedS = Math.min(byS, Math.floor((durationsS[from] ?? 0) - (minimumsS[from] ?? 0)));
  if (movedS <= 0) return undefined;
  const changeOf = (k: number) => (k === to ? movedS : k === from ? -movedS : 0);
  return { offsetS, durationsS: durationsS.map((s, k) => roundToMs(s + changeOf(k))) };
};

/**
 * Scales the greens to another cycle, or to the shortest cycle if that is longer. Seconds are
 * apportioned by the Sainte-Laguë method, so that the greens keep their proportions.
 */
export const scaleToCycle = (
  limits: PhaseLimits,
  timing: LightTiming,
  cycleS: number,
): LightTiming => {
  const durationsS = [...limits.minimumsS];
  const claimOf = (k: number) => (timing.durationsS[k] ?? 0) / ((durationsS[k] ?? 0) + 0.5);
  for (let spareS = cycleS - minCycleOf(limits); spareS >= 1; spareS -= 1) {
    const phase = limits.adjustable.reduce((a, b) => (claimOf(b) > claimOf(a) ? b : a));
    durationsS[phase] = roundToMs((durationsS[phase] ?? 0) + 1);
  }
  const scaledS = cycleOf({ durationsS });
  const offsetS = Math.round((timing.offsetS * scaledS) / cycleOf(timing));
  return { durationsS, offsetS: modToMs(offsetS, scaledS) };
};
