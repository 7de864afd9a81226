/**
 * Produces sensor readings from SUMO. It subscribes to the TraCI variables that real sensors of the
 * selected type could measure, and converts their values after each simulation step. The sensor
 * type `vehicles` also includes each vehicle's next turn, as connected vehicles would report it.
 */

import {
  computeAreaSites,
  computeLoopSites,
  formatDetectorsFile,
  type LoopSite,
  partsOf,
} from '../../../formats/sumo/detectors.ts';
import { type ApproachLane, findApproachLanes } from '../../../formats/sumo/network/approach.ts';
import type { SumoNetwork } from '../../../formats/sumo/network/sumo-network.ts';
import type { MatchedLight } from '../../../formats/sumo/signal-heads.ts';
import type { Command } from '../../../formats/sumo/traci/commands.ts';
import { createSubscription, type Observations } from '../../../formats/sumo/traci/observations.ts';
import {
  inductionLoop,
  laneArea,
  type ValuesOf,
  vehicle,
} from '../../../formats/sumo/traci/variables.ts';
import {
  type DetectorEdge,
  type LoopReading,
  type Reading,
  type Readings,
  SENSOR_RANGE_M,
  type Sensing,
  type SensorFrame,
} from '../../../protocol/cabinet/sensor-readings.ts';
import type { Intersection } from '../../../protocol/district/district.ts';

/** The intersections to monitor, and their network. */
export interface SensedNetwork {
  readonly intersections: readonly Intersection[];
  readonly network: SumoNetwork;
  /** No sensor detects vehicles beyond this distance. Default: `SENSOR_RANGE_M`. */
  readonly rangeM?: number | undefined;
}

/** The traffic state after a simulation step. */
export interface Traffic {
  readonly observations: Observations;
  /** SUMO's time after the step. */
  readonly timeS: number;
  /** Vehicles that departed during the step and are still in the network. */
  readonly departed: readonly string[];
}

export interface Sensors {
  /** The additional file that SUMO must load, if any. */
  readonly file?: string;
  /**
   * Returns the TraCI commands to send before the first simulation step. The argument lists the
   * vehicles that are already in the network.
   */
  begin(vehicles: readonly string[]): readonly Command<unknown>[];
  /** Returns the readings of every intersection after a step. */
  read(traffic: Traffic): Readings;
  /**
   * Returns the times at which vehicles entered and left each loop. Only loop sensors support this.
   * Call it after `read`.
   */
  edges?(nowS: number): ReadonlyMap<string, readonly DetectorEdge[]>;
  /** Returns the whole frame of the last step, if these sensors build it themselves. */
  frameOf?(intersection: string): SensorFrame | undefined;
  /** Returns and clears the TraCI commands that are queued for the next simulation step. */
  next(): readonly Command<unknown>[];
}

/**
 * Creates the sensors for the given intersections. The `lights` callback is first called after SUMO
 * has started.
 */
export const createSensors = (
  sensing: Sensing,
  sensedNetwork: SensedNetwork,
  lights: () => readonly MatchedLight[],
): Sensors => {
  const { intersections, network, rangeM } = sensedNetwork;
  const ids = intersections.map(({ id }) => id);
  switch (sensing) {
    case 'loops':
      return createLoopSensors(ids, findApproachLanes(intersections, network, rangeM));
    case 'lanes':
      return createLaneSensors(ids, findApproachLanes(intersections, network, rangeM));
    case 'vehicles':
      return createVehicleSensors(sensedNetwork, lights);
  }
};

type ReadingsByIntersection = Map<string, Reading[]>;

const createEmptyReadings = (intersections: readonly string[]): ReadingsByIntersection =>
  new Map(intersections.map((id) => [id, []]));

const NO_COMMANDS: readonly Command<unknown>[] = [];

const createLoopSensors = (ids: readonly string[], lanes: readonly ApproachLane[]): Sensors => {
  const sites = computeLoopSites(lanes);
  const loops = createSubscription(inductionLoop, [
    'vehicleData',
    'occupancyPercent',
    'sinceDetectionS',
  ]);
  /** The vehicles on each loop after the last step. */
  const present = new Map(sites.map(({ id }) => [id, new Set<string>()]));
  const last = new Map<string, LoopValues>();
  let previousStepS = Number.NEGATIVE_INFINITY;
  const detectEdges = ({ id: loop }: LoopSite, nowS: number): DetectorEdge[] => {
    const onLoop = present.get(loop) ?? new Set<string>();
    const edges = (last.get(loop)?.vehicleData ?? []).flatMap(({ id, enteredS, leftS }) => {
      // If a vehicle leaves a loop exactly at the end of a simulation step, SUMO lists it again in
      // the next step.
      if (leftS !== undefined && leftS <= previousStepS && !onLoop.has(id)) return [];
      const entered = onLoop.has(id) ? [] : [{ loop, isOn: true, agoS: nowS - enteredS }];
      if (leftS === undefined) onLoop.add(id);
      else onLoop.delete(id);
      return [
        ...entered,
        ...(leftS === undefined ? [] : [{ loop, isOn: false, agoS: nowS - leftS }]),
      ];
    });
    return edges
      .map((edge) => ({ ...edge, agoS: Math.max(0, edge.agoS) }))
      .sort((one, other) => other.agoS - one.agoS);
  };
  return {
    edges: (nowS) => {
      const lists = new Map(ids.map((id) => [id, [] as DetectorEdge[]]));
      for (const site of sites) lists.get(site.intersection)?.push(...detectEdges(site, nowS));
      previousStepS = nowS;
      return lists;
    },
    file: formatDetectorsFile(sites, []),
    begin: () => sites.flatMap(partsOf).map(({ id }) => loops.on(id)),
    next: () => NO_COMMANDS,
    read: ({ observations }) => {
      const lists = createEmptyReadings(ids);
      const valuesById = loops.in(observations);
      for (const site of sites) {
        const [first, ...others] = partsOf(site).flatMap(({ id }) => valuesById.get(id) ?? []);
        if (!first) continue;
        const values = others.reduce(combineLoops, first);
        last.set(site.id, values);
        lists.get(site.intersection)?.push(toLoopReading(site, values));
      }
      return lists;
    },
  };
};

type LoopValues = Pick<
  ValuesOf<(typeof inductionLoop)['variables']>,
  'vehicleData' | 'occupancyPercent' | 'sinceDetectionS'
>;

/** Combines the values of two loops that are wired in parallel. */
const combineLoops = (one: LoopValues, other: LoopValues): LoopValues => ({
  vehicleData: [...one.vehicleData, ...other.vehicleData],
  occupancyPercent: one.occupancyPercent + other.occupancyPercent,
  sinceDetectionS: Math.min(one.sinceDetectionS, other.sinceDetectionS),
});

const toLoopReading = (site: LoopSite, values: LoopValues): LoopReading => ({
  kind: 'loop',
  loop: site.id,
  place: site.place,
  distanceM: site.distanceM,
  lanes: site.lanes,
  groups: site.groups,
  passed: values.vehicleData.filter(({ leftS }) => leftS !== undefined).length,
  occupancy: Math.min(1, Math.max(0, values.occupancyPercent / 100)),
  gapS: Math.max(0, values.sinceDetectionS),
});

const createLaneSensors = (ids: readonly string[], lanes: readonly ApproachLane[]): Sensors => {
  const sites = computeAreaSites(lanes);
  const areas = createSubscription(laneArea, ['vehicles', 'halting']);
  return {
    file: formatDetectorsFile([], sites),
    begin: () => sites.map(({ id }) => areas.on(id)),
    next: () => NO_COMMANDS,
    read: ({ observations }) => {
      const lists = createEmptyReadings(ids);
      const valuesById = areas.in(observations);
      for (const { id, intersection, nearM, farM, lanes: servedLanes, groups } of sites) {
        const values = valuesById.get(id);
        if (!values) continue;
        const { vehicles, halting: queue } = values;
        const coverage = { nearM, farM, lanes: servedLanes, groups };
        lists.get(intersection)?.push({ kind: 'lane', ...coverage, vehicles, queue });
      }
      return lists;
    },
  };
};

/** The intersection, signal group and incoming lanes of one link index. */
interface LinkInfo {
  readonly intersection: string;
  readonly group: string;
  /** The incoming lanes of the link. */
  readonly lanes: readonly string[];
}

const createVehicleSensors = (
  { intersections, network, rangeM = SENSOR_RANGE_M }: SensedNetwork,
  lights: () => readonly MatchedLight[],
): Sensors => {
  const vehicles = createSubscription(vehicle, ['speedMps', 'lane', 'signalsAhead']);
  const ids = intersections.map(({ id }) => id);
  const junctionsByIntersection = indexJunctions(intersections, network);
  let linksByKey: ReadonlyMap<string, LinkInfo> | undefined;
  /**
   * The approach (intersection, signal group and lane) of each vehicle. A vehicle inside a junction
   * stays assigned to the approach from which it entered.
   */
  let approaches: ReadonlyMap<string, Approaching> = new Map();
  let pendingIds: readonly string[] = [];
  return {
    begin: (present) => present.map((id) => vehicles.on(id)),
    next: () => {
      const commands = pendingIds.map((id) => vehicles.on(id));
      pendingIds = [];
      return commands;
    },
    read: ({ observations, departed }) => {
      pendingIds = departed;
      linksByKey ??= indexLinks(intersections, lights());
      const lists = createEmptyReadings(ids);
      const currentApproaches = new Map<string, Approaching>();
      for (const [id, { speedMps: speed, lane, signalsAhead }] of vehicles.in(observations)) {
        const speedMps = Math.max(0, speed);
        const addReading = (
          { intersection, lane: from, group }: Approaching,
          distanceM?: number,
        ) => {
          const zone = distanceM === undefined ? 'inside' : 'approach';
          const at = { vehicle: id, place: zone, lane: from, group, speedMps } as const;
          lists.get(intersection)?.push({ kind: 'vehicle', ...at, distanceM: distanceM ?? 0 });
        };
        const previous = approaches.get(id);
        const inside =
          previous &&
          junctionsByIntersection.get(previous.intersection)?.has(junctionOf(lane)) &&
          previous;
        if (inside) addReading(inside);
        const [ahead] = signalsAhead;
        const linkInfo = ahead && linksByKey.get(`${ahead.link} ${ahead.light}`);
        const next = linkInfo && approachOf(linkInfo, lane);
        if (ahead && next && ahead.distanceM <= rangeM) {
          addReading(next, Math.max(0, ahead.distanceM));
        }
        const approach = inside || next;
        if (approach) currentApproaches.set(id, approach);
      }
      approaches = currentApproaches;
      return lists;
    },
  };
};

/**
 * Returns the approach on which a vehicle reaches a signalised link. The approach lane is the
 * vehicle's current lane if that lane leads to the link, and otherwise the link's first incoming
 * lane.
 */
const approachOf = ({ intersection, group, lanes }: LinkInfo, lane: string): Approaching => ({
  intersection,
  group,
  lane: lanes.includes(lane) ? lane : (lanes[0] ?? lane),
});

interface Approaching {
  readonly intersection: string;
  readonly group: string;
  readonly lane: string;
}

const indexLinks = (
  intersections: readonly Intersection[],
  lights: readonly MatchedLight[],
): Map<string, LinkInfo> => {
  const linksByKey = new Map<string, LinkInfo>();
  for (const { intersection, light, heads } of lights) {
    const description = intersections.find(({ id }) => id === intersection);
    const movements = description?.groups.flatMap((group) => group.movements ?? []) ?? [];
    heads.forEach((head, link) => {
      if (!head) return;
      const lanes = movements.filter((one) => one.link === link).map(({ from }) => from);
      linksByKey.set(`${link} ${light}`, { intersection, group: head.group, lanes });
    });
  }
  return linksByKey;
};

/** Returns the junction id of an internal lane, or the empty string for a normal lane. */
const junctionOf = (lane: string): string => /^:(.+)_\d+_\d+$/.exec(lane)?.[1] ?? '';

/** Maps each intersection to the ids of its junctions. */
const indexJunctions = (
  intersections: readonly Intersection[],
  { edges, connections }: SumoNetwork,
) => {
  const vias = new Map<string, string>();
  for (const { from, fromLane, via } of connections) {
    const lane = edges.get(from)?.lanes[fromLane]?.id;
    if (lane !== undefined && via !== undefined && edges.get(from)?.use === 'normal') {
      vias.set(lane, junctionOf(via));
    }
  }
  return new Map(
    intersections.map(({ id, groups }) => {
      const lanes = groups.flatMap(({ movements = [] }) => movements.map(({ from }) => from));
      return [id, new Set(lanes.flatMap((lane) => vias.get(lane) ?? []))];
    }),
  );
};
