/**
 * Finds each vehicle's next signal and the distance to it, without a range limit. These sightings
 * are used for the statistics and diagrams of a run; nodes never receive them.
 */
import type { Sensing } from '../../protocol/cabinet/sensor-readings.ts';
import type { Sighting } from '../../simulation/traffic/sighting.ts';
import type { MatchedLight } from './signal-heads.ts';
import type { Command } from './traci/commands.ts';
import { type Observations, watch } from './traci/observations.ts';
import { vehicle } from './traci/variables.ts';

export interface SightingSensor {
  /**
   * Returns the TraCI commands to send before the first step, given the vehicles already running.
   */
  begin(vehicles: readonly string[]): readonly Command<unknown>[];
  /**
   * Returns the TraCI commands to send before the next step. Each command is returned only once.
   */
  next(): readonly Command<unknown>[];
  /**
   * Returns the sightings after a step. `departed` lists the vehicles that departed in that step
   * and are still in the network.
   */
  see(observations: Observations, departed: readonly string[]): Sighting[];
}

const ahead = watch(vehicle, ['signalsAhead', 'speedMps']);

/** Creates a sensor that tracks all vehicles. `lights` is not called until SUMO is running. */
export const sightingSensor = (
  sensing: Sensing,
  lights: () => readonly MatchedLight[],
): SightingSensor => {
  // The `vehicles` sensing level already subscribes to each vehicle's next traffic lights.
  const isWatched = sensing === 'vehicles';
  let places: ReadonlyMap<string, Pick<Sighting, 'intersection' | 'group'>> | undefined;
  let newcomers: readonly string[] = [];
  return {
    begin: (present) => (isWatched ? [] : present.map(ahead.on)),
    next: () => {
      const commands = newcomers.map(ahead.on);
      newcomers = [];
      return commands;
    },
    see: (observations, departed) => {
      if (!isWatched) newcomers = departed;
      places ??= placesOf(lights());
      const sightings: Sighting[] = [];
      for (const [id, { signalsAhead, speedMps }] of ahead.in(observations)) {
        const [next] = signalsAhead;
        const place = next && places.get(`${next.link} ${next.light}`);
        if (!next || !place) continue;
        const distanceM = Math.max(0, next.distanceM);
        sightings.push({ vehicle: id, ...place, distanceM, speedMps });
      }
      return sightings;
    },
  };
};

const placesOf = (lights: readonly MatchedLight[]) =>
  new Map(
    lights.flatMap(({ light, intersection, heads }) =>
      heads.flatMap((head, link) =>
        head ? [[`${link} ${light}`, { intersection, group: head.group }] as const] : [],
      ),
    ),
  );
