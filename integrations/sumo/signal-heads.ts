/**
 * Maps signal groups to SUMO traffic lights: the signal group of each link index, and the state
 * character for each lamp state (https://sumo.dlr.de/docs/Simulation/Traffic_Lights.html).
 *
 * The running simulation reports the controlled links of each traffic light. Every movement of the
 * district is validated against them, because a district from another network would switch the
 * wrong signals.
 */

import type { Lamp, Lamps } from '../../protocol/cabinet/lamp.ts';
import type { Group, Intersection } from '../../protocol/district/district.ts';
import { SumoError } from './error.ts';
import type { SumoNetwork } from './sumo-network.ts';
import type { ControlledLink } from './traci/value-types.ts';

/** The signal head for one link index of a traffic light. */
export interface Head {
  readonly group: string;
  readonly kind: Group['kind'];
  /** True if a turn on red after a stop is allowed (state `s` in the network's programs). */
  readonly mayTurn: boolean;
  /** True if the movement has priority while the traffic light is off. */
  readonly hasPriority: boolean;
}

/** An intersection and its traffic light in SUMO. */
export interface MatchedLight {
  readonly intersection: string;
  readonly light: string;
  /** Signal heads by link index. An entry is undefined if the link belongs to no signal group. */
  readonly heads: readonly (Head | undefined)[];
}

export type LightsSeen = ReadonlyMap<string, readonly (readonly ControlledLink[])[]>;

interface Place {
  readonly light: string;
  readonly link: number;
}

const MISTAKES_SHOWN_MAX = 10;

/** Finds each intersection's traffic light. Throws one `SumoError` that lists all mismatches. */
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
    // A program's state string may contain unused link indices.
    const program = network.programs?.findLast((one) => one.light === light);
    const letters = program?.phases[0]?.state.length ?? 0;
    const length = Math.max(lights.get(light)?.length ?? 0, letters);
    const heads: (Head | undefined)[] = Array.from({ length }, () => undefined);
    if (movements.length === 0) {
      mistakes.push(`${intersection} has no movements; create the district with greenwave import`);
    }
    for (const { group, link, from, to, stopThenTurn } of movements) {
      const place = places.get(`${from} ${to}`);
      if (place?.light !== light || place.link !== link) {
        const truth = place
          ? `link ${place.link} of ${place.light}`
          : 'not controlled by any traffic light';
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

/** Maps each pair of incoming and outgoing lanes to its traffic light and link index. */
const placesOf = (lights: LightsSeen): Map<string, Place> => {
  const places = new Map<string, Place>();
  for (const [light, links] of lights) {
    links.forEach((movements, link) => {
      for (const { from, to } of movements) places.set(`${from} ${to}`, { light, link });
    });
  }
  return places;
};

/**
 * Returns the lane pairs of the connections that have priority while their traffic light is off.
 */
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
  return `the district does not match the network; import it again:${shown.join('')}${more > 0 ? `\n  and ${more} more` : ''}`;
};

/** Returns the SUMO state string for these lamp states, with one character per link. */
export const stateOf = (heads: MatchedLight['heads'], lamps: Lamps): string =>
  heads.map((head) => (head ? letterOf(lamps[head.group] ?? 'red', head) : 'r')).join('');

/**
 * Returns the SUMO state character for a lamp state. Pedestrian amber is clearance time and maps to
 * red, because SUMO lets persons start crossing on yellow. On flashing red, vehicles proceed after
 * a stop, as at a stop sign (MUTCD 4D).
 *
 * On flashing amber or a dark signal, the priority rules apply, as in SUMO's `off` program: `O` for
 * movements with priority and `o` for those that yield. With `O` on all links no vehicle would
 * yield, and with `o` on all links the vehicles would deadlock.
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
