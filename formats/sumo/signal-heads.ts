/**
 * Maps signal groups to SUMO traffic lights: the signal group of each link index, and the state
 * character for each lamp state (https://sumo.dlr.de/docs/Simulation/Traffic_Lights.html).
 *
 * The running simulation reports the controlled links of each traffic light. Every movement of the
 * district is validated against them, because a district from another network would switch the
 * wrong signals.
 */

import type { Lamp, Lamps } from '../../protocol/cabinet/lamp.ts';
import type { Group } from '../../protocol/district/district.ts';
import { formatLines } from '../../protocol/list-text.ts';
import { SumoError } from './io/error.ts';
import type { SumoNetwork } from './network/sumo-network.ts';
import type { PlacedIntersection } from './placed-intersection.ts';
import type { ControlledLink } from './traci/value-types.ts';

/** The signal head for one link index of a traffic light. */
export interface SignalHead {
  readonly group: string;
  readonly kind: Group['kind'];
  /** True if a turn on red after a stop is allowed (state `s` in the network's programs). */
  readonly mayTurn: boolean;
  /** True if the movement has priority while the traffic light is off. */
  readonly hasPriority: boolean;
}

/** An intersection and its traffic light in SUMO. */
export interface MatchedLight extends Pick<PlacedIntersection, 'completeState' | 'laneNames'> {
  readonly intersection: string;
  readonly light: string;
  /** Signal heads by link index. An entry is undefined if the link belongs to no signal group. */
  readonly heads: readonly (SignalHead | undefined)[];
}

export type ControlledLinksByLight = ReadonlyMap<string, readonly (readonly ControlledLink[])[]>;

interface LinkRef {
  readonly light: string;
  readonly link: number;
}

const MISMATCHES_SHOWN_MAX = 10;

/** Finds each intersection's traffic light. Throws one `SumoError` that lists all mismatches. */
export const matchLights = (
  intersections: readonly PlacedIntersection[],
  lights: ControlledLinksByLight,
  network: Pick<SumoNetwork, 'edges' | 'connections'> & Partial<Pick<SumoNetwork, 'programs'>>,
): MatchedLight[] => {
  const linksByLanes = indexLinks(lights);
  const priority = findPriorityMovements(network);
  const mismatches: string[] = [];
  const matched = intersections.map(
    ({ id: intersection, groups, completeState, laneNames }): MatchedLight => {
      const movements = groups.flatMap((group) =>
        (group.movements ?? []).map((movement) => ({ group, ...movement })),
      );
      const found = movements.map(({ from, to }) => linksByLanes.get(`${from} ${to}`)?.light);
      const light = found.find((one) => one !== undefined) ?? '';
      // A program's state string may contain unused link indices.
      const program = network.programs?.findLast((one) => one.light === light);
      const stateLength = program?.phases[0]?.state.length ?? 0;
      const length = Math.max(lights.get(light)?.length ?? 0, stateLength);
      const heads: (SignalHead | undefined)[] = Array.from({ length }, () => undefined);
      if (movements.length === 0) {
        mismatches.push(
          `${intersection} has no movements; create the district with greenwave import`,
        );
      }
      for (const { group, link, from, to, stopThenTurn } of movements) {
        const linkRef = linksByLanes.get(`${from} ${to}`);
        if (linkRef?.light !== light || linkRef.link !== link) {
          const actual = linkRef
            ? `link ${linkRef.link} of ${linkRef.light}`
            : 'not controlled by any traffic light';
          mismatches.push(
            `${intersection} ${group.id}: link ${link}, ${from} → ${to}, is ${actual}`,
          );
        }
        const existing = heads[link];
        heads[link] = {
          group: group.id,
          kind: group.kind,
          mayTurn: (existing?.mayTurn ?? true) && stopThenTurn === true,
          hasPriority: (existing?.hasPriority ?? true) && priority.has(`${from} ${to}`),
        };
      }
      return { intersection, light, heads, completeState, laneNames };
    },
  );
  if (mismatches.length > 0) throw new SumoError(formatMismatches(mismatches));
  return matched;
};

/** Maps each pair of incoming and outgoing lanes to its traffic light and link index. */
const indexLinks = (lights: ControlledLinksByLight): Map<string, LinkRef> => {
  const linksByLanes = new Map<string, LinkRef>();
  for (const [light, links] of lights) {
    links.forEach((movements, link) => {
      for (const { from, to } of movements) linksByLanes.set(`${from} ${to}`, { light, link });
    });
  }
  return linksByLanes;
};

/**
 * Returns the lane pairs of the connections that have priority while their traffic light is off.
 */
const findPriorityMovements = ({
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

const formatMismatches = (mismatches: readonly string[]): string =>
  `the district does not match the network; import it again:${formatLines(mismatches, MISMATCHES_SHOWN_MAX)}`;

/**
 * Returns the SUMO state string for these lamp states, with one character per link. A flashing
 * green is protected only if the link was protected in the `previous` state string.
 */
export const toStateString = (heads: MatchedLight['heads'], lamps: Lamps, previous = ''): string =>
  heads
    .map((head, link) =>
      head ? toLinkState(lamps[head.group] ?? 'red', head, previous[link]) : 'r',
    )
    .join('');

/**
 * Returns the SUMO state character for a lamp state. Pedestrian amber is clearance time and maps to
 * red, because SUMO lets persons start crossing on yellow. On flashing red, vehicles proceed after
 * a stop, as at a stop sign (MUTCD 4D).
 * On flashing amber or a dark signal, the junction's priority rules apply, as in SUMO's `off`
 * program: `O` for movements with priority and `o` for those that yield. With `O` on all links no
 * vehicle would yield, and with `o` on all links the vehicles would deadlock.
 */
const toLinkState = (
  lamp: Lamp,
  { kind, mayTurn, hasPriority }: SignalHead,
  previous: string | undefined,
): string => {
  const isPedestrian = kind === 'pedestrian';
  switch (lamp) {
    case 'flashingGreen':
      return previous === 'G' ? 'G' : 'g';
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
