/**
 * Detects pedestrians who are waiting at a signalised crossing, like a push button or a kerbside
 * detector. It works regardless of which vehicle sensors are simulated.
 * In SUMO, persons wait on the walking area before a crossing, and their next edge is that
 * crossing. TraCI lists the persons on an edge, so the sensor subscribes only to persons who enter
 * such a walking area.
 */

import type { SumoNetwork } from '../../../../formats/sumo/network/sumo-network.ts';
import type { Command } from '../../../../formats/sumo/traci/commands.ts';
import {
  createSubscription,
  type Observations,
} from '../../../../formats/sumo/traci/observations.ts';
import { edge, person } from '../../../../formats/sumo/traci/variables.ts';
import type { PedestrianReading } from '../../../../protocol/cabinet/sensor-readings.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import type { WaitingPedestrian } from '../../../../simulation/traffic/pedestrian-waits.ts';

export interface PedestrianSensor {
  /** Returns the TraCI commands to send before the first step. */
  begin(): readonly Command<unknown>[];
  /** Returns and clears the TraCI commands that are queued for the next simulation step. */
  next(): readonly Command<unknown>[];
  /** Returns the pedestrians who are waiting after a step. */
  observe(observations: Observations): WaitingPedestrian[];
  /** Returns one reading per crossing of the network and per button, keyed by intersection. */
  readingsOf(
    waiting: readonly WaitingPedestrian[],
    buttons?: readonly CrossingSignal[],
  ): ReadonlyMap<string, readonly PedestrianReading[]>;
}

/** Speed below which a pedestrian counts as waiting. */
const STOPPED_MPS = 0.5;

export type CrossingSignal = Omit<WaitingPedestrian, 'person'>;

const walkingAreaSubscription = createSubscription(edge, ['personIds']);
const personSubscription = createSubscription(person, ['speedMps', 'edge', 'nextEdge']);

export const createPedestrianSensor = (
  intersections: readonly Intersection[],
  network: Pick<SumoNetwork, 'edges' | 'connections'>,
): PedestrianSensor => {
  const signalsByEntry = indexCrossingSignals(intersections, network);
  const walkingAreas = [
    ...new Set([...signalsByEntry.keys()].map((key) => key.split(' ')[0] ?? '')),
  ];
  const signals = [
    ...new Map(
      [...signalsByEntry.values()].map((one) => [`${one.intersection} ${one.group}`, one]),
    ).values(),
  ];
  let pendingIds: readonly string[] = [];
  return {
    begin: () => walkingAreas.map((id) => walkingAreaSubscription.on(id)),
    next: () => {
      const commands = pendingIds.map((id) => personSubscription.on(id));
      pendingIds = [];
      return commands;
    },
    observe: (observations) => {
      if (walkingAreas.length === 0) return [];
      const subscribed = personSubscription.in(observations);
      const present = [...walkingAreaSubscription.in(observations).values()].flatMap(
        ({ personIds }) => personIds,
      );
      pendingIds = present.filter((id) => !subscribed.has(id));
      return [...subscribed].flatMap(([id, { speedMps, edge: at, nextEdge }]) => {
        const signal = speedMps < STOPPED_MPS ? signalsByEntry.get(`${at} ${nextEdge}`) : undefined;
        return signal ? [{ person: id, ...signal }] : [];
      });
    },
    readingsOf: (waiting, buttons = []) =>
      new Map(
        [...Map.groupBy([...signals, ...buttons], ({ intersection }) => intersection)].map(
          ([id, own]) => [
            id,
            own.map(({ group }) => ({
              group,
              waiting: waiting.filter((one) => one.intersection === id && one.group === group)
                .length,
            })),
          ],
        ),
      ),
  };
};

/**
 * Maps each pair of walking area and crossing (key `AREA CROSSING`) to its signal group. A crossing
 * has either one link index for both directions or one per direction.
 */
const indexCrossingSignals = (
  intersections: readonly Intersection[],
  { edges, connections }: Pick<SumoNetwork, 'edges' | 'connections'>,
): Map<string, CrossingSignal> => {
  const edgeOf = new Map(
    [...edges.values()].flatMap(({ id, lanes }) => lanes.map((lane) => [lane.id, id] as const)),
  );
  const isCrossing = (id: string) => edges.get(id)?.use === 'crossing';
  const signals = new Map<string, CrossingSignal>();
  const signalByCrossing = new Map<string, CrossingSignal>();
  for (const { id: intersection, groups } of intersections) {
    for (const { id: group, movements = [] } of groups) {
      for (const { from, to } of movements) {
        const [start = '', end = ''] = [edgeOf.get(from), edgeOf.get(to)];
        const crossing = [start, end].find(isCrossing);
        if (crossing === undefined) continue;
        signals.set(`${start} ${end}`, { intersection, group });
        if (crossing === end || !signalByCrossing.has(crossing))
          signalByCrossing.set(crossing, { intersection, group });
      }
    }
  }
  const signalsByEntry = new Map<string, CrossingSignal>();
  for (const { from, to } of connections) {
    const crossing = [from, to].find(isCrossing);
    const area = crossing === from ? to : from;
    if (crossing === undefined || edges.get(area)?.use !== 'walkingarea') continue;
    const signal =
      signals.get(`${area} ${crossing}`) ??
      signals.get(`${crossing} ${area}`) ??
      signalByCrossing.get(crossing);
    if (signal) signalsByEntry.set(`${area} ${crossing}`, signal);
  }
  return signalsByEntry;
};
