/**
 * The table of TraCI domains and their variables, each with its code and type
 * (https://sumo.dlr.de/docs/TraCI.html). The table defines the type of each response, so a type
 * mismatch fails during parsing rather than where the value is used.
 *
 * A domain's command codes are its number plus a base: 0xa0 for get, 0xb0 for the get response,
 * 0xc0 for set, 0xd0 for subscribe and 0xe0 for the subscription response. Context subscriptions
 * use 0x80 and 0x90.
 */
import {
  collisions,
  controlledLinks,
  double,
  integer,
  lightPrograms,
  loopVehicles,
  position,
  signalsAhead,
  stopLanes,
  text,
  texts,
  type ValueType,
  type WritableType,
} from './value-types.ts';

export interface Variable<T> {
  readonly code: number;
  readonly type: ValueType<T>;
}

/** A TraCI variable that can be written but not read. */
export interface Setting<T> {
  readonly code: number;
  readonly type: WritableType<T>;
}

export type Variables = Readonly<Record<string, Variable<unknown>>>;

/** Maps a record of TraCI variable definitions to the TypeScript types of their values. */
export type ValuesOf<V extends Variables, K extends keyof V = keyof V> = {
  readonly [N in K]: V[N] extends Variable<infer T> ? T : never;
};

export interface Domain<V extends Variables = Variables> {
  readonly name: string;
  readonly number: number;
  readonly variables: V;
  readonly byCode: ReadonlyMap<
    number,
    { readonly name: string; readonly type: ValueType<unknown> }
  >;
}

const variable = <T>(code: number, type: ValueType<T>): Variable<T> => ({ code, type });
const setting = <T>(code: number, type: WritableType<T>): Setting<T> => ({ code, type });

const domain = <V extends Variables>(name: string, number: number, variables: V): Domain<V> => ({
  name,
  number,
  variables,
  byCode: new Map(
    Object.entries(variables).map(([key, { code, type }]) => [code, { name: key, type }]),
  ),
});

export const inductionLoop = domain('induction loop', 0x0, {
  ids: variable(0x00, texts),
  vehicles: variable(0x10, integer),
  meanSpeedMps: variable(0x11, double),
  vehicleIds: variable(0x12, texts),
  /** Percentage of the last step during which the loop was occupied. */
  occupancyPercent: variable(0x13, double),
  /** Time since the last vehicle left the loop; 0 while the loop is occupied. */
  sinceDetectionS: variable(0x16, double),
  vehicleData: variable(0x17, loopVehicles),
  positionM: variable(0x42, double),
  lane: variable(0x51, text),
});

export const trafficLight = domain('traffic light', 0x2, {
  ids: variable(0x00, texts),
  state: variable(0x20, text),
  phaseDurationS: variable(0x24, double),
  controlledLanes: variable(0x26, texts),
  controlledLinks: variable(0x27, controlledLinks),
  phase: variable(0x28, integer),
  program: variable(0x29, text),
  programs: variable(0x2b, lightPrograms),
  nextSwitchS: variable(0x2d, double),
});

/** The traffic light variables that can be set. */
export const trafficLightSettings = {
  /**
   * Sets the signal state string of a traffic light. The state stays in effect until another
   * program is set.
   */
  state: setting(0x20, text),
  phase: setting(0x22, integer),
  program: setting(0x23, text),
  phaseDurationS: setting(0x24, double),
};

export const lane = domain('lane', 0x3, {
  ids: variable(0x00, texts),
  vehicles: variable(0x10, integer),
  meanSpeedMps: variable(0x11, double),
  vehicleIds: variable(0x12, texts),
  occupancyPercent: variable(0x13, double),
  halting: variable(0x14, integer),
  maxSpeedMps: variable(0x41, double),
  lengthM: variable(0x44, double),
  edge: variable(0x51, text),
  waitingS: variable(0x7a, double),
});

export const vehicle = domain('vehicle', 0x4, {
  ids: variable(0x00, texts),
  speedMps: variable(0x40, double),
  position: variable(0x42, position),
  lengthM: variable(0x44, double),
  class: variable(0x49, text),
  type: variable(0x4f, text),
  edge: variable(0x50, text),
  lane: variable(0x51, text),
  laneIndex: variable(0x52, integer),
  /** The edges of the whole route. */
  route: variable(0x54, texts),
  lanePositionM: variable(0x56, double),
  co2MgPerS: variable(0x60, double),
  /** Number of people on board, without the driver. */
  passengers: variable(0x67, integer),
  routeIndex: variable(0x69, integer),
  signalsAhead: variable(0x70, signalsAhead),
  stopLanes: variable(0x73, stopLanes),
  waitingS: variable(0x7a, double),
  drivenM: variable(0x84, double),
  accumulatedWaitingS: variable(0x87, double),
  timeLossS: variable(0x8c, double),
});

export const edge = domain('edge', 0xa, {
  ids: variable(0x00, texts),
  personIds: variable(0x1a, texts),
});

export const person = domain('person', 0xe, {
  ids: variable(0x00, texts),
  speedMps: variable(0x40, double),
  edge: variable(0x50, text),
  /** The next edge of the person's walk, or the empty string if there is none. */
  nextEdge: variable(0xc1, text),
});

export const junction = domain('junction', 0x9, {
  ids: variable(0x00, texts),
  position: variable(0x42, position),
});

/**
 * TraCI's simulation domain, whose object id is the empty string. Its list variables describe the
 * last simulation step.
 */
export const simulation = domain('simulation', 0xb, {
  collisions: variable(0x23, collisions),
  timeS: variable(0x66, double),
  stopStarted: variable(0x69, texts),
  stopEnded: variable(0x6b, texts),
  loaded: variable(0x72, texts),
  departed: variable(0x74, texts),
  teleportStarted: variable(0x76, texts),
  teleportEnded: variable(0x78, texts),
  arrived: variable(0x7a, texts),
  stepS: variable(0x7b, double),
  /** Number of vehicles that are running or have yet to depart. */
  expected: variable(0x7d, integer),
  colliding: variable(0x81, texts),
  emergencyStopping: variable(0x8a, texts),
});

export const laneArea = domain('lane area detector', 0xd, {
  ids: variable(0x00, texts),
  vehicles: variable(0x10, integer),
  meanSpeedMps: variable(0x11, double),
  vehicleIds: variable(0x12, texts),
  occupancyPercent: variable(0x13, double),
  halting: variable(0x14, integer),
  jamVehicles: variable(0x18, integer),
  jamM: variable(0x19, double),
  positionM: variable(0x42, double),
  lengthM: variable(0x44, double),
  lane: variable(0x51, text),
});

const domains: ReadonlyMap<number, Domain> = new Map(
  [inductionLoop, trafficLight, lane, vehicle, junction, edge, simulation, laneArea, person].map(
    (one) => [one.number, one],
  ),
);

/** Returns the domain of a response, which is encoded in the low four bits of its code. */
export const domainOf = (code: number): Domain | undefined => domains.get(code & 0x0f);
