/**
 * Measures the length of connections across junctions. A turn with an internal waiting position
 * consists of several internal lanes.
 */
import type { SumoConnection, SumoNetwork } from './sumo-network.ts';

/** Maximum number of consecutive internal lanes in one connection. */
const INTERNAL_LANES_MAX = 4;

/** Returns a function that sums the lengths of a connection's internal lanes, in metres. */
export const createInternalLengthLookup = ({
  edges,
  connections,
}: SumoNetwork): ((connection: SumoConnection) => number) => {
  const lengths = new Map<string, number>();
  for (const { lanes } of edges.values())
    for (const lane of lanes) lengths.set(lane.id, lane.lengthM);
  const nextInternalLane = new Map<string, string | undefined>();
  for (const { from, fromLane, via } of connections) {
    const edge = edges.get(from);
    if (edge?.use === 'internal') nextInternalLane.set(edge.lanes[fromLane]?.id ?? '', via);
  }
  return ({ via }) => {
    let lengthM = 0;
    let lane = via;
    for (let depth = 0; lane !== undefined && depth < INTERNAL_LANES_MAX; depth++) {
      lengthM += lengths.get(lane) ?? 0;
      lane = nextInternalLane.get(lane);
    }
    return lengthM;
  };
};
