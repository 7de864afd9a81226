/**
 * Finds the signalised links of a SUMO network that correspond to a movement in a district file.
 *
 * A district imported from a SUMO network identifies movements by lane id. A district imported from
 * Synchro identifies them by the upstream and downstream nodes of the intersection. In a network of
 * the same streets these nodes are junctions, possibly with further junctions between them where
 * turn bays begin.
 */
import type { Group, Intersection } from '../../../protocol/district/district.ts';
import { streetOf } from '../../../protocol/district/queries.ts';
import type { SumoConnection, SumoNetwork } from '../network/sumo-network.ts';

export type Movement = NonNullable<Group['movements']>[number];
type Signal = NonNullable<SumoConnection['signal']>;

/**
 * Matches the node ids in the name of an intersection leg, as `import-synchro.ts` writes it:
 * `12.N-15`.
 */
const LEG_PATTERN = /^(.+)\.[NESW]{1,2}-(.+)$/;
/** Maximum number of junctions between two Synchro nodes. */
const INTERMEDIATE_JUNCTIONS_MAX = 16;

/** Looks up the signals of a network by the movements of a district. */
export interface SignalIndex {
  /** Returns the signalised links of a movement. One between streets has a link for each lane. */
  readonly findSignals: (movement: Movement) => Signal[];
  /** Returns the id of the traffic light that controls an intersection's movements. */
  readonly findLight: (intersection: Intersection) => string | undefined;
  /** True if the movements name streets, and none of the network's lanes. */
  readonly namesStreets: (intersection: Intersection) => boolean;
  /** True if a junction that the streets name has a traffic light. */
  readonly hasSignalsAt: (intersection: Intersection) => boolean;
}

export const movementsOf = ({ groups }: Intersection): Movement[] =>
  groups.flatMap(({ movements = [] }) => movements);

/** Returns the junction of a leg and the node at its other end, or nothing for any other name. */
const parseLeg = (name: string): string[] => LEG_PATTERN.exec(streetOf(name))?.slice(1) ?? [];

export const indexSignals = (network: SumoNetwork): SignalIndex => {
  const byLanes = new Map<string, Signal[]>();
  const byJunction = new Map<string, SumoConnection[]>();
  for (const connection of network.connections) {
    const { from, fromLane, to, toLane, signal } = connection;
    if (!signal) continue;
    byLanes.getOrInsert(`${from}_${fromLane} ${to}_${toLane}`, []).push(signal);
    byJunction.getOrInsert(network.edges.get(from)?.end ?? '', []).push(connection);
  }
  const { before, after, isEnd } = createJunctionTracers(network);
  const findSignals = ({ from, to, direction }: Movement): Signal[] => {
    const exact = byLanes.get(`${from} ${to}`);
    if (exact) return exact;
    const [node, source = ''] = parseLeg(from);
    if (node === undefined) return [];
    const [, target = ''] = parseLeg(to);
    const candidates = (byJunction.get(node) ?? []).filter((one) =>
      before(one.from).includes(source),
    );
    const exits = candidates.filter((one) => after(one.to).includes(target));
    // In a network that was cropped from a larger one, an edge may end before the next Synchro
    // node.
    const deadEnds = candidates.filter(
      (one) => isEnd(one.to) && one.direction.toLowerCase() === direction,
    );
    return (exits.length > 0 ? exits : deadEnds).flatMap(({ signal }) => signal ?? []);
  };
  const listJunctions = (intersection: Intersection) =>
    movementsOf(intersection).flatMap(({ from }) => parseLeg(from)[0] ?? []);
  return {
    findSignals,
    findLight: (intersection) => movementsOf(intersection).flatMap(findSignals)[0]?.light,
    namesStreets: (intersection) =>
      listJunctions(intersection).length > 0 &&
      !movementsOf(intersection).some(({ from, to }) => byLanes.has(`${from} ${to}`)),
    hasSignalsAt: (intersection) => listJunctions(intersection).some((id) => byJunction.has(id)),
  };
};

/**
 * Returns functions that list the junctions upstream and downstream of an edge, nearest first. Each
 * list ends where the road branches.
 */
const createJunctionTracers = ({ edges, connections }: SumoNetwork) => {
  const predecessors = new Map<string, string[]>();
  const successors = new Map<string, string[]>();
  for (const { from, to, direction } of connections) {
    if (direction === 't' || [from, to].some((id) => edges.get(id)?.use !== 'normal')) continue;
    if (!predecessors.get(to)?.includes(from)) predecessors.getOrInsert(to, []).push(from);
    if (!successors.get(from)?.includes(to)) successors.getOrInsert(from, []).push(to);
  }
  const createTracer =
    (adjacency: ReadonlyMap<string, string[]>, side: 'start' | 'end') => (edge: string) => {
      const junctions: string[] = [];
      let next: string | undefined = edge;
      while (next !== undefined && junctions.length < INTERMEDIATE_JUNCTIONS_MAX) {
        junctions.push(edges.get(next)?.[side] ?? '');
        const further: string[] = adjacency.get(next) ?? [];
        next = further.length === 1 ? further[0] : undefined;
      }
      return junctions;
    };
  const isEnd = (edge: string) => !successors.has(edge);
  return {
    before: createTracer(predecessors, 'start'),
    after: createTracer(successors, 'end'),
    isEnd,
  };
};
