/**
 * Converts SUMO's vehicles into the journal lines from which the web UI draws traffic. SUMO reports
 * each vehicle's next signal and the distance to it, which is a position on one of the district's
 * roads. A vehicle with no signal ahead, or one that is farther from it than the road is long, is
 * left out.
 */

import type { RoadsRecord } from '../../protocol/district/journal/traffic-lines.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { describeRoads } from '../../simulation/traffic/district-traffic.ts';
import type { Lane, RoadNetwork } from '../../simulation/traffic/road-network.ts';
import { buildRoadNetwork } from '../../simulation/traffic/roads.ts';
import type { VehicleObservation } from '../../simulation/traffic/vehicle-observation.ts';

interface TrackedVehicle {
  readonly id: number;
  /** The intersections that the vehicle approaches, and that it passed last. */
  readonly next: string;
  readonly previous: string | undefined;
}

export class SumoPositions {
  readonly #network: RoadNetwork;
  /** The vehicles of the latest call to `encode`, keyed by their ids in SUMO. */
  #vehicles = new Map<string, TrackedVehicle>();
  #lastId = 0;

  constructor(district: District) {
    this.#network = buildRoadNetwork(district);
  }

  get roads(): RoadsRecord['roads'] {
    return describeRoads(this.#network);
  }

  /** Returns the id, lane and position in decimetres of each vehicle, as a flat array. */
  encode(sightings: readonly VehicleObservation[]): number[] {
    const vehicles = new Map<string, TrackedVehicle>();
    const numbers: number[] = [];
    for (const { vehicle, intersection: next, group, distanceM } of sightings) {
      const known = this.#vehicles.get(vehicle);
      if (!known) this.#lastId += 1;
      const previous = known?.next === next ? known.previous : known?.next;
      const tracked = { id: known?.id ?? this.#lastId, next, previous };
      vehicles.set(vehicle, tracked);
      const lane = this.#findLane(tracked, group);
      if (!lane || distanceM > lane.road.lengthM) continue;
      numbers.push(tracked.id, lane.index, Math.round((lane.road.lengthM - distanceM) * 10));
    }
    this.#vehicles = vehicles;
    return numbers;
  }

  /** Chooses one of the lanes of a signal group, on the road from the previous intersection if any. */
  #findLane({ id, next, previous }: TrackedVehicle, group: string): Lane | undefined {
    const controlled = (this.#network.approaching.get(next) ?? []).filter(({ turns }) =>
      turns.some((turn) => turn.group === group),
    );
    const isOnRoute =
      previous === undefined || controlled.some(({ road }) => road.from === previous);
    const route = isOnRoute
      ? undefined
      : this.#network.all.find(({ from, to }) => from === previous && to === next);
    const lanes = route?.lanes ?? controlled;
    return lanes[id % lanes.length];
  }
}
