/**
 * Measures the links between the junctions of one traffic light. Such a link has several edges where
 * its lanes change, as at the start of a turn bay.
 */
import type { SumoEdge, SumoNetwork } from '../network/sumo-network.ts';

/** For each edge, the only edge that leads into it without a signal, or null if there is none such. */
export type Predecessors = ReadonlyMap<string, SumoEdge | null>;

const LINK_EDGES_MAX = 4;

export const indexPredecessors = ({ edges, connections }: SumoNetwork): Predecessors => {
  const predecessors = new Map<string, SumoEdge | null>();
  for (const { from, to, direction, signal } of connections) {
    const edge = edges.get(from);
    if (edge?.use !== 'normal' || direction === 't') continue;
    const isOnly = !predecessors.has(to) || predecessors.get(to) === edge;
    predecessors.set(to, isOnly && !signal ? edge : null);
  }
  return predecessors;
};

/**
 * Returns the length of the link before the edge `approach`, or undefined unless the link starts with
 * one of the traffic light's own `exits`.
 */
export const measureUpstreamM = (
  approach: string,
  exits: ReadonlySet<string>,
  predecessors: Predecessors,
): number | undefined => {
  let [id, lengthM] = [approach, 0];
  for (let k = 0; k < LINK_EDGES_MAX; k += 1) {
    if (exits.has(id)) return lengthM;
    const edge = predecessors.get(id);
    if (!edge) break;
    id = edge.id;
    lengthM += edge.lanes[0]?.lengthM ?? 0;
  }
  return undefined;
};
