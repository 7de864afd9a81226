/**
 * Finds each vehicle's next signal and the distance to it, without a range limit. These positions
 * are used for the statistics and diagrams of a run; nodes never receive them.
 */

import type { MatchedLight } from '../../../formats/sumo/signal-heads.ts';
import type { Command } from '../../../formats/sumo/traci/commands.ts';
import { createSubscription, type Observations } from '../../../formats/sumo/traci/observations.ts';
import { type ValuesOf, vehicle } from '../../../formats/sumo/traci/variables.ts';
import type { Sensing } from '../../../protocol/cabinet/sensor-readings.ts';
import type { VehicleObservation } from '../../../simulation/traffic/vehicle-observation.ts';

/** Speed below which a vehicle counts as stopped. */
export const STOPPED_MPS = 0.5;

const VARIABLES = ['signalsAhead', 'speedMps', 'lane'] as const;

/** What SUMO reports of each vehicle in the network, by id. */
export type TrueVehicles = ReadonlyMap<
  string,
  ValuesOf<typeof vehicle.variables, (typeof VARIABLES)[number]>
>;

export interface SightingSensor {
  /**
   * Returns the TraCI commands to send before the first simulation step. The argument lists the
   * vehicles that are already in the network.
   */
  begin(vehicles: readonly string[]): readonly Command<unknown>[];
  /** Returns and clears the TraCI commands that are queued for the next simulation step. */
  next(): readonly Command<unknown>[];
  /**
   * Returns each vehicle's next signal and its distance after a simulation step. `departed` lists
   * the vehicles that departed in that step and are still in the network.
   */
  observe(
    observations: Observations,
    departed: readonly string[],
  ): { vehicles: TrueVehicles; sightings: VehicleObservation[] };
}

const vehicleSubscription = createSubscription(vehicle, VARIABLES);

/**
 * Creates a sensor that tracks all vehicles. The `lights` callback is first called after SUMO has
 * started.
 */
export const createSightingSensor = (
  sensing: Sensing | undefined,
  lights: () => readonly MatchedLight[],
): SightingSensor => {
  // If connected-vehicle sensors are simulated, they have already subscribed to each vehicle's
  // upcoming traffic lights.
  const isSubscribed = sensing === 'vehicles';
  let lightsById: ReadonlyMap<string, MatchedLight> | undefined;
  let pendingIds: readonly string[] = [];
  return {
    begin: (present) => (isSubscribed ? [] : present.map(vehicleSubscription.on)),
    next: () => {
      const commands = pendingIds.map(vehicleSubscription.on);
      pendingIds = [];
      return commands;
    },
    observe: (observations, departed) => {
      if (!isSubscribed) pendingIds = departed;
      lightsById ??= new Map(lights().map((one) => [one.light, one]));
      const sightings: VehicleObservation[] = [];
      const vehicles = vehicleSubscription.in(observations);
      for (const [id, { signalsAhead, speedMps }] of vehicles) {
        const [next] = signalsAhead;
        const light = next && lightsById.get(next.light);
        const group = next && light?.heads[next.link]?.group;
        if (!next || !light || group === undefined) continue;
        const distanceM = Math.max(0, next.distanceM);
        sightings.push({
          vehicle: id,
          intersection: light.intersection,
          group,
          link: next.link,
          distanceM,
          speedMps,
        });
      }
      return { vehicles, sightings };
    },
  };
};
