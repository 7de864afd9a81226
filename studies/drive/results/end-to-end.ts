/**
 * Measures the trips along the street that passes the most traffic lights. A trip counts if it
 * departs on that street before its first light and arrives on it after the last. SUMO's trip output
 * names both edges, so runs with and without Greenwave are measured alike.
 */

import type { SumoConnection, SumoNetwork } from '../../../formats/sumo/network/sumo-network.ts';
import type { CompletedTrip, EndToEnd } from '../summary/output-figures.ts';

/** One direction of a street, with its edges before the first light and after the last. */
interface Direction {
  readonly lights: readonly string[];
  readonly entries: readonly string[];
  readonly exits: readonly string[];
}

/** Maps each edge to the connection that leads straight on, or around a bend without a choice. */
const findContinuations = ({ edges, connections }: SumoNetwork): Map<string, SumoConnection> => {
  const isRoad = (id: string) => edges.get(id)?.use === 'normal';
  const outgoing = new Map<string, SumoConnection[]>();
  for (const connection of connections) {
    const { from, to, direction } = connection;
    if (isRoad(from) && isRoad(to) && direction !== 't')
      outgoing.getOrInsert(from, []).push(connection);
  }
  return new Map(
    [...outgoing].flatMap(([from, all]) => {
      const isBend = all.every(({ to, signal }) => to === all[0]?.to && !signal);
      const next = isBend ? all[0] : all.find(({ direction }) => direction === 's');
      return next ? [[from, next] as const] : [];
    }),
  );
};

const listDirections = (network: SumoNetwork): Direction[] => {
  const continuations = findContinuations(network);
  const continued = new Set([...continuations.values()].map(({ to }) => to));
  const starts = [...continuations.values()].filter(({ from }) => !continued.has(from));
  return starts.map((start) => {
    const path = new Set([start]);
    // Iterating a set also visits the members that the loop adds, and a ring road ends it.
    for (const { to } of path) path.add(continuations.get(to) ?? start);
    const steps = [...path];
    const [first, last] = [steps.findIndex(isSignalised), steps.findLastIndex(isSignalised)];
    return {
      lights: [...new Set(steps.flatMap(({ signal }) => signal?.light ?? []))],
      entries: steps.slice(0, first + 1).map(({ from }) => from),
      exits: steps.slice(last).map(({ to }) => to),
    };
  });
};

const isSignalised = ({ signal }: SumoConnection): boolean => signal !== undefined;

/** Returns a meter whose result is undefined without a corridor, or without a trip along it. */
export const createEndToEndMeter = (network: SumoNetwork) => {
  const all = listDirections(network).sort((a, b) => b.lights.length - a.lights.length);
  const lights = all[0]?.lights ?? [];
  const directions = all.filter(
    (one) => lights.length > 1 && lights.every((light) => one.lights.includes(light)),
  );
  const meters = directions.map((one) => ({ ...one, vehicles: 0, tripS: 0, stops: 0 }));
  return {
    add: ({ departEdge, arrivalEdge, durationS, stops }: CompletedTrip): void => {
      const meter = meters.find(
        ({ entries, exits }) => entries.includes(departEdge) && exits.includes(arrivalEdge),
      );
      if (!meter) return;
      meter.vehicles += 1;
      meter.tripS += durationS;
      meter.stops += stops;
    },
    end: (): EndToEnd | undefined => {
      const travelled = meters.filter(({ vehicles }) => vehicles > 0);
      if (travelled.length === 0) return undefined;
      return {
        lights,
        ...computeMeans(travelled),
        directions: travelled.map((meter) => ({
          from: meter.lights[0] ?? '',
          to: meter.lights.at(-1) ?? '',
          ...computeMeans([meter]),
        })),
      };
    },
  };
};

type Sums = Readonly<Record<'vehicles' | 'tripS' | 'stops', number>>;

const computeMeans = (all: readonly Sums[]) => {
  const total = (key: keyof Sums) => all.reduce((sum, one) => sum + one[key], 0);
  const vehicles = total('vehicles');
  return { vehicles, meanTripS: total('tripS') / vehicles, meanStops: total('stops') / vehicles };
};
