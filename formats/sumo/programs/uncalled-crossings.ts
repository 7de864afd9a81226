/**
 * Gives both sides of a comparison the same pedestrian times. Nobody calls a stated crossing that
 * has no pedestrians, so Greenwave holds no green for one that is on call. In a NEMA program, that
 * applies to all of them, because SUMO keeps only its own `minDur`, which includes those on recall.
 * `greenwave import` serves them all, because its file may control a street with pedestrians.
 */
import type { Warning } from '../../import/imported-district.ts';
import { findParallelLinks, isCovered } from './crossing-minimums.ts';
import type { SumoProgram } from './signal-programs.ts';
import type { StatedCrossing } from './stated-times.ts';
import { listUsedCrossings } from './used-crossings.ts';

const isBesideTraffic = (program: SumoProgram, { phases }: StatedCrossing): boolean =>
  phases.some((k) => program.phases[k]?.state.includes('G'));

/** Lists the crossings on call, except those of a pedestrian-only phase, which the program times. */
export const listOnCallCrossings = (program: SumoProgram): StatedCrossing[] =>
  (program.stated?.crossings ?? []).filter(
    (one) =>
      one.isOnCall && isBesideTraffic(program, one) && findParallelLinks(program, one).length > 0,
  );

export const withoutOnCallCrossings = (program: SumoProgram): SumoProgram => {
  const onCall = listOnCallCrossings(program);
  if (onCall.length === 0) return program;
  const { crossings = [], ...stated } = program.stated ?? {};
  const others = crossings.filter((one) => !onCall.includes(one));
  return { ...program, stated: { ...stated, ...(others.length > 0 && { crossings: others }) } };
};

/** Puts the crossings on recall, except one on call that is longer than the parallel green. */
export const withRecalledCrossings = (program: SumoProgram): SumoProgram => {
  const tooLong = listOnCallCrossings(program).filter((one) => !isCovered(program, one));
  const crossings = program.stated?.crossings?.map((crossing) => {
    const { isOnCall: _, ...recalled } = crossing;
    return tooLong.includes(crossing) ? crossing : recalled;
  });
  return crossings ? { ...program, stated: { ...program.stated, crossings } } : program;
};

/** Keeps the crossings whose time every cycle of a retiming must have. */
export const withCyclicCrossings = (program: SumoProgram): SumoProgram =>
  withoutOnCallCrossings(withRecalledCrossings(program));

/** Removes the stated times that SUMO's controller ignores. A pedestrian-only phase keeps its own. */
export const withoutUncalledCrossings = (program: SumoProgram): SumoProgram => {
  if (program.type !== 'NEMA' || !program.stated) return withoutOnCallCrossings(program);
  const { minGreensS: _, crossings = [], ...stated } = program.stated;
  const exclusive = crossings.filter((one) => !isBesideTraffic(program, one));
  return {
    ...program,
    stated: { ...stated, ...(exclusive.length > 0 && { crossings: exclusive }) },
  };
};

/** Returns the program that a study imports, in which each crossing with pedestrians has a button. */
export const withStudyCrossings = (program: SumoProgram): SumoProgram => {
  const used = listUsedCrossings(program).map((one) => ({ ...one, isOnCall: true as const }));
  const rest = withoutUncalledCrossings(program);
  const crossings = [...(rest.stated?.crossings ?? []), ...used];
  return used.length > 0 ? { ...rest, stated: { ...rest.stated, crossings } } : rest;
};

/** Returns one warning for all programs whose crossings need more time than they get. */
export const warnAboutUncalledCrossings = (programs: readonly SumoProgram[]): Warning[] => {
  const hasUncalled = programs.some((program) => {
    const { type, phases, stated } = program;
    if (type !== 'NEMA') return listOnCallCrossings(program).some((one) => !one.pedestriansPerHour);
    return stated?.crossings?.some(
      (one) =>
        !one.pedestriansPerHour && one.phases.some((k) => (phases[k]?.minS ?? 0) < one.neededS),
    );
  });
  const message = 'have crossings that nobody calls in this scenario; no green is held for them';
  return hasUncalled ? [{ place: 'signal programs', message }] : [];
};
