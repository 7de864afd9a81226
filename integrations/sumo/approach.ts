/**
 * Finds the approach lanes of each intersection and traces each one upstream as far as the sensor
 * range. Vehicle detectors are placed along these paths.
 */

import { SENSED_M_MAX } from '../../protocol/cabinet/sensor-readings.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { insideLengths } from './junction-insides.ts';
import type { SumoConnection, SumoLane, SumoNetwork } from './sumo-network.ts';

/** One lane of the path that leads to a stop line. */
export interface Stretch {
  readonly lane: SumoLane;
  /** Distance from the downstream end of this lane to the stop line. */
  readonly endM: number;
  /** True if several connections lead into this lane. */
  readonly isJoined: boolean;
}

/** A lane that ends at a stop line. */
export interface ApproachLane {
  readonly intersection: string;
  readonly id: string;
  /** Id of the SUMO edge that contains the lane. */
  readonly street: string;
  readonly groups: readonly string[];
  readonly speedMps: number;
  /** The path from the stop line upstream. The first segment is the approach lane itself. */
  readonly stretches: readonly Stretch[];
  /** Length of the traced upstream path, at most `SENSED_M_MAX`. */
  readonly reachM: number;
}

/** Returns all approach lanes except pedestrian lanes, ordered by intersection and signal group. */
export const approachLanes = (
  intersections: readonly Intersection[],
  network: SumoNetwork,
): ApproachLane[] => {
  const upstream = upstreamOf(network);
  const lanes = new Map<string, { lane: SumoLane; street: string }>();
  for (const [street, edge] of network.edges) {
    if (edge.use === 'normal') for (const lane of edge.lanes) lanes.set(lane.id, { lane, street });
  }
  return intersections.flatMap(({ id, groups }) => {
    const served = new Map<string, Set<string>>();
    for (const group of groups) {
      for (const { from } of group.movements ?? []) {
        served.set(from, (served.get(from) ?? new Set()).add(group.id));
      }
    }
    return [...served].flatMap(([from, users]) => {
      const { lane, street } = lanes.get(from) ?? {};
      if (!lane || !street || lane.kind === 'pedestrian') return [];
      const stretches = upstream(lane);
      const last = stretches.at(-1);
      const reachM = Math.min(SENSED_M_MAX, (last?.endM ?? 0) + (last?.lane.lengthM ?? 0));
      return [
        {
          intersection: id,
          id: from,
          street,
          groups: [...users],
          speedMps: lane.speedMps,
          stretches,
          reachM,
        },
      ];
    });
  });
};

/**
 * Returns a function that traces a lane upstream, preferring straight connections. The trace ends
 * at another stop line, or at a merge where only one of several branches could be monitored.
 */
const upstreamOf = (network: SumoNetwork): ((lane: SumoLane) => Stretch[]) => {
  const { edges, connections } = network;
  const insideM = insideLengths(network);
  const into = new Map<string, SumoConnection[]>();
  for (const connection of connections) {
    const lane = edges.get(connection.to)?.lanes[connection.toLane]?.id;
    if (lane === undefined || edges.get(connection.from)?.use !== 'normal') continue;
    into.set(lane, [...(into.get(lane) ?? []), connection]);
  }
  return (lane) => {
    const stretches: Stretch[] = [];
    let next: Omit<Stretch, 'isJoined'> | undefined = { lane, endM: 0 };
    while (next) {
      const ways: SumoConnection[] = into.get(next.lane.id) ?? [];
      stretches.push({ ...next, isJoined: ways.length > 1 });
      const startM: number = next.endM + next.lane.lengthM;
      const before = only(ways);
      const isOpen = before && before.signal === undefined && startM < SENSED_M_MAX;
      const from: SumoLane | undefined = isOpen
        ? edges.get(before.from)?.lanes[before.fromLane]
        : undefined;
      const isNew = from && stretches.every((one) => one.lane.id !== from.id);
      next = isOpen && isNew ? { lane: from, endM: startM + insideM(before) } : undefined;
    }
    return stretches;
  };
};

const only = (connections: readonly SumoConnection[]): SumoConnection | undefined => {
  const straight = connections.filter(({ direction }) => direction === 's');
  const likely = straight.length > 0 ? straight : connections;
  return likely.length === 1 ? likely[0] : undefined;
};
