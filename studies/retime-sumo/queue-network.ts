/**
 * Builds the network of the queue model (`queue-model.ts`) from a SUMO network and measured trips.
 * It contains only the lanes and connections that the trips use.
 */
import type {
  SumoConnection,
  SumoLane,
  SumoNetwork,
} from '../../formats/sumo/network/sumo-network.ts';
import { sumOf } from '../../protocol/arithmetic.ts';
import type { MeasuredTrip } from './measured-trips.ts';

/** A first-in, first-out queue: a lane, a waiting position inside a junction, or an entry. */
export interface Queue {
  readonly index: number;
  /** The number of vehicles that fit. Infinite for the vehicles that wait to enter the network. */
  readonly capacity: number;
  readonly travelS: number;
  /** An upper bound for the number of vehicles that use the queue. */
  vehicles: number;
}

/** The way out of a queue. */
export interface Exit {
  readonly index: number;
  readonly queue: Queue;
  readonly signal: { readonly light: number; readonly link: number } | undefined;
  /** True if an exit without a signal must always yield to its foes. */
  readonly isMinor: boolean;
  readonly crossingS: number;
  /** The speed at which a queue discharges through this exit. */
  readonly speedMps: number;
  /** The exits that have priority over this one. */
  foes: readonly Exit[];
  /** The position inside the junction where turning vehicles wait for a gap. */
  pocket: Queue | undefined;
  /** For an entry, the lane on which vehicles appear before they change to the one they need. */
  readonly departure?: Queue | undefined;
}

/** The traffic from one edge to the next through a traffic light. */
export interface Movement {
  readonly index: number;
  readonly light: number;
  readonly exits: readonly Exit[];
  vehicles: number;
}

/** One edge of a route. */
export interface Leg {
  /** The exits of the lanes among which a vehicle chooses. */
  readonly exits: readonly Exit[];
  readonly next: Leg | undefined;
  /** The next signalised movement of the route, to which delay on this leg is attributed. */
  readonly movement: Movement | undefined;
  /** The traffic light that the route passed last, or -1. */
  readonly previousLight: number;
}

export interface ModelTrip {
  readonly departS: number;
  readonly spacingM: number;
  /** The first leg, which is the queue for entering the network. */
  readonly entry: Leg;
}

export interface QueueNetwork {
  readonly queues: readonly Queue[];
  readonly exits: readonly Exit[];
  readonly movements: readonly Movement[];
  readonly trips: readonly ModelTrip[];
  movementOf(from: string, to: string | undefined): Movement | undefined;
  /** The time from entering an edge to entering the next one, without other traffic or signals. */
  freeTimeS(from: string, to: string | undefined): number;
}

/** Drivers dawdle and follow slower ones, so they take this much longer than the limit allows. */
const PACE = 1.1;
/** The mean speed of a discharging queue at the stop line. */
const DISCHARGE_MPS = 11;
/** Drivers choose their lane before an edge that is shorter than this. */
const LANE_CHANGE_M = 50;

/** The length of road that a queued vehicle takes up, with SUMO's default lengths and gaps. */
export const CAR_SPACING_M = 7.5;
const SPACINGS_M = new Map([
  ['bicycle', 2.1],
  ['moped', 4.6],
  ['motorcycle', 4.7],
  ['truck', 9.6],
  ['bus', 14.5],
  ['coach', 16.5],
  ['trailer', 19],
  ['tram', 24.5],
]);

type ClassifiedTrip = MeasuredTrip & { readonly vehicleClass: string };

const spacingOf = ({ vehicleClass }: ClassifiedTrip) =>
  SPACINGS_M.get(vehicleClass) ?? CAR_SPACING_M;

export const buildQueueNetwork = (
  network: SumoNetwork,
  lightIds: readonly string[],
  measured: readonly ClassifiedTrip[],
): QueueNetwork => {
  const lights = new Map(lightIds.map((id, k) => [id, k]));
  const roads = indexRoads(network);
  const spacingM = sumOf(measured.map(spacingOf)) / measured.length;
  const queues: Queue[] = [];
  const exits: Exit[] = [];
  const addQueue = (capacity: number, travelS: number): Queue => {
    queues.push({ index: queues.length, capacity, travelS, vehicles: 0 });
    return queues.at(-1) as Queue;
  };
  const addExit = (queue: Queue, fields: Partial<Exit> = {}): Exit => {
    const { signal, isMinor = false, crossingS = 0, speedMps = DISCHARGE_MPS, departure } = fields;
    const index = exits.length;
    exits.push({
      index,
      queue,
      signal,
      isMinor,
      crossingS,
      speedMps,
      foes: [],
      pocket: undefined,
      departure,
    });
    return exits[index] as Exit;
  };
  const laneQueues = new Cache((lane: SumoLane) =>
    addQueue(Math.ceil(lane.lengthM / spacingM) + 1, travelTimeS([lane])),
  );
  const entries = new Cache((lane: SumoLane) =>
    addExit(addQueue(Number.POSITIVE_INFINITY, 0), { departure: laneQueues.get(lane) }),
  );
  const arrivals = new Cache((lane: SumoLane) => addExit(laneQueues.get(lane)));
  const connectionExits = new Cache((connection: SumoConnection) => {
    const { signal, hasPriority } = connection;
    const light = signal && lights.get(signal.light);
    const lanes = [roads.laneOf(connection), ...roads.listInternalLanes(connection)];
    return addExit(laneQueues.get(roads.laneOf(connection)), {
      signal: signal && light !== undefined ? { light, link: signal.link } : undefined,
      isMinor: !signal && !hasPriority,
      crossingS: travelTimeS(lanes.slice(1)),
      speedMps: Math.min(DISCHARGE_MPS, ...lanes.map(({ speedMps }) => speedMps)),
    });
  });
  const movements = new Map<string, Movement>();
  const findMovement = (key: string, choices: readonly Exit[]): Movement | undefined => {
    const light = choices.find(({ signal }) => signal)?.signal?.light;
    if (light === undefined) return undefined;
    if (!movements.has(key))
      movements.set(key, { index: movements.size, light, exits: choices, vehicles: 0 });
    return movements.get(key);
  };
  const buildRoute = ({ edges, vehicleClass, departLane }: ClassifiedTrip): Leg => {
    const choices = roads
      .chooseConnections(edges, vehicleClass)
      .map((connections, k) =>
        connections.length > 0
          ? connections.map((connection) => connectionExits.get(connection))
          : roads.listLanes(edges[k] ?? '', vehicleClass).map((lane) => arrivals.get(lane)),
      );
    const lanes = network.edges.get(edges[0] ?? '')?.lanes ?? [];
    const lane = (lanes[Number(departLane)] ??
      roads.listLanes(edges[0] ?? '', vehicleClass)[0]) as SumoLane;
    const staying = choices[0]?.filter(({ queue }) => queue === laneQueues.get(lane)) ?? [];
    const own = choices.map((choice, k) => findMovement(`${edges[k]} ${edges[k + 1]}`, choice));
    if (lane.lengthM < LANE_CHANGE_M && staying.length > 0) choices[0] = staying;
    let next: Leg | undefined;
    for (const [k, choice] of [...choices.entries()].reverse()) {
      const previousLight = own.slice(0, k).findLast(Boolean)?.light ?? -1;
      next = { exits: choice, next, movement: own[k] ?? next?.movement, previousLight };
    }
    const entry = [entries.get(lane)];
    return { exits: entry, next, movement: next?.movement, previousLight: -1 };
  };
  const routes = new Map<string, Leg>();
  const trips = measured
    .filter(
      ({ edges }) => edges.length > 0 && edges.every((id) => network.edges.get(id)?.lanes.length),
    )
    .map((trip): ModelTrip => {
      const key = `${trip.vehicleClass} ${trip.departLane} ${trip.edges.join(' ')}`;
      const entry = routes.getOrInsertComputed(key, () => buildRoute(trip));
      return { departS: trip.departS, spacingM: spacingOf(trip), entry };
    });
  for (const [connection, exit] of connectionExits.entries) {
    exit.foes = roads.listFoes(connection).flatMap((foe) => connectionExits.entries.get(foe) ?? []);
    const [first, second] = roads.listInternalLanes(connection);
    if (first && second && exit.signal && exit.foes.length > 0)
      exit.pocket = addQueue(Math.max(1, Math.round(first.lengthM / spacingM)), 0);
  }
  for (const { entry } of trips) countVehicle(entry);
  return {
    queues,
    exits,
    trips,
    movements: [...movements.values()],
    movementOf: (from, to) => movements.get(`${from} ${to}`),
    freeTimeS: (from, to) => {
      const [connection] = roads.listConnections(from, to);
      if (!connection) return travelTimeS(roads.listLanes(from, 'passenger').slice(0, 1));
      return travelTimeS([roads.laneOf(connection), ...roads.listInternalLanes(connection)]);
    },
  };
};

const countVehicle = (entry: Leg): void => {
  for (let leg: Leg | undefined = entry; leg; leg = leg.next) {
    for (const { queue, pocket } of leg.exits) {
      queue.vehicles += 1;
      if (pocket) pocket.vehicles += 1;
    }
    if (leg.movement && leg.exits.some(({ signal }) => signal)) leg.movement.vehicles += 1;
  }
};

const travelTimeS = (lanes: readonly SumoLane[]): number =>
  PACE * sumOf(lanes.map(({ lengthM, speedMps }) => lengthM / Math.max(speedMps, 1)));

class Cache<Key, Value> {
  readonly entries = new Map<Key, Value>();
  readonly #create: (key: Key) => Value;

  constructor(create: (key: Key) => Value) {
    this.#create = create;
  }

  get(key: Key): Value {
    return this.entries.getOrInsertComputed(key, () => this.#create(key));
  }
}

/** The kinds of lane that a vehicle class prefers to ordinary lanes. */
const RESERVED_LANES = new Map([
  ['bicycle', 'bicycle'],
  ['bus', 'transit'],
  ['tram', 'transit'],
]);

/** Returns the items on the kind of lane that a vehicle class prefers. */
const selectForClass = <T>(items: readonly T[], laneOf: (item: T) => SumoLane, name: string) =>
  [RESERVED_LANES.get(name), 'vehicle']
    .map((kind) => items.filter((item) => laneOf(item).kind === kind))
    .find(({ length }) => length > 0) ?? items;

/** Indexes the connections of a network by lane and by pair of edges. */
const indexRoads = ({ edges, connections, junctions }: SumoNetwork) => {
  const laneOf = ({ from, fromLane }: SumoConnection) =>
    edges.get(from)?.lanes[fromLane] as SumoLane;
  const lanes = new Map([...edges.values()].flatMap((e) => e.lanes).map((one) => [one.id, one]));
  const byLane = new Cache((_lane: string): SumoConnection[] => []);
  const byEdges = new Cache((_pair: string): SumoConnection[] => []);
  for (const connection of connections.filter(laneOf)) {
    const [fromUse, toUse] = [connection.from, connection.to].map((id) => edges.get(id)?.use);
    // Connections to and from sidewalks have no row in the right-of-way matrix.
    if (toUse === 'walkingarea' || (fromUse === 'walkingarea' && toUse !== 'crossing')) continue;
    byLane.get(laneOf(connection).id).push(connection);
    byEdges.get(`${connection.from} ${connection.to}`).push(connection);
  }
  const junctionsById = new Map(junctions.map((junction) => [junction.id, junction]));
  const listConnections = (from: string, to: string | undefined) =>
    byEdges.entries.get(`${from} ${to}`) ?? [];
  return {
    laneOf,
    listConnections,
    listLanes: (edge: string, vehicleClass: string) =>
      selectForClass(edges.get(edge)?.lanes ?? [], (lane) => lane, vehicleClass),
    /** A connection has two internal lanes if its vehicles wait inside the junction. */
    listInternalLanes: ({ via = '' }: SumoConnection): SumoLane[] =>
      [via, byLane.entries.get(via)?.[0]?.via ?? ''].flatMap((id) => lanes.get(id) ?? []),
    listFoes: (connection: SumoConnection): SumoConnection[] => {
      const junction = junctionsById.get(edges.get(connection.from)?.end ?? '');
      const rows = junction?.incoming.flatMap((lane) => byLane.entries.get(lane) ?? []) ?? [];
      const row = rows.indexOf(connection);
      const request = junction?.requests.find(({ index }) => index === row);
      return rows.filter((foe, k) => request?.response.has(k) && foe.from !== connection.from);
    },
    /** Returns the connections by which a vehicle may leave each edge of its route. */
    chooseConnections: (route: readonly string[], vehicleClass: string) => {
      const chosen: (readonly SumoConnection[])[] = [];
      for (const [k, edge] of [...route.entries()].reverse()) {
        const all = selectForClass(listConnections(edge, route[k + 1]), laneOf, vehicleClass);
        const short = (chosen[0] ?? []).filter((one) => laneOf(one).lengthM < LANE_CHANGE_M);
        const direct = all.filter(({ toLane }) => short.some((one) => one.fromLane === toLane));
        chosen.unshift(direct.length > 0 ? direct : all);
      }
      return chosen;
    },
  };
};
