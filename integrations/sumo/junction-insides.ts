/**
 * Measures the length of connections across junctions. A turn with an internal waiting position
 * consists of several internal lanes.
 */
import type { SumoConnection, SumoNetwork } from './sumo-network.ts';

/** Maximum number of consecutive internal lanes in one connection. */
const PARTS_MAX = 4;

/** Returns a function that sums the lengths of a connection's internal lanes, in metres. */
export const insideLengths = ({
  edges,
  connections,
}: SumoNetwork): ((connection: SumoConnection) => number) => {
  const lengths = new Map<string, number>();
  for (const { lanes } of edges.values())
    for (const lane of lanes) lengths.set(lane.id, lane.lengthM);
  const onward = new Map<string, string | undefined>();
  for (const { from, fromLane, via } of connections) {
    const edge = edges.get(from);
    if (edge?.use === 'internal') onward.set(edge.lanes[fromLane]?.id ?? '', via);
  }
  return ({ via }) => {
    let lengthM = 0;
    let lane = via;
    for (let part = 0; lane !== undefined && part < PARTS_MAX; part++) {
      lengthM += lengths.get(lane) ?? 0;
      lane = onward.get(lane);
    }
    return lengthM;
  };
};
