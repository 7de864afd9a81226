/**
 * Detects pedestrians who are waiting at a signalised crossing, like a push button or a kerbside
 * detector. It is independent of the vehicle sensing level.
 *
 * In SUMO, persons wait on the walking area before a crossing, and their next edge is that
 * crossing. TraCI lists the persons on an edge, so the sensor subscribes only to persons who enter
 * such a walking area.
 */
import type { PeopleReading } from '../../protocol/cabinet/sensor-readings.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import type { WaitingPerson } from '../../simulation/traffic/people-waits.ts';
import type { SumoNetwork } from './sumo-network.ts';
import type { Command } from './traci/commands.ts';
import { type Observations, watch } from './traci/observations.ts';
import { edge, person } from './traci/variables.ts';

export interface PeopleSensor {
  /** Returns the TraCI commands to send before the first step. */
  begin(): readonly Command<unknown>[];
  /**
   * Returns the TraCI commands to send before the next step. Each command is returned only once.
   */
  next(): readonly Command<unknown>[];
  /** Returns the pedestrians who are waiting after a step. */
  see(observations: Observations): WaitingPerson[];
  /** Returns one reading per signalised crossing, keyed by intersection. */
  readingsOf(waiting: readonly WaitingPerson[]): ReadonlyMap<string, readonly PeopleReading[]>;
}

/** Speed below which a pedestrian counts as waiting. */
const STANDING_MPS = 0.5;

type Place = Omit<WaitingPerson, 'person'>;

const corners = watch(edge, ['personIds']);
const walkers = watch(person, ['speedMps', 'edge', 'nextEdge']);

export const peopleSensor = (
  intersections: readonly Intersection[],
  network: Pick<SumoNetwork, 'edges' | 'connections'>,
): PeopleSensor => {
  const places = crossingPlaces(intersections, network);
  const watched = [...new Set([...places.keys()].map((way) => way.split(' ')[0] ?? ''))];
  const sensed = new Map<string, Set<string>>();
  for (const { intersection, group } of places.values()) {
    sensed.set(intersection, (sensed.get(intersection) ?? new Set()).add(group));
  }
  let newcomers: readonly string[] = [];
  return {
    begin: () => watched.map((id) => corners.on(id)),
    next: () => {
      const commands = newcomers.map((id) => walkers.on(id));
      newcomers = [];
      return commands;
    },
    see: (observations) => {
      if (watched.length === 0) return [];
      const known = walkers.in(observations);
      const present = [...corners.in(observations).values()].flatMap(({ personIds }) => personIds);
      newcomers = present.filter((id) => !known.has(id));
      return [...known].flatMap(([id, { speedMps, edge: at, nextEdge }]) => {
        const place = speedMps < STANDING_MPS ? places.get(`${at} ${nextEdge}`) : undefined;
        return place ? [{ person: id, ...place }] : [];
      });
    },
    readingsOf: (waiting) =>
      new Map(
        [...sensed].map(([id, groups]) => [
          id,
          [...groups].map((group) => ({
            group,
            waiting: waiting.filter((one) => one.intersection === id && one.group === group).length,
          })),
        ]),
      ),
  };
};

/**
 * Maps each pair of walking area and crossing (key `AREA CROSSING`) to its signal group. A crossing
 * has either one link index for both directions or one per direction.
 */
const crossingPlaces = (
  intersections: readonly Intersection[],
  { edges, connections }: Pick<SumoNetwork, 'edges' | 'connections'>,
): Map<string, Place> => {
  const edgeOf = new Map(
    [...edges.values()].flatMap(({ id, lanes }) => lanes.map((lane) => [lane.id, id] as const)),
  );
  const isCrossing = (id: string) => edges.get(id)?.use === 'crossing';
  const signals = new Map<string, Place>();
  const either = new Map<string, Place>();
  for (const { id: intersection, groups } of intersections) {
    for (const { id: group, movements = [] } of groups) {
      for (const { from, to } of movements) {
        const [start = '', end = ''] = [edgeOf.get(from), edgeOf.get(to)];
        const crossing = [start, end].find(isCrossing);
        if (crossing === undefined) continue;
        signals.set(`${start} ${end}`, { intersection, group });
        if (crossing === end || !either.has(crossing))
          either.set(crossing, { intersection, group });
      }
    }
  }
  const places = new Map<string, Place>();
  for (const { from, to } of connections) {
    const crossing = [from, to].find(isCrossing);
    const area = crossing === from ? to : from;
    if (crossing === undefined || edges.get(area)?.use !== 'walkingarea') continue;
    const place =
      signals.get(`${area} ${crossing}`) ??
      signals.get(`${crossing} ${area}`) ??
      either.get(crossing);
    if (place) places.set(`${area} ${crossing}`, place);
  }
  return places;
};
