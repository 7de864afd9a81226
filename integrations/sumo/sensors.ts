/**
 * Produces sensor readings from SUMO: subscribes to the variables that a sensing level needs, and
 * converts them after each step. Variables that real sensors of that level could not measure are
 * not requested. The `vehicles` level includes each vehicle's next turn, as connected vehicles
 * would report it.
 */

import {
  type DetectorEdge,
  type LoopReading,
  type Reading,
  type Readings,
  SENSED_M_MAX,
  type Sensing,
} from '../../protocol/cabinet/sensor-readings.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { type ApproachLane, approachLanes } from './approach.ts';
import { areaSites, detectorsFile, type LoopSite, loopSites } from './detectors.ts';
import type { MatchedLight } from './signal-heads.ts';
import type { SumoNetwork } from './sumo-network.ts';
import type { Command } from './traci/commands.ts';
import { type Observations, watch } from './traci/observations.ts';
import { inductionLoop, laneArea, type ValuesOf, vehicle } from './traci/variables.ts';

/** The intersections to monitor, and their network. */
export interface SensedNetwork {
  readonly intersections: readonly Intersection[];
  readonly network: SumoNetwork;
}

/** The traffic state after a simulation step. */
export interface Traffic {
  readonly observations: Observations;
  /** Vehicles that departed during the step and are still in the network. */
  readonly departed: readonly string[];
}

export interface Sensors {
  /** The additional file that SUMO must load, if any. */
  readonly file?: string;
  /**
   * Returns the TraCI commands to send before the first step, given the vehicles already running.
   */
  begin(vehicles: readonly string[]): readonly Command<unknown>[];
  /** Returns the readings of every intersection after a step. */
  read(traffic: Traffic): Readings;
  /**
   * Returns the times at which vehicles entered and left each loop. Only loop sensors support this.
   * Call it after `read`.
   */
  edges?(nowS: number): ReadonlyMap<string, readonly DetectorEdge[]>;
  /**
   * Returns the TraCI commands to send before the next step. Each command is returned only once.
   */
  next(): readonly Command<unknown>[];
}

/** Creates the sensors for these intersections. `lights` is not called until SUMO is running. */
export const sensorsOf = (
  sensing: Sensing,
  surveyed: SensedNetwork,
  lights: () => readonly MatchedLight[],
): Sensors => {
  const { intersections, network } = surveyed;
  const ids = intersections.map(({ id }) => id);
  switch (sensing) {
    case 'loops':
      return loopSensors(ids, approachLanes(intersections, network));
    case 'lanes':
      return laneSensors(ids, approachLanes(intersections, network));
    case 'vehicles':
      return vehicleSensors(surveyed, lights);
  }
};

type Lists = Map<string, Reading[]>;

const emptyLists = (intersections: readonly string[]): Lists =>
  new Map(intersections.map((id) => [id, []]));

const none: readonly Command<unknown>[] = [];

const loopSensors = (ids: readonly string[], lanes: readonly ApproachLane[]): Sensors => {
  const sites = loopSites(lanes);
  const loops = watch(inductionLoop, ['vehicleData', 'occupancyPercent', 'sinceDetectionS']);
  /** The vehicles on each loop after the last step. */
  const present = new Map(sites.map(({ id }) => [id, new Set<string>()]));
  let last: ReadonlyMap<string, LoopValues> = new Map();
  let beforeS = Number.NEGATIVE_INFINITY;
  const edgesOf = ({ id: loop }: LoopSite, nowS: number): DetectorEdge[] => {
    const here = present.get(loop) ?? new Set<string>();
    const edges = (last.get(loop)?.vehicleData ?? []).flatMap(({ id, enteredS, leftS }) => {
      // SUMO also lists a vehicle in the next step if it left the loop exactly at the end of a
      // step.
      if (leftS !== undefined && leftS <= beforeS && !here.has(id)) return [];
      const came = here.has(id) ? [] : [{ loop, isOn: true, agoS: nowS - enteredS }];
      if (leftS === undefined) here.add(id);
      else here.delete(id);
      return [...came, ...(leftS === undefined ? [] : [{ loop, isOn: false, agoS: nowS - leftS }])];
    });
    return edges
      .map((edge) => ({ ...edge, agoS: Math.max(0, edge.agoS) }))
      .sort((one, other) => other.agoS - one.agoS);
  };
  return {
    edges: (nowS) => {
      const lists = new Map(ids.map((id) => [id, [] as DetectorEdge[]]));
      for (const site of sites) lists.get(site.intersection)?.push(...edgesOf(site, nowS));
      beforeS = nowS;
      return lists;
    },
    file: detectorsFile(sites, []),
    begin: () => sites.map(({ id }) => loops.on(id)),
    next: () => none,
    read: ({ observations }) => {
      const lists = emptyLists(ids);
      const seen = loops.in(observations);
      last = seen;
      for (const site of sites) {
        const values = seen.get(site.id);
        if (values) lists.get(site.intersection)?.push(loopReading(site, values));
      }
      return lists;
    },
  };
};

type LoopValues = Pick<
  ValuesOf<(typeof inductionLoop)['variables']>,
  'vehicleData' | 'occupancyPercent' | 'sinceDetectionS'
>;

const loopReading = (site: LoopSite, values: LoopValues): LoopReading => ({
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

const laneSensors = (ids: readonly string[], lanes: readonly ApproachLane[]): Sensors => {
  const sites = areaSites(lanes);
  const areas = watch(laneArea, ['vehicles', 'halting']);
  return {
    file: detectorsFile([], sites),
    begin: () => sites.map(({ id }) => areas.on(id)),
    next: () => none,
    read: ({ observations }) => {
      const lists = emptyLists(ids);
      const seen = areas.in(observations);
      for (const { id, intersection, nearM, farM, lanes: serves, groups } of sites) {
        const values = seen.get(id);
        if (!values) continue;
        const { vehicles, halting: queue } = values;
        const place = { nearM, farM, lanes: serves, groups };
        lists.get(intersection)?.push({ kind: 'lane', ...place, vehicles, queue });
      }
      return lists;
    },
  };
};

/** The intersection, signal group and incoming lanes of one link index. */
interface LinkPlace {
  readonly intersection: string;
  readonly group: string;
  /** The incoming lanes of the link. */
  readonly lanes: readonly string[];
}

const vehicleSensors = (
  { intersections, network }: SensedNetwork,
  lights: () => readonly MatchedLight[],
): Sensors => {
  const vehicles = watch(vehicle, ['speedMps', 'lane', 'signalsAhead']);
  const ids = intersections.map(({ id }) => id);
  const insides = insidesOf(intersections, network);
  let places: ReadonlyMap<string, LinkPlace> | undefined;
  /**
   * The current approach of each vehicle. A vehicle inside a junction keeps the approach that it
   * came from.
   */
  let approaches: ReadonlyMap<string, Approaching> = new Map();
  let newcomers: readonly string[] = [];
  return {
    begin: (present) => present.map((id) => vehicles.on(id)),
    next: () => {
      const commands = newcomers.map((id) => vehicles.on(id));
      newcomers = [];
      return commands;
    },
    read: ({ observations, departed }) => {
      newcomers = departed;
      places ??= linkPlaces(intersections, lights());
      const lists = emptyLists(ids);
      const now = new Map<string, Approaching>();
      for (const [id, { speedMps: speed, lane, signalsAhead }] of vehicles.in(observations)) {
        const speedMps = Math.max(0, speed);
        const tell = ({ intersection, lane: from, group }: Approaching, distanceM?: number) => {
          const place = distanceM === undefined ? 'inside' : 'approach';
          const at = { vehicle: id, place, lane: from, group, speedMps } as const;
          lists.get(intersection)?.push({ kind: 'vehicle', ...at, distanceM: distanceM ?? 0 });
        };
        const left = approaches.get(id);
        const inside = left && insides.get(left.intersection)?.has(junctionOf(lane)) && left;
        if (inside) tell(inside);
        const [ahead] = signalsAhead;
        const place = ahead && places.get(`${ahead.link} ${ahead.light}`);
        const next = place && approachOf(place, lane);
        if (ahead && next && ahead.distanceM <= SENSED_M_MAX) {
          tell(next, Math.max(0, ahead.distanceM));
        }
        const approach = inside || next;
        if (approach) now.set(id, approach);
      }
      approaches = now;
      return lists;
    },
  };
};

/**
 * Returns a vehicle's approach: its current lane, or the lane that it must change to for this link.
 */
const approachOf = ({ intersection, group, lanes }: LinkPlace, lane: string): Approaching => ({
  intersection,
  group,
  lane: lanes.includes(lane) ? lane : (lanes[0] ?? lane),
});

interface Approaching {
  readonly intersection: string;
  readonly group: string;
  readonly lane: string;
}

const linkPlaces = (
  intersections: readonly Intersection[],
  lights: readonly MatchedLight[],
): Map<string, LinkPlace> => {
  const places = new Map<string, LinkPlace>();
  for (const { intersection, light, heads } of lights) {
    const described = intersections.find(({ id }) => id === intersection);
    const movements = described?.groups.flatMap((group) => group.movements ?? []) ?? [];
    heads.forEach((head, link) => {
      if (!head) return;
      const lanes = movements.filter((one) => one.link === link).map(({ from }) => from);
      places.set(`${link} ${light}`, { intersection, group: head.group, lanes });
    });
  }
  return places;
};

/** Returns the junction id of an internal lane, or the empty string for a normal lane. */
const junctionOf = (lane: string): string => /^:(.+)_\d+_\d+$/.exec(lane)?.[1] ?? '';

/** Maps each intersection to the ids of its junctions. */
const insidesOf = (intersections: readonly Intersection[], { edges, connections }: SumoNetwork) => {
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
