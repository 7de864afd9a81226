/** Compares a district file with the safety times that the programs of a scenario state. */
import type { Intersection } from '../../../protocol/district/district.ts';
import type { Warning } from '../../../runtime/import/imported-district.ts';
import { withCrossingMinimums } from '../crossing-minimums.ts';
import { mergePrograms } from '../signal-programs.ts';
import type { SumoNetwork } from '../sumo-network.ts';
import { findLight, type SignalIndex } from './district-match.ts';

/** Returns a warning for each stated minimum green or crossing that the file does not guarantee. */
export const findUnkeptTimes = (
  intersections: readonly Intersection[],
  { programs }: SumoNetwork,
  signals: SignalIndex,
): Warning[] => {
  const statedByLight = new Map(
    mergePrograms(programs).map((one) => [one.light, withCrossingMinimums(one).stated]),
  );
  return intersections.flatMap((intersection) => {
    const { minGreensS = [], uncovered = [] } =
      statedByLight.get(findLight(intersection, signals) ?? '') ?? {};
    const greens = intersection.groups.flatMap(({ id, minGreenS, movements = [] }) => {
      const statedS = Math.max(0, ...movements.map(({ link = -1 }) => minGreensS[link] ?? 0));
      return minGreenS < statedS
        ? `${id} has a minimum green of ${minGreenS} s, but the scenario's safety times need ${statedS} s; raise minGreenS`
        : [];
    });
    const crossings = (intersection.control === 'fixed' ? [] : uncovered).map(
      ({ id, neededS }) =>
        `only its program guarantees the ${neededS} s of crossing ${id}; set "control" to "fixed"`,
    );
    return [...crossings, ...greens].map((message) => ({ place: intersection.id, message }));
  });
};
