/**
 * Sees who stands at a crossing with lights and wants to cross, as a push button or a detector at
 * the kerb does. It does not depend on how vehicles are sensed.
 *
 * In SUMO people wait in the walking area before a crossing, and know their next edge there. SUMO
 * lists the people of an edge, so only those who come to such a corner are asked where they go.
 */
import type { PeopleReading } from '../../protocol/cabinet/sensor-readings.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import type { WaitingPerson } from '../../simulation/traffic/people-waits.ts';
import type { SumoNetwork } from './sumo-network.ts';
import type { Command } from './traci/commands.ts';
import { type Observations, watch } from './traci/observations.ts';
import { edge, person } from './traci/variables.ts';

export interface PeopleSensor {
  /** Commands before the first step. */
  begin(): readonly Command<unknown>[];
  /** Commands before the next step. Each is returned once. */
  next(): readonly Command<unknown>[];
  /** Who waits after a step. */
  see(observations: Observations): WaitingPerson[];
  /** The readings of each intersection that has crossings with lights: one for each of them. */
  readingsOf(waiting: readonly WaitingPerson[]): ReadonlyMap<string, readonly PeopleReading[]>;
}

/** Whoever is slower stands. */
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
 * The signal group for each way from a walking area to a crossing, as `AREA CROSSING`. A crossing
 * has one signal for both directions, or one for each.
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
