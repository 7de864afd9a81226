/** Derives the signals, approaches and turns at which risks are measured from the network alone. */
import { computeApproach } from '../../../formats/sumo/network/approach-names.ts';
import { findApproachZones } from '../../../formats/sumo/network/approach-zones.ts';
import type { SumoConnection, SumoNetwork } from '../../../formats/sumo/network/sumo-network.ts';
import { DILEMMA_ZONE } from '../../../protocol/district/signal-rules.ts';

/** The smallest angle between two approaches that face each other. */
const ONCOMING_DEGREES_MIN = 135;

/** A link index of a traffic light. Several connections may share one. */
export interface Signal {
  readonly id: string;
  readonly light: string;
  readonly link: number;
  /** The edge that ends at the stop line. */
  readonly approach: string;
  readonly speedMps: number;
  readonly isFastThrough: boolean;
}

/** A turn across oncoming traffic. */
export interface Turn {
  readonly signal: Signal;
  /** The internal lane that ends at the waiting place, if the turn has one. */
  readonly waitingLane: string | undefined;
  /** The signals of the cross street, except those of its near-side turns and U-turns. */
  readonly crossSignals: readonly Signal[];
}

export interface SignalLayout {
  /** The signals of each light, by link index. */
  readonly lights: ReadonlyMap<string, ReadonlyMap<number, Signal>>;
  /** One signal of each approach: that of its through traffic, if it has any. */
  readonly mainSignals: ReadonlySet<Signal>;
  /** The turns, by each of their internal lanes. */
  readonly turns: ReadonlyMap<string, Turn>;
  /** All internal lanes of the junctions that have signals. */
  readonly junctionLanes: ReadonlySet<string>;
}

interface Movement extends Omit<SumoConnection, 'signal'> {
  readonly signal: Signal;
  readonly junction: string | undefined;
  readonly bearing: number;
}

export const findSignalLayout = (network: SumoNetwork): SignalLayout => {
  const movements = listMovements(network);
  const lights = Map.groupBy(movements, ({ signal }) => signal.light);
  const approaches = Map.groupBy(movements, ({ from }) => from);
  const junctions = Map.groupBy(movements, ({ junction }) => junction);
  const farSide = network.isLeftHand ? /r/i : /l/i;
  const secondLanes = new Map<string, string>(
    network.connections.flatMap(({ from, fromLane, via }) =>
      via && from.startsWith(':') ? [[`${from}_${fromLane}`, via] as const] : [],
    ),
  );
  const turns = movements.flatMap((turn) => {
    const { via, direction, signal, junction } = turn;
    if (!via || !farSide.test(direction)) return [];
    const crossSignals = (junctions.get(junction) ?? [])
      .filter((other) => other.direction === 's' || farSide.test(other.direction))
      .filter((other) => other.from !== turn.from && !isOncoming(turn, other))
      .map((other) => other.signal);
    const second = secondLanes.get(via);
    const own: Turn = { signal, waitingLane: second && via, crossSignals };
    return (second ? [via, second] : [via]).map((lane) => [lane, own] as const);
  });
  return {
    lights: new Map(
      [...lights].map(([id, own]) => [id, new Map(own.map(({ signal }) => [signal.link, signal]))]),
    ),
    mainSignals: new Set(
      [...approaches.values()].flatMap(
        (own) =>
          (
            own.find(({ direction }) => direction === 's') ??
            own.find(({ direction }) => farSide.test(direction)) ??
            own[0]
          )?.signal ?? [],
      ),
    ),
    turns: new Map(turns),
    junctionLanes: new Set(
      [...network.edges.values()]
        .filter(({ id }) => id.startsWith(':') && junctions.has(id.slice(1, id.lastIndexOf('_'))))
        .flatMap(({ lanes }) => lanes.map(({ id }) => id)),
    ),
  };
};

/** Lists the connections of road traffic that have a signal, through traffic first. */
const listMovements = (network: SumoNetwork): Movement[] => {
  const approaches = new Set(findApproachZones(network).map(({ edge }) => edge));
  const signals = new Map<string, Signal>();
  return network.connections
    .filter(({ from, signal, isDetectorLink }) => signal && approaches.has(from) && !isDetectorLink)
    .sort((a, b) => Number(b.direction === 's') - Number(a.direction === 's'))
    .flatMap((connection) => {
      const { from, fromLane, direction, signal: link } = connection;
      const edge = network.edges.get(from);
      const lane = edge?.lanes[fromLane];
      if (!link || link.link < 0 || !edge || !lane || lane.kind === 'pedestrian') return [];
      const id = `${link.light} ${link.link}`;
      const { speedMps, kind } = lane;
      const isFast = kind === 'vehicle' && speedMps >= DILEMMA_ZONE.fromMps;
      const signal = signals.getOrInsert(id, {
        id,
        ...link,
        approach: from,
        speedMps,
        isFastThrough: isFast && direction === 's',
      });
      const { bearing } = computeApproach(edge, [0, 0]);
      return { ...connection, signal, junction: edge.end, bearing };
    });
};

const isOncoming = (one: Movement, other: Movement): boolean => {
  const degrees = Math.abs(one.bearing - other.bearing);
  return Math.min(degrees, 360 - degrees) >= ONCOMING_DEGREES_MIN;
};
