/**
 * Gives both sides of a comparison the same pedestrians. SUMO's NEMA controller keeps only its own
 * `minDur`, which includes the crossings on recall. Nobody calls the other crossings that the
 * program states, so Greenwave does not hold a green for them either. `greenwave import` still does,
 * because its file may control a street with pedestrians.
 */
import type { Warning } from '../../../runtime/import/imported-district.ts';
import type { SumoProgram } from './signal-programs.ts';

/** Removes the stated times that SUMO's controller ignores. A pedestrian-only phase keeps its own. */
export const withoutUncalledCrossings = (program: SumoProgram): SumoProgram => {
  if (program.type !== 'NEMA' || !program.stated) return program;
  const { minGreensS: _, crossings = [], ...stated } = program.stated;
  const exclusive = crossings.filter(({ phases }) =>
    phases.every((k) => !program.phases[k]?.state.includes('G')),
  );
  return {
    ...program,
    stated: { ...stated, ...(exclusive.length > 0 && { crossings: exclusive }) },
  };
};

/** Returns one warning for all programs whose crossings need more time than they get. */
export const warnAboutUncalledCrossings = (programs: readonly SumoProgram[]): Warning[] => {
  const hasUncalled = programs.some(
    ({ type, phases, stated }) =>
      type === 'NEMA' &&
      stated?.crossings?.some((one) =>
        one.phases.some((k) => (phases[k]?.minS ?? 0) < one.neededS),
      ),
  );
  const message =
    'have crossings that nobody calls in this scenario; as in SUMO, no green is held for them';
  return hasUncalled ? [{ place: 'NEMA programs', message }] : [];
};
