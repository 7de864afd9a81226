/**
 * Checks a district file that names SUMO's lanes against the network before a run. A district from
 * another network would switch the wrong signals, and a link without a signal group would stay red.
 */

import {
  type Movement,
  movementsOf,
  type SignalIndex,
} from '../../formats/sumo/match/signal-links.ts';
import type { Problem } from '../../protocol/assert.ts';
import type { Intersection } from '../../protocol/district/district.ts';

const formatMovement = ({ from, to }: Movement): string => `${from} → ${to}`;

/**
 * Returns every difference between the intersections of a file and the network. `imported` has the
 * network's own intersections, by traffic light. `compareStreets` checks those that name streets.
 */
export const findMismatches = (
  intersections: readonly Intersection[],
  signals: SignalIndex,
  imported: ReadonlyMap<string | undefined, Intersection>,
): Problem[] => {
  const lights = intersections.map(signals.findLight);
  return intersections.flatMap((intersection, k): Problem[] => {
    if (signals.namesStreets(intersection)) return [];
    const [light, path] = [lights[k], ['intersections', k]];
    if (light === undefined) {
      const message =
        movementsOf(intersection).length === 0
          ? `${intersection.id} has no movements, which connect signal groups to SUMO's lanes`
          : `no traffic light of the network controls the movements of ${intersection.id}`;
      return [{ path, message }];
    }
    const first = intersections[lights.indexOf(light)];
    if (first && first !== intersection) {
      return [{ path, message: `${first.id} already controls the traffic light ${light}` }];
    }
    const links = new Set(movementsOf(intersection).map(({ link }) => link));
    const expected = imported.get(light);
    const missing = (expected ? movementsOf(expected) : []).filter(({ link }) => !links.has(link));
    return [
      ...findWrongMovements(intersection, light, signals).map((problem) => ({
        ...problem,
        path: [...path, ...problem.path],
      })),
      ...missing.map((movement) => ({
        path: [...path, 'groups'],
        message: `no signal group controls link ${movement.link} (${formatMovement(movement)}), which would stay red`,
      })),
    ];
  });
};

const findWrongMovements = ({ groups }: Intersection, light: string, signals: SignalIndex) =>
  groups.flatMap(({ movements = [] }, g) =>
    movements.flatMap((movement, m): Problem[] => {
      const signal = signals.findSignals(movement).at(-1);
      if (signal?.light === light && signal.link === movement.link) return [];
      const actual = signal
        ? `is link ${signal.link} of ${signal.light}, not link ${movement.link} of ${light}`
        : 'is not controlled by any traffic light';
      const message = `${formatMovement(movement)} ${actual}`;
      return [{ path: ['groups', g, 'movements', m], message }];
    }),
  );
