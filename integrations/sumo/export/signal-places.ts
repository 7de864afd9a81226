/**
 * Finds the signalised links of a SUMO network that correspond to a movement in a district file.
 *
 * A district imported from a SUMO network identifies movements by lane id. A district imported from
 * Synchro identifies them by the upstream and downstream nodes of the intersection. In a network of
 * the same streets these nodes are junctions, possibly with further junctions between them where
 * turn bays begin.
 */
import type { Group } from '../../../protocol/district/district.ts';
import type { SumoConnection, SumoNetwork } from '../sumo-network.ts';

export type Movement = NonNullable<Group['movements']>[number];
type Signal = NonNullable<SumoConnection['signal']>;

/**
 * Matches the node ids in the name of an intersection leg, as `import-synchro.ts` writes it:
 * `12.N-15`.
 */
const ARM = /^(.+)\.[NESW]{1,2}-(.+)$/;
/** Maximum number of junctions between two Synchro nodes. */
const BETWEEN_MAX = 16;

/** Returns a function that finds the signalised links of a movement, one per lane. */
export const signalPlaces = (network: SumoNetwork): ((movement: Movement) => Signal[]) => {
  const byLanes = new Map<string, Signal[]>();
  const byJunction = new Map<string, SumoConnection[]>();
  for (const connection of network.connections) {
    const { from, fromLane, to, toLane, signal } = connection;
    if (!signal) continue;
    append(byLanes, `${from}_${fromLane} ${to}_${toLane}`, signal);
    append(byJunction, network.edges.get(from)?.end ?? '', connection);
  }
  const { before, after, isEnd } = neighboursIn(network);
  return ({ from, to, direction }) => {
    const exact = byLanes.get(`${from} ${to}`);
    if (exact) return exact;
    const [, node = '', source = ''] = ARM.exec(from) ?? [];
    const [, , target = ''] = ARM.exec(to) ?? [];
    const ways = (byJunction.get(node) ?? []).filter((one) => before(one.from).includes(source));
    const exits = ways.filter((one) => after(one.to).includes(target));
    // In a network that was cropped from a larger one, an edge may end before the next Synchro
    // node.
    const cut = ways.filter((one) => isEnd(one.to) && one.direction.toLowerCase() === direction);
    return (exits.length > 0 ? exits : cut).flatMap(({ signal }) => signal ?? []);
  };
};

/**
 * Returns functions that list the junctions upstream and downstream of an edge, nearest first, as
 * far as the path does not branch.
 */
const neighboursIn = ({ edges, connections }: SumoNetwork) => {
  const into = new Map<string, string[]>();
  const onward = new Map<string, string[]>();
  for (const { from, to, direction } of connections) {
    if (direction === 't' || [from, to].some((id) => edges.get(id)?.use !== 'normal')) continue;
    if (!into.get(to)?.includes(from)) append(into, to, from);
    if (!onward.get(from)?.includes(to)) append(onward, from, to);
  }
  const along = (ways: ReadonlyMap<string, string[]>, side: 'start' | 'end') => (edge: string) => {
    const passed: string[] = [];
    let next: string | undefined = edge;
    while (next !== undefined && passed.length < BETWEEN_MAX) {
      passed.push(edges.get(next)?.[side] ?? '');
      const further: string[] = ways.get(next) ?? [];
      next = further.length === 1 ? further[0] : undefined;
    }
    return passed;
  };
  const isEnd = (edge: string) => !onward.has(edge);
  return { before: along(into, 'start'), after: along(onward, 'end'), isEnd };
};

const append = <T>(lists: Map<string, T[]>, key: string, item: T) => {
  const list = lists.get(key);
  if (list) list.push(item);
  else lists.set(key, [item]);
};
