/**
 * Derives the names along a corridor from intersection names such as "Rural Road / Broadway". The
 * street that neighbours share names the corridor, and the cross street names the intersection.
 */

import type { Corridor } from '../../../simulation/time-space/corridor.ts';
import type { Streets } from '../district-view.ts';

const listStreets = ({ stops }: Corridor, { names = {} }: Streets): string[][] =>
  stops.map(({ intersection: { id } }) =>
    Object.hasOwn(names, id) ? (names[id]?.split(/ [/&] /) ?? []) : [],
  );

/** Returns each intersection's id followed by its cross streets, keyed by id. */
export const nameStops = (corridor: Corridor, streets: Streets): Map<string, string> => {
  const all = listStreets(corridor, streets);
  return new Map(
    corridor.stops.map(({ intersection: { id } }, k) => {
      const own = all[k] ?? [];
      const cross = own.filter(
        (name) => !all[k - 1]?.includes(name) && !all[k + 1]?.includes(name),
      );
      return [id, `${id} ${(cross.length > 0 ? cross : own).join(' / ')}`.trimEnd()];
    }),
  );
};

/** Returns the street that most intersections are named after, if at least two are. */
export const findMainStreet = (corridor: Corridor, streets: Streets): string | undefined => {
  const counts = new Map<string, number>();
  for (const name of listStreets(corridor, streets).flat())
    counts.set(name, (counts.get(name) ?? 0) + 1);
  const [name, count = 0] = [...counts].sort((a, b) => b[1] - a[1])[0] ?? [];
  return count > 1 ? name : undefined;
};
