/**
 * Finds the approach lanes of each intersection and traces each one upstream as far as the sensor
 * range. Vehicle detectors are placed along these paths.
 */

import { SENSOR_RANGE_M } from '../../protocol/cabinet/sensor-readings.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { createInternalLengthLookup } from './internal-lanes.ts';
import type { SumoConnection, SumoLane, SumoNetwork } from './sumo-network.ts';

/** One lane of the path that leads to a stop line. */
export interface ApproachSegment {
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
  readonly stretches: readonly ApproachSegment[];
  /** Length of the traced upstream path, at most the sensor range. */
  readonly reachM: number;
}

/** Returns all approach lanes except pedestrian lanes, ordered by intersection and signal group. */
export const findApproachLanes = (
  intersections: readonly Intersection[],
  network: SumoNetwork,
  rangeM: number = SENSOR_RANGE_M,
): ApproachLane[] => {
  const traceUpstream = createUpstreamTracer(network);
  const lanes = new Map<string, { lane: SumoLane; street: string }>();
  for (const [street, edge] of network.edges) {
    if (edge.use === 'normal') for (const lane of edge.lanes) lanes.set(lane.id, { lane, street });
  }
  return intersections.flatMap(({ id, groups }) => {
    const groupsByLane = new Map<string, Set<string>>();
    for (const group of groups) {
      for (const { from } of group.movements ?? []) {
        groupsByLane.set(from, (groupsByLane.get(from) ?? new Set()).add(group.id));
      }
    }
    return [...groupsByLane].flatMap(([from, groupIds]) => {
      const { lane, street } = lanes.get(from) ?? {};
      if (!lane || !street || lane.kind === 'pedestrian') return [];
      const segments = traceUpstream(lane);
      const last = segments.at(-1);
      const reachM = Math.min(rangeM, (last?.endM ?? 0) + (last?.lane.lengthM ?? 0));
      return [
        {
          intersection: id,
          id: from,
          street,
          groups: [...groupIds],
          speedMps: lane.speedMps,
          stretches: segments,
          reachM,
        },
      ];
    });
  });
};

/**
 * Returns a function that traces a lane upstream, preferring straight connections. The trace ends
 * at the previous stop line or at a merge, because it could follow only one of the merging lanes.
 */
const createUpstreamTracer = (network: SumoNetwork): ((lane: SumoLane) => ApproachSegment[]) => {
  const { edges, connections } = network;
  const internalLengthM = createInternalLengthLookup(network);
  const incomingByLane = new Map<string, SumoConnection[]>();
  for (const connection of connections) {
    const lane = edges.get(connection.to)?.lanes[connection.toLane]?.id;
    if (lane === undefined || edges.get(connection.from)?.use !== 'normal') continue;
    incomingByLane.set(lane, [...(incomingByLane.get(lane) ?? []), connection]);
  }
  return (lane) => {
    const segments: ApproachSegment[] = [];
    let next: Omit<ApproachSegment, 'isJoined'> | undefined = { lane, endM: 0 };
    while (next) {
      const incoming: SumoConnection[] = incomingByLane.get(next.lane.id) ?? [];
      segments.push({ ...next, isJoined: incoming.length > 1 });
      const startM: number = next.endM + next.lane.lengthM;
      const predecessor = findMainConnection(incoming);
      const canContinue =
        predecessor && predecessor.signal === undefined && startM < SENSOR_RANGE_M;
      const from: SumoLane | undefined = canContinue
        ? edges.get(predecessor.from)?.lanes[predecessor.fromLane]
        : undefined;
      const isNew = from && segments.every((one) => one.lane.id !== from.id);
      next =
        canContinue && isNew
          ? { lane: from, endM: startM + internalLengthM(predecessor) }
          : undefined;
    }
    return segments;
  };
};

const findMainConnection = (connections: readonly SumoConnection[]): SumoConnection | undefined => {
  const straight = connections.filter(({ direction }) => direction === 's');
  const candidates = straight.length > 0 ? straight : connections;
  return candidates.length === 1 ? candidates[0] : undefined;
};
