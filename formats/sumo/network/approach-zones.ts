/**
 * Divides the streets before each traffic light into approaches, for the delay and queue figures.
 * An approach follows its street upstream as far as the previous signal, and includes the paths
 * across the junction, where turning vehicles wait. No edge belongs to two approaches.
 */
import { computeApproach, nameApproaches } from './approach-names.ts';
import type { SumoConnection, SumoEdge, SumoNetwork } from './sumo-network.ts';

/** An approach includes no edge that ends further than this from the stop line. */
export const APPROACH_REACH_M = 500;

export interface ApproachZone {
  readonly light: string;
  /** The compass direction that the traffic comes from, as in the names of signal groups. */
  readonly name: string;
  readonly street?: string | undefined;
  /** The edge that ends at the stop line. */
  readonly edge: string;
  /** The edges before the stop line, including `edge` and those inside unsignalised junctions. */
  readonly upstream: readonly string[];
  /** The edges further upstream that lead nowhere else. */
  readonly feeders: readonly string[];
  /** For each street of `upstream` and `feeders`, the edges by which its traffic stays on them. */
  readonly onward: ReadonlyMap<string, readonly string[]>;
  /** The internal edges after the stop line. */
  readonly inside: readonly string[];
  /** True if all its traffic has already passed another stop line of the same traffic light. */
  readonly isInner: boolean;
}

export const findApproachZones = (network: SumoNetwork): ApproachZone[] => {
  const { edges, programs } = network;
  const roadLights = new Set(
    programs.filter(({ type }) => !type.startsWith('rail_')).map(({ light }) => light),
  );
  const isStreet = (id: string) => {
    const edge = edges.get(id);
    return edge?.use === 'normal' && edge.lanes.some(({ kind }) => kind !== 'pedestrian');
  };
  const turns = network.connections.filter(({ from, to }) => isStreet(from) && isStreet(to));
  const outgoing = Map.groupBy(turns, ({ from }) => from);
  const incoming = Map.groupBy(turns.filter(isForward), ({ to }) => to);
  const internalEdgesOf = createInternalEdgeLookup(network);
  const stopLines = [...outgoing].flatMap(([id, connections]) => {
    const light = connections.find(({ signal }) => signal)?.signal?.light;
    const edge = edges.get(id);
    return edge && light !== undefined && roadLights.has(light) ? [{ light, edge }] : [];
  });
  const taken = new Set(stopLines.map(({ edge }) => edge.id));

  /** True if the connection continues the street, as opposed to joining it from a side street. */
  const continuesStreet = ({ from, to, direction }: SumoConnection) =>
    direction === 's' ||
    (incoming.get(to) ?? []).every((other) => other.from === from) ||
    (outgoing.get(from) ?? []).filter(isForward).every((other) => other.to === to);
  const traceUpstream = (id: string, endM: number): string[] => {
    const startM = endM + (edges.get(id)?.lanes[0]?.lengthM ?? 0);
    const entries = (incoming.get(id) ?? []).filter(({ signal }) => !signal);
    const found = [id];
    for (const entry of startM < APPROACH_REACH_M ? entries : []) {
      found.push(...internalEdgesOf(entry));
      if (taken.has(entry.from) || !continuesStreet(entry)) continue;
      taken.add(entry.from);
      found.push(...traceUpstream(entry.from, startM));
    }
    return found;
  };

  const listFeeders = (upstream: readonly string[]): string[] => {
    const found = new Set(upstream);
    for (const id of found) {
      for (const { from } of incoming.get(id) ?? []) {
        const exits = (outgoing.get(from) ?? []).filter(isForward);
        if (!taken.has(from) && exits.every(({ to }) => to === id)) found.add(from);
      }
    }
    return [...found].slice(upstream.length);
  };

  const mapOnwardEdges = (streets: readonly string[]) =>
    new Map(
      streets.map((id) => {
        const next = (outgoing.get(id) ?? [])
          .filter((turn) => !turn.signal && streets.includes(turn.to))
          .map((turn) => internalEdgesOf(turn)[0] ?? turn.to);
        return [id, [...new Set(next)]];
      }),
    );

  return [...Map.groupBy(stopLines, ({ light }) => light)].flatMap(([light, lines]) =>
    [...nameApproaches(lines.map(({ edge }) => bearingOf(edge)))].map(([edge, name]) => {
      const entries = incoming.get(edge) ?? [];
      const exits = (outgoing.get(edge) ?? []).filter(({ signal }) => signal);
      const upstream = [...new Set(traceUpstream(edge, 0))];
      const feeders = listFeeders(upstream);
      return {
        light,
        name,
        edge,
        street: upstream.map((id) => edges.get(id)?.name).find(Boolean),
        upstream,
        feeders,
        onward: mapOnwardEdges([...upstream, ...feeders].filter(isStreet)),
        inside: [...new Set(exits.flatMap(internalEdgesOf))],
        isInner: entries.length > 0 && entries.every(({ signal }) => signal?.light === light),
      };
    }),
  );
};

const isForward = ({ direction }: SumoConnection): boolean => direction !== 't';

const bearingOf = (edge: SumoEdge) => computeApproach(edge, [0, 0]);

/** A turn with a waiting position inside the junction has two internal edges. */
const createInternalEdgeLookup = ({ edges, connections }: SumoNetwork) => {
  const edgeOf = (lane: string) => lane.replace(/_\d+$/, '');
  const nextLanes = new Map<string, string>();
  for (const { from, fromLane, via } of connections) {
    if (via && edges.get(from)?.use === 'internal') nextLanes.set(`${from}_${fromLane}`, via);
  }
  return ({ via }: SumoConnection): string[] =>
    [via, via && nextLanes.get(via)].flatMap((lane) => (lane ? [edgeOf(lane)] : []));
};
