/**
 * Finds for every vehicle the next signal that it obeys and the distance to it, however long.
 * Figures and diagrams of a run are made of these; nodes never get them.
 */
import type { Sensing } from '../../protocol/cabinet/sensor-readings.ts';
import type { Sighting } from '../../simulation/traffic/sighting.ts';
import type { MatchedLight } from './signal-heads.ts';
import type { Command } from './traci/commands.ts';
import { type Observations, watch } from './traci/observations.ts';
import { vehicle } from './traci/variables.ts';

export interface SightingSensor {
  /** Commands before the first step, for the vehicles that are already driving. */
  begin(vehicles: readonly string[]): readonly Command<unknown>[];
  /** Commands before the next step. Each is returned once. */
  next(): readonly Command<unknown>[];
  /**
   * The sightings after a step; `departed` are the vehicles that started in it and are still there.
   */
  see(observations: Observations, departed: readonly string[]): Sighting[];
}

const ahead = watch(vehicle, ['signalsAhead', 'speedMps']);

/** Sees all vehicles. `lights` is called once SUMO runs. */
export const sightingSensor = (
  sensing: Sensing,
  lights: () => readonly MatchedLight[],
): SightingSensor => {
  // The sensors of this level already subscribe to the signals ahead of each vehicle.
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
