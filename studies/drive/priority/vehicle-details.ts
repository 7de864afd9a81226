/**
 * Asks SUMO for what a vehicle's on-board unit knows: its class, its occupants, and whether it will
 * stop before the next signal. A class is queried once. The rest is queried at every step, but only
 * for the few transit and emergency vehicles, which is cheaper than subscribing for all vehicles.
 */

import { toSumoError } from '../../../formats/sumo/sumo.ts';
import type { TraciClient } from '../../../formats/sumo/traci/client.ts';
import { type Command, get } from '../../../formats/sumo/traci/commands.ts';
import { vehicle } from '../../../formats/sumo/traci/variables.ts';
import { OCCUPANTS_MAX } from '../../../protocol/cabinet/sensor-readings.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { VehicleObservation } from '../../../simulation/traffic/vehicle-observation.ts';
import type { ScenarioStep } from '../simulator/running-scenario.ts';

/** Vehicles are queried within this distance of their next signal. */
const RANGE_M = 500;

type Role = 'transit' | 'emergency';

const ROLES: Readonly<Record<string, Role>> = {
  bus: 'transit',
  tram: 'transit',
  rail_urban: 'transit',
  emergency: 'emergency',
};

/** Assumed occupants by SUMO's `vClass`, for a vehicle without simulated passengers. */
const DEFAULT_OCCUPANTS: Readonly<Record<string, number>> = {
  bus: 20,
  coach: 20,
  tram: 50,
  rail_urban: 50,
};

/** A vehicle that approaches a signal. */
export interface DetailedVehicle extends VehicleObservation {
  readonly role: Role | undefined;
  readonly occupants: number;
  /** True if the vehicle is at a stop, or has one to serve before the signal. */
  readonly stopsFirst: boolean;
}

const edgeOf = (lane: string): string => lane.replace(/_\d+$/, '');

export class VehicleDetails {
  readonly #intersections: ReadonlyMap<string, Intersection>;
  /** The vehicles that have come within range and have not left the network. */
  readonly #known = new Map<string, { readonly vClass: string; readonly passengers: number }>();

  constructor(intersections: readonly Intersection[]) {
    this.#intersections = new Map(intersections.map((one) => [one.id, one]));
  }

  /** Rejects with `SumoError` if SUMO has exited. */
  async observe(
    client: Pick<TraciClient, 'requestAll'>,
    { sightings, arrived }: Pick<ScenarioStep, 'sightings' | 'arrived'>,
  ): Promise<DetailedVehicle[]> {
    const query = async <T>(ids: readonly string[], command: (id: string) => Command<T>) => {
      const outcomes =
        ids.length === 0
          ? []
          : await client.requestAll(ids.map(command)).catch((error) => {
              throw toSumoError(error);
            });
      return new Map(outcomes.map((one, k) => [ids[k], 'value' in one ? one.value : undefined]));
    };
    for (const id of arrived) this.#known.delete(id);
    const near = sightings.filter(({ distanceM }) => distanceM <= RANGE_M);
    const ids = near.map((sighting) => sighting.vehicle);
    const added = ids.filter((id) => !this.#known.has(id));
    const classes = await query(added, (id) => get(vehicle, 'class', id));
    const classOf = (id: string) => this.#known.get(id)?.vClass ?? classes.get(id) ?? '';
    const special = ids.filter((id) => classOf(id) in ROLES || classOf(id) in DEFAULT_OCCUPANTS);
    const counted = [...new Set([...added, ...special])];
    const passengers = await query(counted, (id) => get(vehicle, 'passengers', id));
    for (const id of counted) {
      this.#known.set(id, { vClass: classOf(id), passengers: passengers.get(id) ?? 0 });
    }
    const stops = await query(special, (id) => get(vehicle, 'stopLanes', id));
    const stopping = special.filter((id) => (stops.get(id) ?? []).length > 0);
    const routes = await query(stopping, (id) => get(vehicle, 'route', id));
    const positions = await query(stopping, (id) => get(vehicle, 'routeIndex', id));
    return near.map((sighting) => {
      const id = sighting.vehicle;
      const { vClass = '', passengers: count = 0 } = this.#known.get(id) ?? {};
      const [stopLane] = stops.get(id) ?? [];
      const ahead = routes.get(id)?.slice(positions.get(id)) ?? [];
      return {
        ...sighting,
        role: ROLES[vClass],
        occupants: count > 0 ? Math.min(count, OCCUPANTS_MAX) : (DEFAULT_OCCUPANTS[vClass] ?? 1),
        stopsFirst:
          stopLane !== undefined && this.#isBeforeSignal(edgeOf(stopLane), ahead, sighting),
      };
    });
  }

  /** True if a route reaches `edge` no later than the edge that ends at the vehicle's signal. */
  #isBeforeSignal(
    edge: string,
    route: readonly string[],
    { intersection, group }: VehicleObservation,
  ): boolean {
    const signal = this.#intersections.get(intersection)?.groups.find(({ id }) => id === group);
    const approaches = (signal?.movements ?? []).map(({ from }) => edgeOf(from));
    return route.find((one) => one === edge || approaches.includes(one)) === edge;
  }
}
