/** Compares a district file with the safety times that the programs of a scenario state. */

import type { Warning } from '../../formats/import/imported-district.ts';
import { findCrossingGroup } from '../../formats/sumo/import/on-call-crossings.ts';
import type { SignalIndex } from '../../formats/sumo/match/signal-links.ts';
import type { SumoNetwork } from '../../formats/sumo/network/sumo-network.ts';
import { withCrossingMinimums } from '../../formats/sumo/programs/crossing-minimums.ts';
import { mergePrograms } from '../../formats/sumo/programs/signal-programs.ts';
import type { StatedCrossing } from '../../formats/sumo/programs/stated-times.ts';
import { listUsedCrossings } from '../../formats/sumo/programs/used-crossings.ts';
import type { Intersection } from '../../protocol/district/district.ts';

/**
 * Returns a warning for each stated minimum green or crossing that the file does not guarantee. A
 * district from Synchro has the crossings themselves, for which the stated times only stand in.
 */
export const findUnkeptTimes = (
  intersections: readonly Intersection[],
  { programs }: SumoNetwork,
  signals: SignalIndex,
): Warning[] => {
  const programByLight = new Map(mergePrograms(programs).map((one) => [one.light, one]));
  return intersections.flatMap((intersection) => {
    const program = programByLight.get(signals.findLight(intersection) ?? '');
    if (!program) return [];
    const unused = listUsedCrossings(program)
      .filter((crossing) => !findCrossingGroup(intersection.groups, crossing))
      .map(({ id }) => ({
        place: intersection.id,
        message: `has no signal group ${id}, so neither side has the pedestrians of that crossing; give its group that name`,
      }));
    if (signals.namesStreets(intersection)) return unused;
    const { minGreensS = [], uncovered = [] } = withCrossingMinimums(program).stated ?? {};
    const greens = intersection.groups.flatMap(({ id, minGreenS, movements = [] }) => {
      const statedS = Math.max(0, ...movements.map(({ link = -1 }) => minGreensS[link] ?? 0));
      return minGreenS < statedS
        ? `${id} has a minimum green of ${minGreenS} s, but the scenario's safety times need ${statedS} s; raise minGreenS`
        : [];
    });
    const isKept = (crossing: StatedCrossing) => {
      const { minGreenS = 0, amberS = 0 } = findCrossingGroup(intersection.groups, crossing) ?? {};
      return minGreenS >= crossing.walkS && amberS >= crossing.clearanceS;
    };
    const crossings = uncovered
      .filter((crossing) => !isKept(crossing))
      .map(
        ({ id, neededS }) =>
          `no signal group guarantees the ${neededS} s of crossing ${id}; import the scenario again`,
      );
    return [
      ...unused,
      ...[...crossings, ...greens].map((message) => ({ place: intersection.id, message })),
    ];
  });
};
