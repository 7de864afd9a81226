/**
 * Finds the approach lanes of each intersection and traces each one upstream as far as the sensor
 * range. Vehicle detectors are placed along these paths.
 */

import { SENSOR_RANGE_M } from '../../../protocol/cabinet/sensor-readings.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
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
  /**
   * The lanes that lead into a very short approach lane, including those inside the previous
   * junction. The first vehicle of a queue stands on one of them.
   */
  readonly feeders?: readonly Feeder[];
}

/** A lane upstream of a stop line, and the distance of its downstream end from that line. */
export type Feeder = Pick<ApproachSegment, 'lane' | 'endM'>;

/** Feeders are traced this far upstream of the place where vehicles stop. */
const FEEDER_REACH_M = 5;
const FEEDERS_MAX = 32;

/** Returns all approach lanes except pedestrian lanes, ordered by intersection and signal group. */
export const findApproachLanes = (
  intersections: readonly Intersection[],
  network: SumoNetwork,
  rangeM: number = SENSOR_RANGE_M,
): ApproachLane[] => {
  const traceUpstream = createUpstreamTracer(network);
  const traceFeeders = createFeederTracer(network);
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
          feeders: traceFeeders(lane),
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
    incomingByLane.getOrInsert(lane, []).push(connection);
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

/** Returns a function that finds the lanes just upstream of a lane, along all connections. */
const createFeederTracer = ({
  edges,
  connections,
}: SumoNetwork): ((lane: SumoLane) => Feeder[]) => {
  const predecessors = new Map<string, SumoLane[]>();
  for (const { from, fromLane, to, toLane, via, signal } of connections) {
    const lane = edges.get(from)?.lanes[fromLane];
    const next = via ?? edges.get(to)?.lanes[toLane]?.id;
    // A vehicle before another stop line waits for that signal.
    if (!lane || next === undefined || signal || edges.get(from)?.use === 'walkingarea') continue;
    predecessors.getOrInsert(next, []).push(lane);
  }
  return (approach) => {
    const reachM = (approach.stopOffsetM ?? 0) + FEEDER_REACH_M;
    const found: Feeder[] = [{ lane: approach, endM: 0 }];
    // Iterating an array also visits the elements that the loop adds.
    for (const { lane, endM } of found) {
      const startM = endM + lane.lengthM;
      if (startM >= reachM || found.length > FEEDERS_MAX) continue;
      const unseen = (predecessors.get(lane.id) ?? []).filter(
        (one) => !found.some((feeder) => feeder.lane === one),
      );
      found.push(...unseen.map((one) => ({ lane: one, endM: startM })));
    }
    return found.slice(1);
  };
};

const findMainConnection = (connections: readonly SumoConnection[]): SumoConnection | undefined => {
  const straight = connections.filter(({ direction }) => direction === 's');
  const candidates = straight.length > 0 ? straight : connections;
  return candidates.length === 1 ? candidates[0] : undefined;
};
