/**
 * Maps signal groups to SUMO’s traffic lights: which index of a light’s state belongs to which
 * group, and which letter stands for each lamp
 * (https://sumo.dlr.de/docs/Simulation/Traffic_Lights.html).
 *
 * The running simulation lists what its lights control. Each movement of the district is checked
 * against that list, because a district of another network would light the wrong lamps.
 */

import type { Lamp, Lamps } from '../../protocol/cabinet/lamp.ts';
import type { Group, Intersection } from '../../protocol/district/district.ts';
import { SumoError } from './error.ts';
import type { SumoNetwork } from './sumo-network.ts';
import type { ControlledLink } from './traci/value-types.ts';

/** One index of a light’s state. */
export interface Head {
  readonly group: string;
  readonly kind: Group['kind'];
  /** SUMO’s `s` in the network's own programs: a turn on red after a stop is allowed. */
  readonly mayTurn: boolean;
  /** Whether the movement has priority by the signs while the light is off. */
  readonly hasPriority: boolean;
}

/** An intersection and its light in SUMO. */
export interface MatchedLight {
  readonly intersection: string;
  readonly light: string;
  /** By index; undefined where the index belongs to no group. */
  readonly heads: readonly (Head | undefined)[];
}

export type LightsSeen = ReadonlyMap<string, readonly (readonly ControlledLink[])[]>;

interface Place {
  readonly light: string;
  readonly link: number;
}

const MISTAKES_SHOWN_MAX = 10;

/** Finds each intersection’s light. Throws one `SumoError` that lists all mismatches. */
export const matchLights = (
  intersections: readonly Intersection[],
  lights: LightsSeen,
  network: Pick<SumoNetwork, 'edges' | 'connections'> & Partial<Pick<SumoNetwork, 'programs'>>,
): MatchedLight[] => {
  const places = placesOf(lights);
  const priority = withPriority(network);
  const mistakes: string[] = [];
  const matched = intersections.map(({ id: intersection, groups }): MatchedLight => {
    const movements = groups.flatMap((group) =>
      (group.movements ?? []).map((movement) => ({ group, ...movement })),
    );
    const found = movements.map(({ from, to }) => places.get(`${from} ${to}`)?.light);
    const light = found.find((one) => one !== undefined) ?? '';
    // Programs may have letters for signals that control nothing.
    const program = network.programs?.findLast((one) => one.light === light);
    const letters = program?.phases[0]?.state.length ?? 0;
    const length = Math.max(lights.get(light)?.length ?? 0, letters);
    const heads: (Head | undefined)[] = Array.from({ length }, () => undefined);
    if (movements.length === 0) {
      mistakes.push(`${intersection} has no movements; make the district with greenwave import`);
    }
    for (const { group, link, from, to, stopThenTurn } of movements) {
      const place = places.get(`${from} ${to}`);
      if (place?.light !== light || place.link !== link) {
        const truth = place ? `link ${place.link} of ${place.light}` : 'no light’s';
        mistakes.push(`${intersection} ${group.id}: link ${link}, ${from} → ${to}, is ${truth}`);
      }
      const known = heads[link];
      heads[link] = {
        group: group.id,
        kind: group.kind,
        mayTurn: (known?.mayTurn ?? true) && stopThenTurn === true,
        hasPriority: (known?.hasPriority ?? true) && priority.has(`${from} ${to}`),
      };
    }
    return { intersection, light, heads };
  });
  if (mistakes.length > 0) throw new SumoError(misfit(mistakes));
  return matched;
};

/** The light and link that control each movement, by its lanes. */
const placesOf = (lights: LightsSeen): Map<string, Place> => {
  const places = new Map<string, Place>();
  for (const [light, links] of lights) {
    links.forEach((movements, link) => {
      for (const { from, to } of movements) places.set(`${from} ${to}`, { light, link });
    });
  }
  return places;
};

/** The movements that have priority by the signs, by their lanes. */
const withPriority = ({
  edges,
  connections,
}: Pick<SumoNetwork, 'edges' | 'connections'>): Set<string> => {
  const laneOf = (edge: string, lane: number) =>
    edges.get(edge)?.lanes[lane]?.id ?? `${edge}_${lane}`;
  return new Set(
    connections
      .filter(({ hasPriority }) => hasPriority)
      .map(({ from, fromLane, to, toLane }) => `${laneOf(from, fromLane)} ${laneOf(to, toLane)}`),
  );
};

const misfit = (mistakes: readonly string[]): string => {
  const more = mistakes.length - MISTAKES_SHOWN_MAX;
  const shown = mistakes.slice(0, MISTAKES_SHOWN_MAX).map((mistake) => `\n  ${mistake}`);
  return `the district does not fit the network; import it again:${shown.join('')}${more > 0 ? `\n  and ${more} more` : ''}`;
};

/** The state of a light that shows these lamps: one letter for each of its links. */
export const stateOf = (heads: MatchedLight['heads'], lamps: Lamps): string =>
  heads.map((head) => (head ? letterOf(lamps[head.group] ?? 'red', head) : 'r')).join('');

/**
 * Pedestrians get no yellow, which is their clearance here, because SUMO lets them start on it. On
 * flashing red vehicles go after a stop, as at a stop sign (MUTCD 4D).
 *
 * Where a light flashes amber or is dark, the signs hold, as in SUMO’s own program `off`: `O` for
 * movements with priority and `o` for those that yield. With `O` for all, every vehicle would drive
 * on; with `o` for all, each would wait for the others.
 */
const letterOf = (lamp: Lamp, { kind, mayTurn, hasPriority }: Head): string => {
  const isPedestrian = kind === 'pedestrian';
  switch (lamp) {
    case 'green':
      return 'G';
    case 'greenPermissive':
      return 'g';
    case 'amber':
      return isPedestrian ? 'r' : 'y';
    case 'redAmber':
      return isPedestrian ? 'r' : 'u';
    case 'red':
      return mayTurn ? 's' : 'r';
    case 'flashingRed':
      return isPedestrian ? 'r' : 's';
    case 'flashingAmber':
    case 'dark':
      return hasPriority ? 'O' : 'o';
  }
};
